"""The page under fingers, a mouse, a trackpad and a keyboard. `crawl.py` runs these tests."""

from __future__ import annotations

import json
import pathlib
import re
import time
from collections.abc import Callable
from functools import partial

from browser import LAPTOP, PHONE, until
from reader import ENTER, ESCAPE, ROOT, RUN, Reader, Thumb

SIDEWAYS = (PHONE[1], PHONE[0])
SMALL_PHONE = (360, 640)
MISSION = "#raft-replicate/stop-writes/lab"
HOMEWORK = ROOT / "tests/fixtures/homework.toml"
DOUBLE_PRESS = 0.15  # seconds between its two presses
BACKSPACE, TAB = "\ue003", "\ue004"
SHIFT = 8  # among the modifiers of a key event

# Whether the last text or button with these words is on the screen, from its top to its bottom.
IS_IN_VIEW = """((words) => {
  const item = [...app.querySelectorAll(".item")].findLast((item) => item.innerText.includes(words));
  if (!item) return false;
  const { x, width, top, bottom } = item.getBoundingClientRect();
  return [top + 4, bottom - 4].every((y) => item.contains(document.elementFromPoint(x + width / 8, y)));
})"""

# The middle of the words of the cue.
CUE = "((range) => (range.selectNodeContents(cue), (({ x, y, width, height }) => [x + width / 2, y + height / 2])(range.getBoundingClientRect())))(new Range())"

# How many pixels of the explanation lie outside the text's room, above and below.
HIDDEN_PIXELS = """(() => {
  const explanation = textArea.querySelector(".plain").getBoundingClientRect(), { top } = textArea.getBoundingClientRect();
  return [top - explanation.top, explanation.bottom - top - textArea.clientHeight];
})()"""


def is_in_view(reader: Reader, words: str) -> bool:
    return bool(reader.browser.run(f"{IS_IN_VIEW}({json.dumps(words)})"))


def script(reader: Reader) -> str:
    """The script of the run, after every input so far."""
    until(lambda: reader.browser.run("pendingAddress === null"), "the URL is stale")
    return str(reader.browser.run("decodeURIComponent(location.hash.replaceAll('+', ' '))"))


def switch_language(thumb: Thumb) -> None:
    thumb.tap("more")
    thumb.tap("language")


def notice_scrolls_into_view(reader: Reader) -> None:
    """The notice of a loss follows the task, its goals and the explanation of the move."""
    thumb = Thumb(reader, "#raft-replicate")
    while "/Exercise/" not in thumb.now["page"]:
        thumb.tap("next", "option-0")
    for words in ["no longer reach the goal", "无法完成任务"]:
        for _ in range(3):
            thumb.tap("next")
        until(partial(is_in_view, reader, words), "the notice is out of view")
        thumb.tap("rewind")
        switch_language(thumb)
        reader.browser.run("textArea.scrollTop = 0")


def options_of_a_tradeoff(reader: Reader) -> None:
    """The button needs no scrolling, and names the design that a tap on the charts has selected."""
    thumb = Thumb(reader, "#wait-or-not")
    reader.reads("Not waiting was faster")
    assert is_in_view(reader, "Options of the upper design\n\nNo: asynchronous"), thumb.look()["text"]
    _, y = reader.place("Yes: Raft")
    thumb.touch((PHONE[0] / 2, y + 40))
    assert is_in_view(reader, "Options of the lower design\n\nYes: Raft"), thumb.now["text"]
    switch_language(thumb)
    assert is_in_view(reader, "下方设计的选项"), thumb.now["text"]
    thumb.tap("options")
    assert "Raft" in reader.browser.run("panel.title")


def hidden_option_has_a_cue(reader: Reader) -> None:
    """At every height of the window, the cue is there exactly if the last option is not. A tap on it scrolls."""
    thumb = Thumb(reader, "#one-server")
    while not thumb.find("option-0"):
        thumb.tap("next")
    last_option = reader.browser.run("[...document.getElementsByClassName('choice')].pop().innerText")

    def has_cue() -> bool:
        return "More below" in reader.browser.run("document.body.innerText")

    def check(height: int) -> None:
        reader.browser.emulate((SIDEWAYS[0], height))
        until(lambda: reader.browser.run("innerHeight") == height, "the window keeps its size")
        until(lambda: has_cue() != is_in_view(reader, last_option), f"the cue is wrong at a height of {height}")

    for height in [560, 480, 450, 420, 360, SIDEWAYS[1]]:
        check(height)
    assert has_cue()
    place = reader.browser.run(CUE)
    for _ in range(2):
        thumb.touch(place)
    until(lambda: is_in_view(reader, last_option) and not has_cue(), "the cue does not lead to the option")

    reader.browser.emulate((SIDEWAYS[0], 320))
    switch_language(thumb)
    reader.reads("下面还有")


