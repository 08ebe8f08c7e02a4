#!/usr/bin/env python3
"""Tests the whole program in headless Chromium: with a keyboard and a mouse, and on a phone with taps alone.

    cargo build && web/build --quick && tests/crawl.py web/dist/synod.html
    tests/crawl.py web/dist/synod.html lab_by_thumb quorum     only these tests and lessons

`reader.py` drives the page. A module `crawl_SUBJECT.py` has the tests of one subject, and its `TESTS` are part of those here.
The class report comes from target/debug/synod, or from the program that the variable SYNOD names.

Needs chromium and chromedriver (Debian: chromium, chromium-driver), and nothing else. `cargo test` does not run this.
"""

from __future__ import annotations

import base64
import json
import os
import pathlib
import random
import re
import subprocess
import sys
import time
import zlib
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import crawl_input
import crawl_phone
import crawl_runs
import crawl_storage
import crawl_tabs
from browser import LAPTOP, PHONE, browsing, until, wants
from reader import ENTER, ESCAPE, MAX_TAPS, ROOT, RUN, Reader, Thumb

SYNOD = os.environ.get("SYNOD", str(ROOT / "target/debug/synod"))
HOMEWORK = ROOT / "tests/fixtures/homework.toml"
BROWSERS = 2  # that share the lessons

# The trace of a node that becomes leader without an election.
TRACE = """{"schema": "consensus-trace/1", "protocol": "raft", "nodes": ["a", "b", "c"]}
{"time": 1, "kind": "timeout", "node": "a", "states": {"a": {"role": "leader", "current_term": 1}}}
"""


def lesson_ids() -> list[str]:
    files = sorted((ROOT / "lessons").rglob("*.toml"))
    found = (re.search(r'^id = "(.*)"', file.read_text(encoding="utf-8"), re.MULTILINE) for file in files)
    return [match[1] for match in found if match]


def finish_lesson(thumb: Thumb) -> None:
    """Gives the first answer to each question. In the learner's turn, acts once and then asks for hints and the solution."""
    acted_on = ""
    for _ in range(MAX_TAPS):
        page = thumb.now["page"]
        if thumb.find("stop"):
            return
        if thumb.now["screen"] == "lab":  # a mission
            thumb.tap("phase")
            thumb.tap("rewind")
            thumb.tap("leave")
        elif "/Exercise/" not in page:
            thumb.tap("next", "option-0")
        elif page != acted_on:
            acted_on = page
            thumb.tap("next", "time-out|crash|request|restart", "hint")
        else:
            thumb.tap("solution", "hint", "next")
    raise AssertionError(f"stuck on {thumb.now['page']}")


def lessons_by_thumb(page: str, lessons: list[str]) -> None:
    """Plays these lessons in a new browser, each from its link to its end."""
    with browsing() as (browser, folder):
        wants(browser, "reduce")
        reader = Reader(browser, page, folder)
        thumb = Thumb(reader)
        for lesson in lessons:
            browser.run(f"location.hash = '{lesson}'")
            until(lambda: thumb.look()["screen"] == "lesson", "the link opens no lesson")
            assert thumb.now["page"].startswith(f"{lesson}/"), thumb.now["page"]
            finish_lesson(thumb)
            thumb.tap("leave")
            reader.has_address("^$")
        longest = browser.run("longest")
        print(f"{len(lessons)} lessons, {thumb.taps} taps; longest freeze: {longest['milliseconds']:.0f} ms ({longest['what']})")


def home_by_thumb(reader: Reader) -> None:
    """From the home screen into a lesson, in Chinese. A tap on the picture continues, and search works."""
    thumb = Thumb(reader)
    thumb.tap("language")
    assert reader.browser.run("document.documentElement.lang") == "zh"
    thumb.tap(r"continue-\d+")
    first = thumb.now["page"]
    thumb.touch((PHONE[0] / 2, PHONE[1] / 4))
    assert thumb.now["screen"] == "lesson" and thumb.now["page"] != first
    thumb.tap("back")
    assert thumb.now["page"] == first
    thumb.tap("leave")
    thumb.tap("find")
    thumb.type("面试")
    thumb.tap(r"lesson-\d+")
    assert thumb.now["screen"] == "lesson"
    thumb.tap("leave")
    thumb.tap("more")
    thumb.tap("language")
    assert reader.browser.run("document.documentElement.lang") == "en"


