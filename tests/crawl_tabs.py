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
    PROGRESS,
    export,
    finish,
    go_home,
    go_to,
    make_run,
    resumes,
    runs,
    second_tab,
    store,
    stored,
)
from reader import ENTER, MAX_REPEATS, ROOT, RUN, Reader

LONG_RUN = "cluster raft nodes=3 seed=7 format=5\nstep 400\n"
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


TESTS: list[Callable[[Reader], None]] = [
    reload_in_a_long_run, reload_while_playing, reload_in_a_lessons_mission, reload_in_a_finished_lesson, reload_in_a_large_lesson,
    runs_before_a_new_one, stored_by_0_17,
]