def resize(reader: Reader, thumb: Thumb, size: tuple[int, int]) -> None:
    reader.browser.emulate(size)
    is_laid_out = "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done([innerWidth, innerHeight]))))"
    until(lambda: tuple(reader.browser.run(is_laid_out)) == size, "the window keeps its size")
    thumb.look()


def cue_covers_no_button(reader: Reader) -> None:
    """Neither a tap just above its words, nor any number of taps on them, answers a question."""
    thumb = Thumb(reader, "#practice=raft")
    question = thumb.now["page"]
    for size in [(SMALL_PHONE[0], 460), SMALL_PHONE[::-1]]:
        resize(reader, thumb, size)
        reader.browser.run("textArea.scrollTop = 0")
        reader.reads("More below")
        x, y = reader.browser.run(CUE)
        assert reader.browser.run("cue.offsetHeight") >= 44
        for place in [(x, y - 15), *[(x, y)] * 4]:
            thumb.touch(place)
        assert "More below" not in thumb.now["text"]
        assert thumb.now["page"] == question and thumb.find("option-0")
        assert not reader.browser.run("localStorage['synod/progress.toml']")


def undoing_a_rewind(reader: Reader) -> None:
    thumb = Thumb(reader, MISSION)
    for name in ["phase", "phase", "phase", "rewind"]:
        thumb.tap(name)
    assert "Goal 1/4" in thumb.now["text"] and thumb.find("back"), thumb.now["text"]
    thumb.tap("back")
    assert "step 9" in thumb.now["text"] and "Goal 2/4" in thumb.now["text"], thumb.now["text"]


def mission_on_a_small_phone(reader: Reader) -> None:
    """After each move of a whole mission, the explanation is in view, and so is the start of the goal or the notice."""
    moves = "phase phase phase request next phase phase phase node-2 crash node-4 crash node-5 crash request next restart phase phase phase phase"
    for size in [SMALL_PHONE, SMALL_PHONE[::-1]]:
        reader.browser.run("localStorage.clear()")
        thumb = Thumb(reader, MISSION)
        if size != SMALL_PHONE:
            switch_language(thumb)
        resize(reader, thumb, size)
        for name in moves.split():
            thumb.tap(name)
            if name in ["phase", "next", "crash", "restart"]:
                assert max(reader.browser.run(HIDDEN_PIXELS)) <= 0, (size, name, reader.browser.run(HIDDEN_PIXELS), thumb.now["text"])
                assert reader.browser.run("panel.notice !== null && byId('controls').firstElementChild.scrollTop === 0")
        assert reader.browser.run("panel.notice.look") == "right", thumb.now["text"]


def second_tap_on_an_arrow(reader: Reader) -> None:
    """As the manual says, it delivers the message in an exercise, and not in the lab."""
    thumb = Thumb(reader, RUN)
    before = script(reader)
    for _ in range(3):
        thumb.touch(reader.place("▷"))
    assert thumb.find("drop") and script(reader) == before, script(reader)

    thumb = Thumb(reader, "#one-server")
    while "/Exercise/" not in thumb.now["page"]:
        thumb.tap("next", "option-0")
    assert not thumb.find("rewind")
    place = reader.place("●")
    for _ in range(2):
        thumb.touch(place)
    assert thumb.find("rewind"), thumb.now["text"]


