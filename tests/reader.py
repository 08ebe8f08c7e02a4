"""Drives the whole program in a browser, for `crawl.py` and its modules of tests."""

from __future__ import annotations

import contextlib
import json
import pathlib
import re
from collections.abc import Iterator
from typing import TypedDict

from browser import DESK, PAUSE, PHONE, Browser, until

ROOT = pathlib.Path(__file__).resolve().parent.parent
ENTER, ESCAPE = "\ue007", "\ue00c"
RUN = "#lab=cluster+raft+nodes=3%0Afire+n1+election"
MAX_TAPS = 500  # for one lesson or round
MAX_REPEATS = 30  # of one click

# The position of a text on the canvas, in pixels of the page. With `isTarget`, only one that can be clicked counts.
FIND = """((wanted, isTarget) => {
  const { left, top } = canvas.getBoundingClientRect();
  for (let row = 0; row < grid.rows; row++) {
    let text = "";
    const columns = [];
    for (let column = 0; column < grid.columns; column++) {
      const at = (row * grid.columns + column) * CELL;
      text += String.fromCodePoint(shown[at] || 32);
      columns.push(column);
      column += Math.max(1, shown[at + 3] >> 16) - 1;
    }
    const at = text.indexOf(wanted);
    if (at < 0 || (isTarget && !program.is_target(columns[at], row))) continue;
    return [left + (columns[at] + 1) * grid.wide / grid.dots, top + (row + 0.5) * grid.high / grid.dots];
  }
  return null;
})"""

# The middle of an enabled button that nothing covers.
FIND_BUTTON = """((label) => {
  for (const button of document.querySelectorAll("button:enabled")) {
    const { x, y, width, height } = button.getBoundingClientRect(), middle = [x + width / 2, y + height / 2];
    if (button.innerText.startsWith(label) && button.contains(document.elementFromPoint(...middle))) return middle;
  }
  return null;
})"""

DROP = """((name, text) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([text], name));
  canvas.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true }));
})"""

# What a phone shows. It reads the page and changes nothing.
LOOK = """(() => {
  const buttons = {}, faults = [];
  for (const target of app.querySelectorAll("button, input")) {
    if (!target.checkVisibility()) continue;
    const { x, y, width, height } = target.getBoundingClientRect(), middle = [x + width / 2, y + height / 2];
    if (Math.min(width, height) < 44) faults.push(`${target.name} is ${width}x${height}`);
    if (target.name && !target.disabled) buttons[target.name] = target.contains(document.elementFromPoint(...middle)) ? middle : null;
  }
  for (const part of app.querySelectorAll("header, footer, #text, .item")) {
    if (part.scrollWidth > part.clientWidth + 1) faults.push(`too wide: ${part.innerText}`);
  }
  if (app.hidden) faults.push(document.body.innerText);
  return { screen: panel.screen, page: panel.page, text: app.innerText, buttons, faults, taps: window.taps };
})()"""


class Screen(TypedDict):
    screen: str
    page: str
    text: str
    buttons: dict[str, tuple[float, float] | None]  # the middle of each enabled button, if it is not scrolled away
    faults: list[str]
    taps: int


