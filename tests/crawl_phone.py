"""The page on small phones, and its menus under a pointer that moves in steps. `crawl.py` runs these tests."""

from __future__ import annotations

import json
from collections.abc import Callable

from browser import LAPTOP, until
from crawl_input import SMALL_PHONE, is_in_view, resize, script, switch_language
from reader import RUN, Reader, Thumb

NARROW_SIDEWAYS = [(592, 336), (568, 320)]
WRITE = "#lab=cluster+raft+nodes=5%0Afire+n1+election%0Asettle%0Arequest+n1+x=1"
DOWN = "\ue015"
POINTER_STEPS = 30

# The name of the button at a point.
BUTTON_AT = "((x, y) => document.elementFromPoint(x, y).closest('button')?.name)"

# The buttons above and below the text that do not lie wholly on the screen, or that something covers.
COVERED_BUTTONS = """[...app.querySelectorAll("header button, footer button")].filter((button) => {
  const { x, width, top, bottom } = button.getBoundingClientRect();
  return [top + 2, bottom - 2].some((y) => !button.contains(document.elementFromPoint(x + width / 2, y)));
}).map((button) => button.name)"""

# The texts of the body, and the rows of the canvas.
TEXTS = "[...byId('body').querySelectorAll('div.item')].map((item) => item.innerText)"
CANVAS = "String.fromCodePoint(...shown.filter((_, at) => at % CELL === 0).map((ch) => ch || 32))"


def small_phone(reader: Reader, address: str, size: tuple[int, int] = SMALL_PHONE) -> Thumb:
    thumb = Thumb(reader, address)
    resize(reader, thumb, size)
    return thumb


def tapped_message_stays(reader: Reader) -> None:
    """Each message stays under the finger, wherever it is in the text, and its buttons are in view."""
    for size in [SMALL_PHONE, NARROW_SIDEWAYS[1]]:
        thumb = small_phone(reader, WRITE, size)
        messages = [name for name in thumb.now["buttons"] if name.startswith("message-")]
        assert len(messages) == 4, thumb.now["buttons"]
        for name, block in zip(messages, ["center", "end", "start", "end"]):
            reader.browser.run(f"document.getElementsByName('{name}')[0].scrollIntoView({{ block: '{block}' }})")
            place = thumb.look()["buttons"][name]
            assert place, f"{name} is covered at {size}"
            thumb.touch(place)
            assert reader.browser.run(f"{BUTTON_AT}(...{json.dumps(place)})") == name, (size, name)
            assert thumb.now["buttons"]["enter"] and thumb.now["buttons"]["drop"], (size, thumb.now["buttons"])
        thumb.tap("drop")
        assert "drop" in script(reader) and thumb.find("node-1")


def narrow_phone_sideways(reader: Reader) -> None:
    """The picture stands beside the text, and no button is covered."""
    for size in NARROW_SIDEWAYS:
        for address, words in [(WRITE, "n5"), ("#raft-replicate/thief", "n5"), ("#wait-or-not", "Raft")]:
            small_phone(reader, address, size)
            reader.place(words)
            assert reader.browser.run("canvas.getBoundingClientRect().right <= textArea.getBoundingClientRect().left + 1"), (size, address)
            assert not reader.browser.run(COVERED_BUTTONS), (size, address, reader.browser.run(COVERED_BUTTONS))
            assert reader.browser.run("textArea.clientHeight") >= 60, (size, address)


def upright_phone_with_its_keyboard(reader: Reader) -> None:
    """The keyboard leaves a window that is wider than high, in which the picture keeps the whole width."""
    small_phone(reader, WRITE, (360, 310))
    assert reader.browser.run("canvas.getBoundingClientRect().width") > 300


def list_of_bugs_leads_home(reader: Reader) -> None:
    """The home screen has opened it, so its first button leads back there."""
    thumb = Thumb(reader)
    thumb.tap(r"break-\d+")
    thumb.tap("close")
    assert thumb.now["screen"] == "home"


def move_is_explained_in_view(reader: Reader) -> None:
    """After a move in an exercise, its explanation needs no scrolling."""
    exercises = ["raft-replicate/thief", "kill-a-leader/successor", "paxos-four-messages/every-value", "empty-disk/thief"]
    for index, exercise in enumerate(exercises):
        thumb = small_phone(reader, f"#{exercise}")
        if index == len(exercises) - 1:
            switch_language(thumb)
        for _ in range(2):
            # After a kill, the selection stays on the dead node, which can make no move.
            for node in ["node-1", "node-2"]:
                if not thumb.find("next", "time-out|crash|request"):
                    thumb.tap(node)
            before = reader.browser.run(TEXTS)
            thumb.tap("next", "time-out|crash|request")
            news = reader.browser.run("[...byId('body').querySelectorAll('.plain, .outcome')].map((item) => item.innerText)")
            explanation = [text for text in news if text not in before][-1]
            assert is_in_view(reader, explanation), (exercise, explanation, thumb.now["text"])