def request_by_thumb(reader: Reader) -> None:
    """Typing replaces the suggested value, and an empty one gets an answer."""
    thumb = Thumb(reader, "#lab=cluster+paxos+nodes=3")
    field = "(({ x, y, width }) => [x + width / 2, y + 20])(touchInput.getBoundingClientRect())"
    thumb.tap("request")
    thumb.touch(reader.browser.run(field))
    thumb.type("pizza")
    thumb.tap("next")
    assert script(reader).endswith("request n1 pizza"), script(reader)

    thumb.tap("request")
    thumb.touch(reader.browser.run(field))
    reader.browser.press(BACKSPACE)
    thumb.tap("next")
    assert "nothing was sent" in thumb.now["text"], thumb.now["text"]


def copying_without_https(reader: Reader) -> None:
    """Such a page has no `navigator.clipboard`. It copies all the same, or says that it cannot."""
    with reader.with_browser_fault("delete Navigator.prototype.clipboard"):
        thumb = Thumb(reader, RUN)
    reader.browser.run("addEventListener('copy', (event) => (window.copied = event.clipboardData.getData('text') || String(getSelection())))")

    def copy_link_and_message(link_answer: str) -> list[str]:
        thumb.tap("more")
        thumb.tap("share")
        thumb.touch(reader.button("Copy link"))
        reader.reads(link_answer)
        link = reader.browser.run("window.copied")
        thumb.touch(reader.button("Close"))
        thumb.tap("more")
        thumb.tap("copy")
        return [link, reader.browser.run("window.copied")]

    link, command = copy_link_and_message("Copied")
    assert link.startswith(reader.page + "#lab=") and command.startswith("deliver"), (link, command)

    reader.browser.run("(document.execCommand = () => false, null)")
    copy_link_and_message("copy it yourself")
    reader.reads("did not allow copying")


def dropping_what_cannot_open(reader: Reader) -> None:
    """A folder, and a second lesson."""

    def drop(*paths: pathlib.Path) -> None:
        data = {"items": [], "files": [str(path) for path in paths], "dragOperationsMask": 1}
        for kind in ["dragEnter", "dragOver", "drop"]:
            reader.browser.tell("Input.dispatchDragEvent", type=kind, x=200, y=200, data=data)

    reader.open(RUN, LAPTOP)
    drop(ROOT / "lessons")
    reader.hears("Cannot read lessons. If it is a folder")
    drop(HOMEWORK, HOMEWORK.with_name("lesson.toml"))
    reader.hears("Only homework.toml was opened", "Five servers run Raft")


def texts_name_buttons(reader: Reader) -> None:
    """The page asks for the texts of a phone, and keeps them in another language. `cargo test` reads them all."""
    thumb = Thumb(reader, RUN)
    for browser, command in [("Asked the browser", "“nonsense”"), ("已请求浏览器", "未知命令“nonsense”")]:
        thumb.tap("more")
        thumb.tap("line")
        reader.browser.run("touchInput.focus()")
        thumb.type("nonsense")
        thumb.tap("next")
        assert command in thumb.now["text"] and "`" not in thumb.now["text"], thumb.now["text"]
        thumb.tap("more")
        thumb.tap("copy")
        assert browser in thumb.now["text"], thumb.now["text"]
        switch_language(thumb)


def double_tap(reader: Reader) -> None:
    """The second tap is ignored if another button has taken the place of the first, and otherwise counts."""
    thumb = Thumb(reader, RUN)

    def tap_twice(name: str) -> None:
        place = thumb.now["buttons"][name]
        assert place
        thumb.touch(place)
        thumb.touch(place, after=DOUBLE_PRESS)

    tap_twice("phase")
    assert "step 5" in thumb.now["text"], thumb.now["text"]
    tap_twice("crash")
    thumb.tap("more")
    tap_twice("close")
    assert thumb.now["page"].startswith("lab/6/None"), thumb.now["page"]
    assert script(reader).endswith("crash n1")
    thumb.tap("restart")
    reader.has_address("restart n1$")


def double_click(reader: Reader) -> None:
    """The same holds for the toolbar and the footer."""
    reader.open(RUN, LAPTOP)
    for node, place in [("n1", reader.button("Kill")), ("n2", reader.place("k kill"))]:
        reader.browser.press(node[1])
        reader.click_at(*place)
        reader.click_at(*place, after=DOUBLE_PRESS)
        assert script(reader).endswith(f"crash {node}"), script(reader)


