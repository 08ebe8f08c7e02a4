"""The page shows and shares the run that you see: in a link, after a reload, and after Back. `crawl.py` runs these tests."""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import unquote_plus

from browser import LAPTOP, until
from crawl_storage import go_home, go_to, make_run, resumes, runs, second_tab
from reader import ENTER, ESCAPE, RUN, Reader

TAB, DOWN = "\ue004", "\ue015"


def command(reader: Reader, line: str) -> None:
    reader.browser.press(":", *line, ENTER)


def saved_script(reader: Reader) -> str:
    """All that the lab has."""
    command(reader, "save! run.synod")
    return reader.take_download("run.synod")


def forward(reader: Reader) -> None:
    reader.browser.ask("POST", "/forward", {})


def undone_request(reader: Reader) -> None:
    """Neither the link nor the URL has it, even after a reload. The lab still does."""
    reader.open(RUN, LAPTOP)
    command(reader, "request n1 private=7")
    reader.has_address("private=7")
    reader.browser.press("u")
    for _ in range(2):
        link = reader.shared_link()
        assert "private" not in link, link
        reader.reload()
        assert "private" not in reader.browser.run("location.hash")
    assert "private=7" in saved_script(reader)


def undone_stretch(reader: Reader) -> None:
    """The run fits into a link again."""
    reader.open(RUN, LAPTOP)
    reader.browser.press("right")
    short = reader.shared_link()
    command(reader, "step 400")
    reader.place("step 40")
    reader.has_address("^lab$")
    reader.browser.press("u")
    for _ in range(2):
        reader.has_address("^lab=")
        assert reader.shared_link() == short
        reader.reload()


def reload_in_a_trial(reader: Reader) -> None:
    """The goal stays, whatever another tab does, and the next trial has only its own bug."""
    reader.open(size=LAPTOP)
    reader.click("Break a rule")
    reader.browser.press("t", "2", "k")
    reader.hears("Try to cause this")
    with second_tab(reader) as switch_to:
        make_run(reader, 1)
        switch_to(1)
        reader.reload()
        reader.hears("Try to cause this")

    reader.browser.press("b", DOWN, "t")
    reader.has_address("forget-vote")
    assert "vote-for-all" not in reader.shared_link()


def reload_in_a_demo(reader: Reader) -> None:
    """Also in the replay without the bug, which no script tells from an ordinary run."""
    reader.open(size=LAPTOP)
    reader.click("Break a rule")
    for words in ["although it has already voted", "Election Safety", "the same moves do not violate"]:
        reader.browser.press("g")
        reader.hears(words)
        until(lambda: reader.browser.run("program.wake_in() < 0"), "the demo does not stop")
        reader.reload()
        reader.hears(words)
    assert not runs(reader)


def back_to_a_long_run(reader: Reader) -> None:
    """Back and Forward tell runs apart that are too long for a link, also in a tab that has left the page meanwhile."""
    scripts = []
    reader.open(size=LAPTOP)
    for seed in [1, 2, 3]:
        go_to(reader, f"lab=cluster+raft+nodes=3+seed={seed}" + ("%0Astep+400" if seed < 3 else ""))
        reader.browser.press("2", "k")
        reader.has_address("^lab$" if seed < 3 else "crash n2$")
        scripts.append(saved_script(reader))
    with second_tab(reader) as switch_to:
        make_run(reader, 4)
        switch_to(1)

        for move, index in [(Reader.back, 1), (Reader.back, 0), (forward, 1)]:
            move(reader)
            assert saved_script(reader) == scripts[index], f"run {index + 1} does not return"

        reader.browser.ask("POST", "/url", {"url": "about:blank"})
        reader.browser.run("history.go(-2)")
        reader.hears("")
        assert saved_script(reader) == scripts[0]


def back_from_a_demo(reader: Reader) -> None:
    """Resume your run means the run from which the demo was opened, and Forward the demo."""
    reader.open(size=LAPTOP)
    make_run(reader, 7)
    own = reader.shared_link()
    reader.browser.press("b", "g", "g")
    reader.has_address("break")
    reader.back()
    reader.place("Raft, step 2")
    forward(reader)
    reader.has_address("break")
    reader.reload()
    reader.back()
    resumes(reader, "seed=7 ")
    assert reader.shared_link() == own


def lab_of_a_lesson(reader: Reader) -> None:
    """Its move is in the list of each tab, and the run to resume stays."""
    reader.open(size=LAPTOP)
    make_run(reader, 7)
    with second_tab(reader, "#raft-replicate") as switch_to:
        reader.browser.press(TAB)
        command(reader, "slow n1 33ms")
        reader.browser.press(ESCAPE)
        go_home(reader)
        switch_to(1)
        until(lambda: len(runs(reader)) == 2, "the move is not stored")

    go_home(reader)
    reader.reload()
    resumes(reader, "seed=7 ")
    go_home(reader)
    reader.click("Lessons and more", "Earlier runs")
    reader.browser.press(ENTER)
    assert "slow n1 33ms" in unquote_plus(reader.shared_link())


TESTS: list[Callable[[Reader], None]] = [
    undone_request, undone_stretch, reload_in_a_trial, reload_in_a_demo, back_to_a_long_run, back_from_a_demo, lab_of_a_lesson,
]