def reach_question(thumb: Thumb) -> None:
    while not thumb.find("option-0"):
        until(lambda: thumb.look() and thumb.find("next", "option-0"), "the round does not go on")
        if not thumb.find("option-0"):
            thumb.tap("next")


def practice_on_a_small_phone(reader: Reader) -> None:
    """A node's state is in the picture or in the text, and each answer is in view or announced."""
    for protocol in ["raft", "paxos"]:
        thumb = small_phone(reader, f"#practice={protocol}")
        for _ in range(5):
            reach_question(thumb)
            resize(reader, thumb, SMALL_PHONE)

            written = [text[:2] for text in reader.browser.run(TEXTS) if text[2:5] == " · "]
            assert not any(f" {node} " in reader.browser.run(CANVAS)[reader.browser.run("grid.columns"):] for node in written), thumb.now["text"]
            answers = [place for name, place in thumb.now["buttons"].items() if name.startswith("option-")]
            assert all(answers) or "More below" in thumb.now["text"], thumb.now["text"]
            thumb.tap("option-0")


def back_closes_a_menu(reader: Reader) -> None:
    """Back closes a menu, a form or a dialog, and keeps the run. One that a button has closed takes no Back."""

    def back_to(screen: str) -> None:
        reader.back()
        is_closed = f"typeof panel !== 'undefined' && panel.screen === '{screen}' && !dialog.open"
        until(lambda: reader.browser.run(is_closed), f"Back does not lead to the {screen}")
        thumb.look()

    for address, screen, ways in [
        (RUN, "lab", ["more", "links", "request", "more share", "more view"]),
        ("#wait-or-not", "tradeoffs", ["options"]),
        ("#quorum", "lesson", ["more"]),
        ("", "home", ["more"]),
    ]:
        thumb = Thumb(reader, address)
        page = thumb.now["page"]
        for way in ways:
            for name in way.split():
                thumb.tap(name)
            back_to(screen)
            assert thumb.now["page"] == page, (way, thumb.now["page"])

    for name in [r"raft-\d+", "phase", "links"]:
        thumb.tap(name)
    back_to("lab")
    for name in ["links", "option-0"]:
        thumb.tap(name)
    reader.has_address("^cut ")
    page = thumb.now["page"]
    reader.browser.ask("POST", "/forward", {})
    until(lambda: reader.browser.run("!history.state?.isMenu && !isGoingBack"), "Forward stays on the closed menu")
    reader.has_address("^cut ")
    assert thumb.look()["page"] == page
    back_to("home")


def named_button_exists(reader: Reader) -> None:
    """The end of this task names a button. `cargo test-full` looks at all pages."""
    thumb = Thumb(reader, "#raft-election-restriction/lose-a-write")
    while "To inject other bugs" not in thumb.now["text"]:
        is_turn = thumb.find("hint") is not None
        thumb.tap(*(["solution", "hint"] if is_turn else ["next"]))
    assert thumb.find("break"), thumb.now["text"]
    thumb.tap("break")
    assert thumb.now["screen"] == "lab"


def pointer_crosses_a_menu(reader: Reader) -> None:
    """The footer acts on the row that a key or a click has chosen, whatever the pointer crosses on its way there."""

    def travel_and_click(start: tuple[float, float], words: str) -> None:
        end = reader.place(words)
        for step in range(POINTER_STEPS + 1):
            reader.point_at(start[0], start[1] + (end[1] - start[1]) * step / POINTER_STEPS)
        reader.click(words)

    for is_by_key in [True, False]:
        reader.open(size=LAPTOP)
        reader.click("Break a rule")
        bug = reader.place("Do not persist")
        if is_by_key:
            reader.browser.press(DOWN)
        else:
            reader.click_at(*bug)
        travel_and_click(bug, "try it yourself")
        reader.has_address("forget-vote")

    reader.open(size=LAPTOP)
    reader.browser.press(DOWN, DOWN)
    travel_and_click(reader.place("Paxos lab"), "enter ")
    reader.has_address("cluster raft")


TESTS: list[Callable[[Reader], None]] = [
    tapped_message_stays, narrow_phone_sideways, move_is_explained_in_view, practice_on_a_small_phone, back_closes_a_menu,
    named_button_exists, pointer_crosses_a_menu, upright_phone_with_its_keyboard, list_of_bugs_leads_home,
]