def practice_by_thumb(reader: Reader) -> None:
    """A whole round. Tapping twice on the button that continues never answers the next question."""
    thumb = Thumb(reader)
    thumb.tap(r"practice-\d+")
    thumb.tap(r"round-\d+")
    answers = 0
    while not thumb.find("stop"):
        thumb.tap("option-0")
        answers += 1
        assert answers < MAX_TAPS
        while not thumb.find("option-0", "stop"):
            until(lambda: thumb.look() and thumb.find("next", "option-0", "stop"), "the round does not go on")
            if thumb.find("option-0", "stop") is None and (place := thumb.now["buttons"]["next"]):
                thumb.touch(place)
                assert reader.browser.run(f"document.elementFromPoint({place[0]}, {place[1]}).closest('button').name") == "next"
    assert answers == 10, answers
    thumb.tap("stop")
    assert thumb.now["screen"] == "home"


def lab_by_thumb(reader: Reader) -> None:
    """A request, a crash, a timeout and a partition, and the way back. The URL has the script of the run."""
    thumb = Thumb(reader)
    thumb.tap(r"raft-\d+")
    thumb.tap("node-2")
    thumb.tap("request")
    thumb.tap("close")
    thumb.tap("request")
    thumb.tap("next")
    reader.has_address(r"request n2 \S+$")
    thumb.touch(reader.place("n3 "))
    thumb.tap("time-out")
    reader.has_address("fire n3 election$")
    thumb.tap("crash")
    reader.has_address("crash n3$")
    assert thumb.find("restart") and not thumb.find("crash")
    thumb.tap("back")
    assert thumb.find("crash") and not thumb.find("restart")
    thumb.tap("links")
    thumb.tap("option-3")
    thumb.tap("node-3")
    thumb.tap("node-4")
    thumb.tap("next")
    reader.has_address(r"cut n1,n2,n5 \| n3,n4$")
    thumb.tap("links")
    thumb.tap("option-0")
    reader.has_address("heal$")
    thumb.tap(r"message-\d+")
    thumb.tap("drop")
    reader.has_address("drop .*$")
    thumb.tap("new-run")
    thumb.tap("option-0")
    for _ in range(3):
        thumb.tap("phase")
    reader.has_address(r"deliver n\d>n1 vote-reply$")
    thumb.tap("leave")
    assert thumb.now["screen"] == "home"


def break_a_rule_by_thumb(reader: Reader) -> None:
    """From the home screen to a run with two leaders, and on to the same moves without the bug."""
    thumb = Thumb(reader)
    thumb.tap(r"break-\d+")
    thumb.tap("option-0")
    thumb.tap("watch")
    reader.reads("although it has already voted")
    thumb.tap("watch")
    reader.reads("Election Safety")
    thumb.tap("watch")
    reader.reads("the same moves do not violate")
    assert reader.place("n3 ")


def tradeoffs_by_thumb(reader: Reader) -> None:
    """A tap on a lost write explains it and leads to the lab. A new fault replaces the conclusion until it is undone."""
    thumb = Thumb(reader)
    thumb.tap(r"tradeoffs-\d+")
    thumb.tap("question-0")
    reader.has_address("^wait-or-not$")
    reader.reads("Not waiting was faster")
    thumb.touch(reader.place("✗"))
    reader.reads("The write is lost")
    thumb.tap("next")
    assert thumb.now["screen"] == "lab"
    thumb.tap("leave")
    thumb.tap("crash")
    thumb.tap("option-1")
    reader.reads("Your own experiment")
    reader.has_address("^wait-or-not/.*=kill-n2/.*end$")
    thumb.tap("undo")
    reader.reads("Not waiting was faster")