def second_click_on_a_node(reader: Reader) -> None:
    """It delivers nothing."""
    reader.open(RUN, LAPTOP)
    before = script(reader)
    place = reader.place("n3 follower")
    reader.click_at(*place)
    reader.click_at(*place)
    assert script(reader) == before, script(reader)


def trackpad(reader: Reader) -> None:
    """Over the timeline, small distances add up, a notch of a wheel is one step, and other gestures are none."""
    reader.open(RUN + "%0Astep+30", LAPTOP)
    reader.browser.press("f", *"timeline", ENTER)
    x, y = reader.place("main  ·")

    def steps_back(count: int, **event: float) -> int:
        def step() -> int:
            found = re.search(r"step (\d+)", reader.browser.run("String.fromCodePoint(...shown.filter((_, at) => at % CELL === 0 && at < grid.columns * CELL))"))
            assert found
            return int(found[1])

        before, options = step(), json.dumps({"clientX": x, "clientY": y, "cancelable": True, **event})
        for _ in range(count):
            assert reader.browser.run(f"canvas.dispatchEvent(new WheelEvent('wheel', {options}))"), "the browser does not get it"
        return before - step()

    assert steps_back(15, deltaY=-2) == 1
    assert steps_back(15, deltaX=-30, deltaY=-3) == 0
    assert steps_back(15, deltaY=-10, ctrlKey=True) == 0
    assert steps_back(3, deltaY=-120) == 3
    assert steps_back(2, deltaY=3, deltaMode=1) == -2
    time.sleep(0.2)
    assert steps_back(1, deltaY=-4.000244) == 1, "a slowly turned wheel"


def browser_shortcuts(reader: Reader) -> None:
    """Alt with an arrow belongs to the browser, except in a text field."""
    reader.open(RUN, LAPTOP)
    is_left_alone = "canvas.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowLeft', altKey: true, bubbles: true, cancelable: true }))"
    assert reader.browser.run(is_left_alone)
    reader.browser.press(":")
    assert not reader.browser.run(is_left_alone)


def share_by_keyboard(reader: Reader) -> None:
    """`shift-tab` leads to the toolbar, as the help says, and `esc` only leads back."""
    for address in ["#quorum", RUN]:
        reader.open(address, LAPTOP)
        reader.browser.press("?")
        reader.hears("shift-tab")
        reader.browser.press(ESCAPE)
        for kind in ["rawKeyDown", "keyUp"]:
            reader.browser.tell("Input.dispatchKeyEvent", type=kind, key="Tab", windowsVirtualKeyCode=9, modifiers=SHIFT)
        reader.browser.press(TAB, ENTER)
        reader.reads("Copy link")
        reader.browser.press(ESCAPE)
        until(lambda: reader.browser.run("document.activeElement.name") == "share", "the dialog keeps the focus")
        reader.browser.press(ESCAPE)
        assert reader.browser.run("document.activeElement === canvas")
    reader.browser.press(" ")
    reader.hears("votes for n1")


def mistyped_links(reader: Reader) -> None:
    """A link is cut off, names a lesson or a mission that does not exist, or ends with the full stop of a sentence."""
    reader.open(RUN + "%0Adeliver+n1%3En2+vo")
    reader.hears("This link seems to be cut off")
    reader.browser.run("location.hash = 'raft-comit'")
    reader.hears("This page has no lesson named “raft-comit”")
    reader.browser.run("location.hash = 'raft-commit/bothsides'")
    reader.place("no mission named “bothsides”")
    reader.browser.run("location.hash = 'raft-commit/both-sides.'")
    reader.has_address("^raft-commit/both-sides$")

    reader.drop("homework.toml", HOMEWORK.read_text(encoding="utf-8"))
    reader.hears("Five servers run Raft")
    reader.open(reader.shared_link() + ".")
    reader.hears("Five servers run Raft")


TESTS: list[Callable[[Reader], None]] = [
    notice_scrolls_into_view, options_of_a_tradeoff, hidden_option_has_a_cue, texts_name_buttons, double_tap, double_click,
    second_click_on_a_node, trackpad, browser_shortcuts, share_by_keyboard, mistyped_links, cue_covers_no_button, undoing_a_rewind,
    mission_on_a_small_phone, second_tap_on_an_arrow, request_by_thumb, copying_without_https, dropping_what_cannot_open,
]
