"""A tab remembers what it shows, whatever other tabs store, and a link has nothing else. `crawl.py` runs these tests."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Callable
from urllib.parse import unquote_plus

from browser import LAPTOP, until
from crawl_input import HOMEWORK
from crawl_storage import (
    MAKE_ROOM,
    PROGRESS,
    banner,
    export,
    fill,
    finish,
    go_home,
    go_to,
    make_run,
    progress_with,
    resumes,
    runs,
    second_tab,
    store,
    stored,
)
from reader import ENTER, ESCAPE, MAX_REPEATS, ROOT, RUN, Reader

LONG_RUN = "cluster raft nodes=3 seed=7 format=5\nstep 400\n"
MID_WRITE, BOTH_SIDES = "raft-figure-8/mid-write", "raft-commit/both-sides"
SURVIVES = "crash n1; settle; timeout n2; settle; request n2 x=1; settle"
VANISHES = f"drop n1>n2,n3; {SURVIVES}"
TWO_GOALS = "cut n1 | n2,n3; request n1 x=1"
LAST_GOALS = "settle; timeout n3; settle; request n3 x=2; settle; heal; fire n3 heartbeat; settle"
HEADER = "String.fromCodePoint(...shown.filter((_, at) => at % CELL === 0 && at < grid.columns * CELL))"


def header(reader: Reader) -> str:
    """The first row of the canvas."""
    return str(reader.browser.run(HEADER))


def survives_reload(reader: Reader) -> None:
    before = header(reader), reader.heard()
    reader.reload()
    assert header(reader) == before[0], f"{before[1]}\nhas become\n{reader.heard()}"


def open_earlier_runs(reader: Reader) -> None:
    reader.click("Lessons and more", "Earlier runs")


def reload_in_a_long_run(reader: Reader) -> None:
    """The URL cannot hold the run, which comes from a file or the list, and another tab has written a later one."""
    reader.open(size=LAPTOP)
    make_run(reader, 1)
    reader.drop("long.synod", LONG_RUN)
    reader.has_address("^lab$")
    survives_reload(reader)

    reader.browser.press("2", "k")
    with second_tab(reader) as switch_to:
        make_run(reader, 2)
        switch_to(1)
        survives_reload(reader)

    go_home(reader)
    open_earlier_runs(reader)
    reader.click("step 401")
    reader.has_address("^lab$")
    survives_reload(reader)

    reader.open("#lab", LAPTOP)
    reader.hears("your last run was opened instead")


def reload_while_playing(reader: Reader) -> None:
    """The URL lags behind, and a reload keeps the one that it had at its start."""
    reader.open(RUN, LAPTOP)
    reader.browser.press("p")
    reader.has_address("deliver")
    last_steps = "timed('steps', () => ([...Array(20)].forEach(() => program.pass(200)), draw()))"
    reader.browser.run(f"addEventListener('pagehide', () => ({last_steps}, sessionStorage.header = {HEADER}), {{ capture: true }})")
    reader.browser.ask("POST", "/refresh", {})
    reader.hears("")
    before, after = (re.findall(r"step \d+", row) for row in [reader.browser.run("sessionStorage.header"), header(reader)])
    assert before and after == before, (before, after)


def reload_in_a_lessons_mission(reader: Reader) -> None:
    """Another tab has become the place in the course. The mission still belongs to its lesson, and its link shows the win."""
    reader.open("#raft-replicate", LAPTOP)
    for _ in range(MAX_REPEATS):
        if reader.find_button("Play in the lab"):
            break
        reader.browser.press("next")
    reader.click("[Play in the lab]")
    reader.browser.press(*["right"] * 3, "c", ENTER, *["right"] * 3)
    reader.hears("Goal 3/4")
    with second_tab(reader, "#quorum") as switch_to:
        reader.browser.press(" ")
        switch_to(1)
        survives_reload(reader)

    reader.browser.press(*"2k4k5kc", ENTER, "r", *["right"] * 4)
    reader.hears("Solved!")
    reader.browser.press(" ", " ")
    reader.has_address("^raft-replicate$")

    for link in ["raft-replicate/stop-writes", "raft-replicate/stop-writes/lab"]:
        go_to(reader, link)
        reader.hears("already solved this mission")


def reload_in_the_cases_of_a_lesson(reader: Reader) -> None:
    """The answers stay, the next case follows, and the last one leads to the next lesson."""
    reader.open("#paxos-duel", LAPTOP)
    finish(reader)
    reader.browser.press(" ")
    reader.place("1 of 3")
    reader.browser.press("1")
    reader.hears("Correct.")
    reader.reload()
    for number in [2, 3]:
        reader.place(f"{number} of 3")
        reader.click("I accept")
        reader.hears("Correct.")
        reader.browser.press(" ")
    reader.has_address("^paxos-multi$")
    assert "asked = 3" in stored(reader)[PROGRESS]


def reload_in_a_finished_lesson(reader: Reader) -> None:
    """On its last page, in an exercise when it is taken again, and after going back to that exercise."""
    reader.open("#one-server", LAPTOP)
    finish(reader)
    reader.reload()
    reader.hears("Lesson complete")

    go_home(reader)
    go_to(reader, "one-server")
    while not reader.find_button("Deliver"):
        reader.browser.press("next")
    reader.browser.press(" ")
    next_message = reader.browser.run("document.getElementsByName('next')[0].innerText")
    survives_reload(reader)
    assert reader.browser.run("document.getElementsByName('next')[0].innerText") == next_message

    go_to(reader, "quorum")
    while not reader.find_button("Deliver"):
        reader.browser.press("next")
    exercise = header(reader)
    while header(reader) == exercise:
        reader.browser.press("next")
    while not reader.find_button("Deliver"):
        reader.browser.press("left")
    survives_reload(reader)
    reader.button("Deliver")


def reload_in_a_large_lesson(reader: Reader) -> None:
    """The URL cannot hold the lesson, and another tab has opened a different one."""
    text = HOMEWORK.read_text(encoding="utf-8")
    reader.open(size=LAPTOP)
    reader.drop("large.toml", f"{text}\n# {random.Random(1).randbytes(60_000).hex()}")
    reader.has_address("^file$")
    with second_tab(reader) as switch_to:
        reader.drop("other.toml", text.replace("The write that vanished", "Another lesson"))
        reader.has_address("^lesson=")
        switch_to(1)
        survives_reload(reader)


def runs_before_a_new_one(reader: Reader) -> None:
    """After Start over or a bug's story, the link and the URL lack the run before, and the list has it."""
    reader.open("#lab=cluster+paxos+nodes=3", LAPTOP)
    reader.browser.press("c", *"secret", ENTER, " ", " ")
    reader.click("[New]", "Start over")
    reader.browser.press("2", "k")
    reader.has_address("crash n2$")
    for link in [reader.browser.run("location.hash"), reader.shared_link()]:
        assert "secret" not in link and "crash n2" in unquote_plus(link), link

    reader.reload()
    reader.browser.press(":", *"switch run-1", ENTER)
    reader.has_address("secret")

    go_to(reader, RUN[1:])
    reader.browser.press("right", "right", *"bgg", " ", "3", "k")
    reader.has_address("crash n3$")
    reader.open(size=LAPTOP)
    open_earlier_runs(reader)
    for row in ["Paxos, step 1", "Paxos, step 3", "Raft, step 5"]:
        assert reader.find(row), f"{row} is not listed"