class Reader:
    """Uses the page, and observes it as a screen reader does."""

    def __init__(self, browser: Browser, page: str, folder: pathlib.Path) -> None:
        self.browser, self.page, self.folder = browser, page, folder
        browser.tell("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(folder))

    def open(self, address: str = "", size: tuple[int, int] = DESK) -> None:
        self.browser.emulate(size)
        self.browser.open(self.page + address)
        self.hears("")

    def heard(self) -> str:
        return str(self.browser.run("typeof heard === 'undefined' ? '' : heard.join('\\n')"))

    def hears(self, *words: str) -> None:
        """Waits until a screen reader would say this."""
        until(lambda: (heard := self.heard()) and all(word in heard for word in words), lambda: f"{words} is not in:\n{self.heard()}")

    def has_address(self, pattern: str) -> None:
        """Waits until a line of the address, which is the URL after the #, matches."""
        address = "decodeURIComponent(location.hash.slice(1).replaceAll('+', ' '))"
        found = re.compile(pattern, re.MULTILINE).search
        until(lambda: found(self.browser.run(address)), lambda: f"{pattern} is not in: {self.browser.run(address)}")

    def find(self, text: str, is_target: bool = False) -> tuple[float, float] | None:
        place = self.browser.run(f"{FIND}({json.dumps(text)}, {json.dumps(is_target)})")
        return (place[0], place[1]) if place else None

    def place(self, text: str) -> tuple[float, float]:
        """Waits until a text is on the canvas, and returns its position."""
        until(lambda: self.find(text), lambda: f"“{text}” is not on the canvas:\n{self.heard()}")
        # After the banner has come or gone, the cells get their new size in the next frame.
        self.browser.run("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
        return self.find(text) or self.place(text)

    def point_at(self, x: float, y: float) -> None:
        self.browser.tell("Input.dispatchMouseEvent", type="mouseMoved", x=x, y=y)

    def click_at(self, x: float, y: float, after: float = PAUSE) -> None:
        """Clicks, and waits until the page has handled it."""
        self.browser.run("window.isClicked = false, addEventListener('mouseup', () => (isClicked = true), { once: true })")
        self.point_at(x, y)
        timestamp = self.browser.time_of_press(after)
        for kind in ["mousePressed", "mouseReleased"]:
            self.browser.tell("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1, timestamp=timestamp)
        until(lambda: self.browser.run("isClicked"), "the click does not arrive")

    def click(self, *texts: str) -> None:
        """Clicks on texts of the canvas. One in brackets, such as "[Home]", is how the label of a button begins."""
        for text in texts:
            self.click_at(*(self.button(text[1:-1]) if re.fullmatch(r"\[.*\]", text) else self.place(text)))

    def find_button(self, label: str) -> tuple[float, float] | None:
        place = self.browser.run(f"{FIND_BUTTON}({json.dumps(label)})")
        return (place[0], place[1]) if place else None

    def button(self, label: str) -> tuple[float, float]:
        until(lambda: self.find_button(label), lambda: f"no button “{label}” in:\n{self.browser.run('document.body.innerText')}")
        return self.find_button(label) or self.button(label)

    def click_until(self, text: str, wanted: str) -> None:
        """Repeats a click until the canvas shows what is wanted."""
        for _ in range(MAX_REPEATS):
            if self.find(wanted):
                return
            self.click(text)
        raise AssertionError(f"{text} does not lead to “{wanted}”:\n{self.heard()}")

    def reload(self) -> None:
        until(lambda: self.browser.run("pendingAddress === null && !isGoingBack"), "the URL is stale")
        self.browser.ask("POST", "/refresh", {})
        self.hears("")

    def shared_link(self) -> str:
        """The end of the link that Share offers, from the #."""
        self.click("[Share]", "[Copy link]")
        self.reads("Copied")
        link = str(self.browser.run("dialog.querySelector('input').value"))
        self.click("[Close]")
        assert link.startswith(self.page + "#"), link
        return link[len(self.page):]

    def take_download(self, name: str) -> str:
        """Waits for a file, and removes it so that the next one gets the same name."""
        file = self.folder / name
        until(lambda: file.exists() and file.stat().st_size, f"{name} is not saved")
        text = file.read_text(encoding="utf-8")
        file.unlink()
        return text

    def drop(self, name: str, text: str) -> None:
        self.browser.run(f"{DROP}({json.dumps(name)}, {json.dumps(text)})")

    def back(self) -> None:
        self.browser.ask("POST", "/back", {})

    @contextlib.contextmanager
    def with_browser_fault(self, script: str) -> Iterator[None]:
        """Runs a script before the page's own, to imitate another browser."""
        added = self.browser.tell("Page.addScriptToEvaluateOnNewDocument", source=script)
        yield
        self.browser.tell("Page.removeScriptToEvaluateOnNewDocument", identifier=added["identifier"])

    def reads(self, *words: str) -> None:
        """Waits until the text outside the canvas has these words."""
        text = "document.body.innerText"
        until(lambda: all(word in self.browser.run(text) for word in words), lambda: f"{words} is not in:\n{self.browser.run(text)}")


class Thumb:
    """Uses the page on a phone, and checks the size of every target on every screen that it reaches."""

    now: Screen

    def __init__(self, reader: Reader, address: str = "") -> None:
        reader.open(address, PHONE)
        self.browser, self.taps = reader.browser, 0
        self.browser.run("window.taps = 0, addEventListener('click', () => window.taps++)")
        self.look()

    def look(self) -> Screen:
        now: Screen = self.browser.run(LOOK)
        assert not now["faults"], f"{now['page']}: {now['faults']}"
        self.now = now
        return now

    def find(self, *patterns: str) -> str | None:
        """The first enabled button whose name matches, trying the patterns in order."""
        return next((name for pattern in patterns for name in sorted(self.now["buttons"]) if re.fullmatch(pattern, name)), None)

    def touch(self, place: tuple[float, float], after: float = PAUSE) -> None:
        self.browser.tap(*place, after)
        self.taps += 1
        until(lambda: self.look()["taps"] == self.taps, lambda: f"the tap had no effect on {self.now['page']}")

    def tap(self, *patterns: str) -> None:
        """Taps a button, after waiting for it and scrolling to it if necessary."""
        until(lambda: self.find(*patterns) or not self.look(), lambda: f"no button {patterns} in:\n{self.now['text']}")
        name = self.find(*patterns) or ""
        if not self.now["buttons"][name]:
            self.browser.run(f"document.getElementsByName('{name}')[0].scrollIntoView({{ block: 'center' }})")
            self.look()
        place = self.now["buttons"][name]
        assert place, f"{name} is covered on {self.now['page']}"
        self.touch(place)

    def type(self, text: str) -> None:
        """Types as an on-screen keyboard does, without key events."""
        self.browser.tell("Input.insertText", text=text)
        self.look()