def zoom(reader: Reader) -> None:
    """Two fingers enlarge the picture, and its layout stays."""
    Thumb(reader, RUN)
    columns = reader.browser.run("grid.columns")
    for step in range(6):
        fingers = [{"id": index, "x": PHONE[0] / 2 + side * (40 + 20 * step), "y": PHONE[1] / 4} for index, side in enumerate([-1, 1])]
        reader.browser.tell("Input.dispatchTouchEvent", type="touchMove" if step else "touchStart", touchPoints=fingers)
    reader.browser.tell("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])
    until(lambda: reader.browser.run("visualViewport.scale") > 1.2, "the page does not zoom")
    assert reader.browser.run("grid.columns") == columns
    reader.browser.tell("Emulation.resetPageScaleFactor")


def keyboard(reader: Reader) -> None:
    """The language and the level of detail survive a reload."""
    reader.open(RUN)
    first = reader.browser.run("performance.getEntriesByName('first picture')[0].startTime")
    print(f"first picture after {first:.0f} ms")
    plain = reader.heard()
    reader.browser.press("L", "F")
    reader.open(RUN)
    assert reader.browser.run("document.documentElement.lang") == "zh"
    reader.browser.press("L")
    reader.hears("lastLogIndex=")
    assert "lastLogIndex=" not in plain, plain
    reader.browser.press("F", ESCAPE, "/")
    reader.hears("/ ")


def mouse(reader: Reader) -> None:
    """The keys in the footer and in a prompt can be clicked."""
    reader.open(RUN)
    reader.click("c write")
    reader.click("esc cancel")
    reader.click("c write")
    reader.click("enter send")
    reader.has_address(r"request n\d \S+$")


def links(reader: Reader) -> None:
    """A link opens a lesson or a run, even if it was cut off in an escape."""
    lesson = lesson_ids()[0]
    reader.open(f"#{lesson}%")
    reader.has_address(f"^{lesson}$")
    reader.open(RUN + "%0")
    reader.browser.press(" ")
    reader.hears("votes for n1")
    reader.has_address("deliver")
    reader.open(reader.browser.run("location.hash"))
    reader.hears("votes for n1")


def back_button(reader: Reader) -> None:
    """Back returns from search, practice and the lab to the list that opened them, and the history does not grow."""
    thumb = Thumb(reader)
    entries = reader.browser.run("history.length")

    def returns_to(button: str, *taps: str) -> None:
        for pattern in taps:
            thumb.tap(pattern)
        reader.has_address(".")
        reader.back()
        until(lambda: thumb.look()["screen"] == "home" and thumb.find(button), f"Back does not lead to {button}")

    returns_to("find", "find")
    returns_to(r"round-\d+", r"practice-\d+", r"round-\d+")
    thumb.tap("leave")
    returns_to("find", r"paxos-\d+", "next")
    assert reader.browser.run("history.length") == entries + 1


def address_limit(reader: Reader) -> None:
    """The link is right after more steps than a browser allows changes of the URL, and after one is refused."""
    limited = """window.changes = 0; const replace = history.replaceState.bind(history);
      history.replaceState = (...all) => { if (++changes === 2) throw new DOMException("", "SecurityError"); replace(...all); };"""
    with reader.with_browser_fault(limited):
        reader.open(RUN)
    reader.browser.run("[...' '.repeat(110), '2', 'k'].forEach((key) => dispatchEvent(new KeyboardEvent('keydown', { key })))")
    reader.has_address("crash n2$")
    assert 2 < reader.browser.run("changes") < 10


def missing_features(reader: Reader) -> None:
    """The page runs without storage. Otherwise it says why it cannot run."""
    with reader.with_browser_fault("Object.defineProperty(window, 'localStorage', { get() { throw new DOMException(''); } })"):
        reader.open(RUN)
    reader.reads("progress will be lost")
    reader.browser.press(" ")
    reader.hears("votes for n1")
    for feature in ["DecompressionStream", "WebAssembly"]:
        with reader.with_browser_fault(f"delete window.{feature}"):
            reader.browser.open(reader.page)
        reader.reads("this browser lacks", feature)
    with reader.with_browser_fault("WebAssembly.instantiateStreaming = () => Promise.reject(new RangeError('out of memory'))"):
        reader.browser.open(reader.page)
    reader.reads("stopped because of an error", "out of memory")
    whole = pathlib.Path(sys.argv[1]).read_bytes()
    for length in [20_000, len(whole) // 2]:  # in a release's license notices, and in the program
        incomplete = reader.folder / f"incomplete-{length}.html"
        incomplete.write_bytes(whole[:length])
        reader.browser.open(incomplete.as_uri())
        reader.reads("the file is incomplete")


def search(reader: Reader) -> None:
    reader.open("#lab=cluster+paxos+nodes=3")
    reader.browser.press("/", *"chosen|length > 0", ENTER)
    reader.hears("Found")
    reader.open("#lab=cluster+paxos+nodes=3+format=4+break=own-value")
    reader.browser.press("a")
    reader.hears("Unsafe: another run")


def trace(reader: Reader) -> None:
    """A trace that is dropped on the page is checked there, and the page cannot connect to anything."""
    reader.open()
    reader.drop("run.jsonl", TRACE)
    reader.hears("run.jsonl:2")
    fetched = reader.browser.run("fetch('data:,').then(() => 'connected', () => 'refused')")
    assert fetched == "refused", fetched
    said = json.dumps(reader.browser.ask("POST", "/se/log", {"type": "browser"}))
    assert "Content Security Policy" in said, said


def progress(reader: Reader) -> None:
    """Exported progress can be imported into a browser that has none."""
    reader.open()
    reader.browser.press(ENTER, " ", ESCAPE, "S")
    reader.hears("Saved progress.toml")
    exported = reader.take_download("progress.toml")
    reader.browser.run("localStorage.clear()")
    reader.open()
    reader.hears("Start the course")
    reader.drop("progress.toml", exported)
    reader.hears("Progress imported.", "Continue")


def first_lesson_by_mouse(reader: Reader) -> None:
    """From the home screen to the end of the lesson and back. The button that continues stays in the middle."""
    reader.open(size=LAPTOP)
    reader.click("Start the course")
    place = reader.button("Continue")
    assert abs(place[0] - LAPTOP[0] / 2) < LAPTOP[0] / 10, place
    for _ in range(MAX_TAPS):
        if reader.find_button("Next lesson"):
            break
        if reader.find_button("Deliver"):
            # Every node gets the deposit first. A click selects a message, and the next one delivers it.
            reader.click_at(*(reader.find("● +20", is_target=True) or place))
            continue
        if reader.browser.run("document.getElementsByName('next')[0].disabled"):
            reader.click(" 1 ")
        reader.click_at(*place)
    reader.click("[Home]")
    reader.hears("Continue")
    assert "finished = true" in reader.browser.run("localStorage['synod/progress.toml']")


def mission_by_mouse(reader: Reader) -> None:
    """A reload returns to the mission's lab, and the course has still not begun after it."""
    reader.open(size=LAPTOP)
    reader.click("Missions", "○○○", "Write on both sides", "[Play in the lab]")
    reader.has_address("/both-sides/lab$")
    assert reader.shared_link().endswith("/both-sides")
    reader.click("x network", "in the minority", "c write", "[Confirm]")
    reader.reload()
    reader.click_until("[Next phase]", "becomes leader of term 2")
    reader.click("c write", "[Confirm]")
    reader.click_until("[Next phase]", "Goal 3 reached")
    reader.click("x network", "Heal")
    reader.click_until("[Next phase]", "Solved!")
    reader.click("[Continue]", "[Home]")
    reader.place("Start the course")


def mission_hints_by_mouse(reader: Reader) -> None:
    """After the written hint, the page searches for a move, and a button plays it."""
    reader.open(size=LAPTOP)
    reader.click("Missions", "○○○", "Write on both sides", "[Play in the lab]", "H hint")
    reader.place("Hint: ")
    reader.click("H hint", "[Play it]")
    reader.place("Goal 1 reached")


def mission_hints_by_thumb(reader: Reader) -> None:
    """The same on a phone."""
    thumb = Thumb(reader, "#raft-commit/both-sides/lab")
    thumb.tap("hint")
    thumb.tap("hint")
    thumb.tap("offer")
    reader.reads("Goal 1 reached")


def labs_by_mouse(reader: Reader) -> None:
    """An option, a kill and a partition in each lab. Pointing at an item describes it and does not move it."""
    for lab, option, role in [("Raft lab", "prevote", "follower"), ("Paxos lab", "refusals", "acceptor")]:
        reader.open(size=LAPTOP)
        reader.click(lab, "N new", "Options")
        place = reader.place(option)
        reader.point_at(*place)
        reader.hears(option)
        assert reader.place(option) == place
        reader.click_at(*place)
        reader.has_address(f"{option}=")
        reader.click(f"n2 {role}", "[Kill]")
        reader.has_address("crash n2$")
        reader.click(f"n3 {role}", "x network", "Isolate")
        reader.has_address(r"cut \S+ \| n3$")
        reader.click("[Undo]", "[Undo]")
        reader.open(reader.shared_link(), LAPTOP)
        reader.has_address(f"{option}=")


def comparison(reader: Reader) -> None:
    """Raft beside Multi-Paxos confirms a write before its leader dies, and another one afterwards."""
    reader.open(size=LAPTOP)
    reader.click("Raft lab")
    reader.browser.press("N", "v")
    reader.place("Multi-Paxos")

    elect_and_write = ["right"] * 4 + ["c", ENTER] + ["right"] * 3
    reader.browser.press(*elect_and_write)
    reader.hears("Raft leader n1\nx=1 to n1  ✓ confirmed", "Multi-Paxos leader n1\nx=1 to n1  ✓ confirmed")
    reader.browser.press("k", *elect_and_write)
    reader.hears("Raft leader n5", "Multi-Paxos leader n5", "x=2 to n5  ✓ confirmed")


def homework(reader: Reader) -> None:
    """A teacher makes a link, a student works through it by mouse, and the class report has the results."""
    reader.open(size=LAPTOP)
    reader.drop("homework.toml", HOMEWORK.read_text(encoding="utf-8"))
    reader.hears("Five servers run Raft")
    link = reader.shared_link()
    reader.browser.run("localStorage.clear()")

    reader.open(link, LAPTOP)
    reader.click_until("[Continue]", "It commits.")
    reader.click("It commits.", "[Answer]")
    reader.click_until("[Continue]", "Two of five is not a majority.")
    reader.reload()
    reader.place("Two of five is not a majority.")
    while not reader.find_button("Answer"):
        reader.click("[Back]")
    reader.click("It is appended but not committed.", "[Answer]")
    reader.click_until("[Continue]", "Make the write vanish")

    reader.click("[Play in the lab]", "n3 follower", "[Timeout]")
    reader.click_until("[Next phase]", "Commit a different write")
    reader.reload()
    reader.click("c write", "[Confirm]")
    reader.click_until("[Next phase]", "Heal the network")
    reader.click("x network", "Heal")
    reader.click_until("[Next phase]", "Solved!")
    reader.click("[Continue]", "[Export progress]")

    handed_in = reader.folder / "class"
    handed_in.mkdir()
    (handed_in / "ada.toml").write_text(reader.take_download("progress.toml"), encoding="utf-8")
    command = [SYNOD, "--state-dir", str(reader.folder / "teacher"), "progress", str(handed_in), "--lessons", str(HOMEWORK), "--json"]
    report = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
    [student] = report["students"]
    [lesson] = student["lessons"]
    assert (lesson["answered"], lesson["right"], lesson["corrected"]) == (1, 0, 1), report
    assert [missed["option"] for missed in report["missed"]] == ["commits"], report
    assert lesson["solved_missions"] == ["vanish"], report

    # Without the link, the home screen still has the lesson.
    reader.open(size=LAPTOP)
    reader.click("The write that vanished")
    reader.has_address("^lesson=")


def released_lesson_link(reader: Reader) -> None:
    """The link holds `my-own.toml`, packed as version 0.8.0 packs it."""
    link = (ROOT / "tests/fixtures/v0.8.0/lesson-link.txt").read_text(encoding="utf-8").strip()
    reader.open(link, LAPTOP)
    reader.hears("Three nodes store your bank balance.")


def lesson_link(text: str) -> str:
    """Packs a lesson as the manual describes, without the page's help."""
    return "#lesson=" + base64.urlsafe_b64encode(zlib.compress(text.encode())).decode().rstrip("=")


def bad_lesson_links(reader: Reader) -> None:
    """Each says what is wrong and stores nothing. A lesson that is too large for a link still survives a reload."""
    text = HOMEWORK.read_text(encoding="utf-8")
    link = lesson_link(text)
    cases = [(link[:end], "cut off") for end in [len("#lesson="), 9, 500, 501, 502, 503, -4, -1]] + [
        (link[:600] + link[600:620].swapcase() + link[620:], "damaged"),
        (lesson_link(text + "\n" * 20_000_000), "the limit is 1 MB"),
        (lesson_link(text.replace("nodes = 5", "nodes = 200")), "line 14"),
        (lesson_link(text.replace("lost-write", "quorum")), "already has the ID quorum"),
    ]
    reader.open("#quorum", LAPTOP)
    stored = reader.browser.run("({ ...localStorage })")
    for bad, message in cases:
        reader.browser.run(f"location.hash = '{bad}'")
        reader.reads("cannot be opened", message)
        reader.click("[Close]")
        reader.has_address("^quorum$")
    assert reader.browser.run("({ ...localStorage })") == stored

    reader.open(link[:500], LAPTOP)
    reader.reads("cut off")
    reader.click("[Close]")
    reader.drop("large.toml", f"{text}\n# {random.Random(1).randbytes(60_000).hex()}")
    reader.has_address("^file$")
    reader.reload()
    reader.hears("Five servers run Raft")
    reader.click("[Share]")
    reader.reads("too large for a link")


def lesson_text_stays_text(reader: Reader) -> None:
    """Markup in a lesson is shown as it is written, on a phone too, where texts are part of the document."""
    markup = "<i id=marked>x</i>"
    text = HOMEWORK.read_text(encoding="utf-8")
    text = text.replace("The write that vanished", f"Title `{markup}`").replace("Five servers", f"Text `{markup}`")
    thumb = Thumb(reader, lesson_link(text))
    assert thumb.now["text"].count(markup) == 2, thumb.now["text"]
    thumb.tap("leave")
    assert markup in thumb.now["text"], thumb.now["text"]

    reader.open(lesson_link(f'"{markup}" = 1\n{text}'))
    reader.reads("cannot be opened", markup)
    assert reader.browser.run("document.getElementById('marked')") is None


TESTS: list[Callable[[Reader], None]] = [
    home_by_thumb, lab_by_thumb, break_a_rule_by_thumb, tradeoffs_by_thumb, practice_by_thumb, back_button, zoom,
    keyboard, mouse, links, address_limit, missing_features, search, trace, progress,
    first_lesson_by_mouse, mission_by_mouse, mission_hints_by_mouse, mission_hints_by_thumb, labs_by_mouse, comparison, homework,
    released_lesson_link, bad_lesson_links, lesson_text_stays_text, *crawl_phone.TESTS,
    *crawl_input.TESTS, *crawl_runs.TESTS, *crawl_storage.TESTS, *crawl_tabs.TESTS,
]


def main() -> None:
    page, names = pathlib.Path(sys.argv[1]).resolve().as_uri(), sys.argv[2:]
    tests = [test for test in TESTS if not names or test.__name__ in names]
    lessons = [lesson for lesson in lesson_ids() if not names or lesson in names]
    unknown = set(names) - {test.__name__ for test in tests} - set(lessons)
    assert not unknown and (names or lessons), f"no such test or lesson: {unknown}"
    with browsing() as (browser, folder):
        reader = Reader(browser, page, folder)
        wants(browser, "reduce")
        start = time.monotonic()
        reader.open()
        print(f"first frame after {time.monotonic() - start:.1f} s", flush=True)
        browser.run("localStorage.clear()")
        for test in tests:
            start = time.monotonic()
            test(reader)
            browser.run("localStorage.clear()")
            print(f"{test.__name__}: good ({time.monotonic() - start:.0f} s)", flush=True)
    with ThreadPoolExecutor(BROWSERS) as pool:
        shares = filter(None, (lessons[first::BROWSERS] for first in range(BROWSERS)))
        list(pool.map(lambda share: lessons_by_thumb(page, share), shares))


if __name__ == "__main__":
    main()