def stored_by_0_17(reader: Reader) -> None:
    """What that version has stored opens whole, and so do its links."""
    fixture = ROOT / "tests/fixtures/v0.17.0"
    old = json.loads((fixture / "browser-storage.json").read_text(encoding="utf-8"))
    run_link, lesson_link = (fixture / "links.txt").read_text(encoding="utf-8").split()
    reader.open(size=LAPTOP)
    store(reader, old)
    reader.reload()
    assert reader.browser.run("({ ...localStorage })") == old
    assert sorted(export(reader).split("\n\n")) == sorted(stored(reader)[PROGRESS].split("\n\n"))
    reader.place("The write that vanished")

    def saved() -> str:
        reader.browser.press(":", *"save! run.synod", ENTER)
        return reader.take_download("run.synod")

    # The link has both runs of the lab, as its journal does.
    script = unquote_plus(run_link.removeprefix("#lab="))
    assert script.count("cluster") == 2 and len(runs(reader)) == 2
    resumes(reader, "crash n2$")
    assert saved() == script
    go_home(reader)
    go_to(reader, run_link[1:])
    assert saved() == script

    go_to(reader, "raft-replicate/stop-writes/lab")
    reader.hears("Goal 2/4")
    go_to(reader, lesson_link[1:])
    until(lambda: "The write that vanished" in header(reader), "the lesson does not open")
    assert "1 of" not in header(reader), "the lesson has lost its place"


def type_all(reader: Reader, commands: str) -> None:
    for command in commands.split("; "):
        reader.browser.press(":", *command, ENTER)


def records(progress: str) -> set[str]:
    """Each value of a lesson as `path = value`, such as `quorum.finished = true`. Python 3.9 cannot read TOML."""
    tables = re.findall(r"^\[lessons\.(.+)\]\n((?:\w.*\n)*)", progress, re.MULTILINE)
    return {f"{table}.{line}" for table, lines in tables for line in lines.splitlines()}


def stored_records(reader: Reader) -> set[str]:
    return records(stored(reader)[PROGRESS])


def import_progress(reader: Reader, progress: str) -> None:
    reader.drop("progress.toml", progress)
    reader.hears("Progress imported.")


def other_profile(reader: Reader, mission: str, commands: str, keys: str = "") -> str:
    """The progress after these commands in a mission, and these keys. The storage is then empty again."""
    reader.open(f"#{mission}/lab", LAPTOP)
    type_all(reader, commands)
    reader.browser.press(*keys)
    progress = stored(reader)[PROGRESS]
    store(reader, {})
    return progress


def endings_of_two_profiles(reader: Reader) -> None:
    """One ending in each wins the mission."""
    other = other_profile(reader, MID_WRITE, VANISHES)
    reader.open(f"#{MID_WRITE}/lab", LAPTOP)
    type_all(reader, SURVIVES)
    import_progress(reader, other)
    assert "raft-figure-8.solved-mid-write = true" in stored_records(reader), "the endings make no win"
    go_to(reader, f"{MID_WRITE}/lab")
    reader.hears("Solved!")


def endings_of_two_tabs(reader: Reader) -> None:
    """They win the mission, even if the storage was full when they were reached."""
    reader.open(f"#{MID_WRITE}/lab", LAPTOP)
    fill(reader)
    with second_tab(reader, f"#{MID_WRITE}/lab") as switch_to:
        for tab, ending in [(2, VANISHES), (1, SURVIVES)]:
            switch_to(tab)
            type_all(reader, ending)
            reader.reads("progress will be lost")

        reader.browser.run(MAKE_ROOM)
        until(lambda: not banner(reader), "the tabs do not save when there is room")
    assert "raft-figure-8.solved-mid-write = true" in stored_records(reader), "the endings make no win"


def import_beside_an_open_mission(reader: Reader) -> None:
    """The tab still saves its goals after another has imported a profile that has completed the mission."""
    completed = other_profile(reader, BOTH_SIDES, f"{TWO_GOALS}; {LAST_GOALS}", ESCAPE + "  ")
    assert "raft-commit.mission-both-sides.play = 1" in records(completed), completed
    reader.open(f"#{BOTH_SIDES}/lab", LAPTOP)
    with second_tab(reader) as switch_to:
        import_progress(reader, completed)
        switch_to(1)
        type_all(reader, TWO_GOALS)
    reader.open(f"#{BOTH_SIDES}/lab", LAPTOP)
    assert "n1 appends x=1" in reader.heard(), reader.heard()
    assert "raft-commit.solved-both-sides = true" in stored_records(reader)


def answers_without_room(reader: Reader) -> None:
    """A reload keeps the results together with the place."""
    reader.open(size=LAPTOP)
    fill(reader)
    go_to(reader, "one-server/good-year")
    reader.browser.press("1", " ")
    finish(reader)
    reader.reads("progress will be lost")
    reader.reload()
    reader.hears("Lesson complete")
    reader.click("[Home]")
    exported = records(export(reader))
    assert {"one-server.finished = true", "one-server.answers.good-year.right = false"} <= exported, exported


def first_answer_without_room(reader: Reader) -> None:
    """A right answer that a tab could not store only corrects the wrong one that another has stored."""
    wrong = '[lessons.one-server.answers.good-year]\noption = "pay-first"\nright = false\n# The end.'
    reader.open(size=LAPTOP)
    store(reader, {PROGRESS: f"# {'padding' * 100}\n{progress_with('quorum')}"})
    reader.open("#one-server/good-year", LAPTOP)
    with second_tab(reader) as switch_to:
        switch_to(1)
        fill(reader)
        reader.browser.press("3", " ")
        reader.reads("progress will be lost")
        switch_to(2)
        text = progress_with("one-server").replace("# The end.", wrong)
        # Without the padding, there is room for both.
        reader.browser.run(f"localStorage['{PROGRESS}'] = {json.dumps(text)}")
        until(lambda: "guess" in stored(reader)[PROGRESS], "the first tab does not save")
    answer = {f"one-server.answers.good-year.{value}" for value in ["right = false", "corrected = true"]}
    assert answer <= stored_records(reader), stored_records(reader)


def known_after_a_mission(reader: Reader) -> None:
    """A mission from a link does not begin a lesson that the placement test has skipped."""
    reader.open(size=LAPTOP)
    import_progress(reader, json.dumps({"lessons": {"raft-figure-8": {"known": True}}}))
    reader.reload()
    known = reader.heard()

    with second_tab(reader, f"#{BOTH_SIDES}/lab"):
        type_all(reader, f"{TWO_GOALS}; {LAST_GOALS}")
        reader.hears("Solved!")
    reader.reload()
    assert reader.heard() == known, f"{known}\nhas become\n{reader.heard()}"


def address_of_a_lessons_mission(reader: Reader) -> None:
    """It reopens the mission within its lesson, although another tab has become the place in the course."""
    reader.open("#raft-commit", LAPTOP)
    for _ in range(MAX_REPEATS):
        if reader.find_button("Play in the lab"):
            break
        reader.browser.press("next")
    reader.click("[Play in the lab]")
    type_all(reader, TWO_GOALS)
    reader.has_address(f"^{BOTH_SIDES}/lab$")
    with second_tab(reader, "#quorum"):
        reader.browser.press(" ")

    reader.open(f"#{BOTH_SIDES}/lab", LAPTOP)
    type_all(reader, LAST_GOALS)
    reader.hears("Solved!")
    reader.browser.press(ESCAPE, " ", " ")
    reader.open("#raft-commit", LAPTOP)
    assert not reader.find_button("Play in the lab"), "the lesson asks for the mission again"


def json_that_is_no_progress(reader: Reader) -> None:
    reader.open(size=LAPTOP)
    before = reader.heard()
    reader.drop("package.json", '{"name":"x","version":"1.0.0"}')
    until(lambda: reader.heard() != before, "the page says nothing")
    assert "imported" not in reader.heard() and PROGRESS not in stored(reader), reader.heard()


def stored_by_0_18(reader: Reader) -> None:
    """What that version has stored opens whole, and its ending counts beside one that it has exported."""
    fixture = ROOT / "tests/fixtures/v0.18.0"
    old = json.loads((fixture / "browser-storage.json").read_text(encoding="utf-8"))
    reader.open(size=LAPTOP)
    store(reader, old)
    reader.reload()
    assert reader.browser.run("({ ...localStorage })") == old

    assert records(export(reader)) == records(old[PROGRESS]) | {"raft-figure-8.endings-mid-write = [[1, 2]]"}
    resumes(reader, "seed=7 ")
    for mission, goal in [(BOTH_SIDES, "Goal 3/4"), (MID_WRITE, "one ending"), ("paxos-four-messages/one-down", "synod played a move")]:
        go_to(reader, f"{mission}/lab")
        reader.hears(goal)

    import_progress(reader, (fixture / "laptop.toml").read_text(encoding="utf-8"))
    assert "raft-figure-8.solved-mid-write = true" in stored_records(reader)


TESTS: list[Callable[[Reader], None]] = [
    reload_in_a_long_run, reload_while_playing, reload_in_a_lessons_mission, reload_in_a_finished_lesson, reload_in_a_large_lesson,
    runs_before_a_new_one, stored_by_0_17, endings_of_two_profiles, endings_of_two_tabs, import_beside_an_open_mission,
    answers_without_room, first_answer_without_room, known_after_a_mission, address_of_a_lessons_mission, json_that_is_no_progress,
    stored_by_0_18, reload_in_the_cases_of_a_lesson,
]
