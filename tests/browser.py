#!/usr/bin/env python3
"""Reads a web page that `synod page` has written, in headless Chromium, and presses its keys.

    tests/browser.py target/release/synod

Needs chromium and chromedriver (Debian: chromium, chromium-driver), and nothing else. `cargo test` does not run this.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from typing import Any

DESK, PHONE, PROJECTOR, PAPER = (1200, 800), (390, 844), (1280, 720), (680, 990)
LAPTOP = (1366, 768)
PAUSE = 1.0  # seconds between two clicks or taps that are not a double one
# Turns through all slides of the open lesson, and returns what is wrong with them.
SLIDE_FAULTS = """(() => {
  const faults = [], box = element => element.getBoundingClientRect();
  const firstLine = node => { const range = new Range(); range.selectNodeContents(node); return range.getClientRects()[0]; };
  const texts = element => {
    const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT), found = [];
    while (walker.nextNode()) if (walker.currentNode.data.trim()) found.push(walker.currentNode);
    return found;
  };
  const article = document.querySelector('article.open'), size = element => parseFloat(getComputedStyle(element).fontSize);
  for (const step of article.querySelectorAll('.step')) {
    const fault = text => faults.push(`${step.id}: ${text}`);
    if (!step.matches('.now')) fault('the slide is not shown');
    // The links of the map are bars without a visible text.
    const shown = texts(article).map(text => text.parentElement).filter(it => it.checkVisibility() && !it.closest('.map'));
    const diagrams = [...step.querySelectorAll('.diagram')];
    const sizes = [...shown.map(size), ...diagrams.map(diagram => size(document.querySelector('.rows text')) * diagram.getScreenCTM().a)];
    if (Math.min(...sizes) < 16) fault(`text of ${Math.min(...sizes).toFixed(1)} px`);
    if (document.documentElement.scrollWidth > innerWidth) fault('the slide is too wide');
    if (diagrams.length === 2 && box(diagrams[0]).right > box(diagrams[1]).left) fault('the clusters are not side by side');
    for (const option of step.querySelectorAll('.options button')) {
      const [number, text] = texts(option).map(firstLine);
      if (Math.abs(number.bottom - text.bottom) > text.height / 2) fault('a number is not beside the first line of its option');
    }
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'PageDown', bubbles: true }));
  }
  return faults;
})()"""
KEYS = {"right": "\ue014", "left": "\ue012", "space": " ", "next": "\ue00f", "before": "\ue00e"}
FLAGS = [
    "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
    "--disable-component-update", "--disable-sync", "--window-size=1200,800",
]


class Browser:
    """Chromium, driven over chromedriver's own protocol."""

    last_press = 0.0

    def __init__(self, driver: subprocess.Popen[str], folder: str) -> None:
        assert driver.stdout
        line = next(line for line in driver.stdout if "successfully on port" in line)
        self.address = f"http://127.0.0.1:{line.split()[-1].rstrip('.')}/session"
        # Chromium refuses its sandbox to root, and root alone needs to do without.
        root = ["--no-sandbox"] if os.geteuid() == 0 else []
        options = {"args": [*FLAGS, *root, f"--user-data-dir={folder}"]}
        self.asked = {"browserName": "chrome", "goog:chromeOptions": options, "goog:loggingPrefs": {"browser": "ALL"}}
        self.start()

    def start(self) -> None:
        session = self.ask("POST", "", {"capabilities": {"alwaysMatch": self.asked}})
        self.address += "/" + session["sessionId"]

    def restart(self) -> None:
        """Quits Chromium, and starts it again with the same profile."""
        errors = self.ask("POST", "/se/log", {"type": "browser"})
        assert not errors, errors
        self.ask("DELETE", "")
        self.address = self.address.rpartition("/")[0]
        self.start()

    def ask(self, method: str, path: str, body: object = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.address + path, data, {"Content-Type": "application/json"}, method=method)
        try:
            with urllib.request.urlopen(request, timeout=300) as answer:
                return json.load(answer)["value"]
        except urllib.error.HTTPError as error:
            raise AssertionError(json.load(error)["value"]["message"]) from None

    def open(self, page: str) -> None:
        self.ask("POST", "/url", {"url": "about:blank"})
        self.ask("POST", "/url", {"url": page})

    def run(self, script: str) -> Any:
        return self.ask("POST", "/execute/sync", {"script": "return " + script, "args": []})

    def tell(self, command: str, **values: object) -> Any:
        return self.ask("POST", "/goog/cdp/execute", {"cmd": command, "params": values})

    def emulate(self, size: tuple[int, int], scale: int = 1) -> None:
        """Sets the size of the window. Every size but those of the desk, the laptop, the projector and paper has a touch screen."""
        width, height = size
        touch = size not in (DESK, LAPTOP, PROJECTOR, PAPER)
        self.tell("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=scale, mobile=touch)
        self.tell("Emulation.setTouchEmulationEnabled", enabled=touch)

    def time_of_press(self, after: float) -> float:
        """The time that a click or a tap reports, so many seconds after the last. A page tells double presses by it."""
        self.last_press = self.last_press + after if after < PAUSE else max(self.last_press + after, time.time())
        return self.last_press

    def tap(self, x: float, y: float, after: float = PAUSE) -> None:
        timestamp = self.time_of_press(after)
        self.tell("Input.dispatchTouchEvent", type="touchStart", touchPoints=[{"x": x, "y": y}], timestamp=timestamp)
        self.tell("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[], timestamp=timestamp)

    def press(self, *keys: str) -> None:
        """Presses keys, as a person does: the browser decides who hears them."""
        moves = [{"type": kind, "value": KEYS.get(key, key)} for key in keys for kind in ("keyDown", "keyUp")]
        self.ask("POST", "/actions", {"actions": [{"type": "key", "id": "keys", "actions": moves}]})

    def text(self) -> str:
        """What a reader sees."""
        seen = "[...document.querySelectorAll('article')].filter(article => article.checkVisibility())"
        return str(self.run(f"{seen}.map(article => article.innerText).join()"))

    def shot(self, file: str) -> None:
        pathlib.Path(file).write_bytes(base64.b64decode(self.ask("GET", "/screenshot")))


def until(is_so: Callable[[], object], why: str | Callable[[], str]) -> None:
    end = time.monotonic() + 90  # only a failing test waits this long
    while not is_so():
        assert time.monotonic() < end, why if isinstance(why, str) else why()
        time.sleep(0.02)


def sees(browser: Browser, *words: str, not_: Sequence[str] = ()) -> None:
    """Waits until all of these words are to be seen, and none of those."""
    end = time.monotonic() + 10
    while True:
        text = browser.text()
        missing = [word for word in words if word not in text] + [word for word in not_ if word in text]
        if not missing:
            return
        assert time.monotonic() < end, f"{missing}, where the page says:\n{text}"
        time.sleep(0.05)


def lesson(browser: Browser, page: str) -> None:
    browser.open(page)
    sees(browser, "This is n1, your bank’s only computer.", not_=["the disk fails", "这是 n1"])
    browser.press("space")
    sees(browser, "the disk fails", not_=["So the bank builds"])
    browser.press("left")
    sees(browser, "1 of 5", not_=["the disk fails"])
    # A question waits for an answer, and says why that is wrong.
    browser.open(page + "#en-6")
    browser.press("space")
    sees(browser, "Choose an answer first.", "What balance do the three nodes end up with?", not_=["Each node shows the commands"])
    browser.press("2", *["space"] * 3)
    why = "your deposit reached n1 before the doubling did"
    sees(browser, why, "The replicas disagree", not_=["the doubling reached n3"])
    # The other language stands at the same step, with the same answer.
    browser.press("L")
    sees(browser, "副本却不一致了", "n1 先收到存款命令", not_=["The replicas disagree", "n3 先收到翻倍命令"])
    browser.press("L")
    sees(browser, "Die Replikate weichen voneinander ab")
    browser.press("L")
    # The map shows all branches, and leads to each.
    rows = browser.run("new Set([...document.querySelectorAll('.open .map a')].map(dot => dot.offsetTop)).size")
    assert rows == 3, f"{rows} branches"
    browser.run("document.querySelector('.open .map .fork').click()")
    sees(browser, "Let’s rewind", not_=[why])


def turn(browser: Browser, page: str) -> None:
    """The reader is the network: he delivers messages until the aim is reached."""
    browser.open(page + "#en-10")
    sees(browser, "You are the network", "Your turn")
    done = "document.querySelector('.now.done') !== null"
    # The oldest message first: the copies part. Then back, and first the deposit, everywhere.
    browser.press("space", *["space"] * 5)
    sees(browser, "All messages have arrived, but the goal is not met.")
    browser.press(*["left"] * 5)
    for word in ["+20", "+20", "×2", "×2", "×2"]:
        assert not browser.run(done), "too early"
        button = "[...document.querySelectorAll('.now .messages button')]"
        browser.run(f"{button}.find(button => button.innerText.includes('{word}')).click()")
    assert browser.run(done), browser.text()
    browser.press("space")
    sees(browser, "First, every node adds your deposit.")


def slides(browser: Browser, page: str) -> None:
    """A clicker turns pages, answered or not, and makes the screen black."""
    browser.open(page + "#en-6")
    browser.press("next")
    sees(browser, "Each node shows the commands")
    browser.press("before", "b")
    assert browser.run("getComputedStyle(document.body).visibility") == "hidden"
    browser.press("b")
    sees(browser, "What balance do the three nodes end up with?")


def course(browser: Browser, page: str) -> None:
    """From the contents into a lesson, from its end into the next one, and into the other language."""
    browser.open(page)
    sees(browser, "Contents", "Why replicas must agree on an order", "Why a majority", not_=["your bank’s only computer"])
    browser.press("right")
    sees(browser, "your bank’s only computer", not_=["Why a majority"])
    browser.open(page + "#en-1-16")
    browser.press("right")
    sees(browser, "Why a majority")
    browser.press("L")
    sees(browser, "为什么需要多数派", not_=["Why a majority"])


def script(browser: Browser, page: str) -> None:
    browser.open(page)
    sees(browser, "A leader is elected, replicates an entry and crashes", not_=["n1 becomes the leader of term 1"])
    browser.press("right")
    sees(browser, "run until leaders|length == 1", "n1 becomes the leader of term 1", not_=["A leader is elected"])


def without_scripts(browser: Browser, page: str) -> None:
    browser.tell("Emulation.setScriptExecutionDisabled", value=True)
    browser.open(page)
    sees(browser, "This is n1", "The replicas disagree", "So who should set the order?", not_=["这是 n1"])
    browser.open(page + "#zh")
    sees(browser, "这是 n1", "副本却不一致了", not_=["This is n1"])
    browser.tell("Emulation.setScriptExecutionDisabled", value=False)


def motion(browser: Browser, page: str) -> None:
    """Messages move, and then the picture stands still; where that is not wanted, it does so at once."""
    diagram = "document.querySelector('#en-4 .diagram').innerHTML"
    for wanted in ["reduce", "no-preference"]:
        wants(browser, wanted)
        browser.open(page + "#en-3")
        slow = "figure.dataset.frames = figure.dataset.frames.replace(/(\\d+):/g, '$1000:')"
        browser.run(f"document.querySelectorAll('[data-frames]').forEach(figure => {{ {slow}; }})")
        still = browser.run(diagram)
        browser.press("space")
        assert (browser.run(diagram) != still) == (wanted != "reduce"), wanted
    browser.press("space")
    assert browser.run(diagram) == still, "a second space does not end the animation"
    sees(browser, "Luckily, you kept the receipt.", not_=["One night, n1 crashes."])


def phone(browser: Browser, page: str) -> None:
    """No page is wider than a phone, even with all its steps shown. A tap on the picture continues."""
    browser.emulate(PHONE)
    for name in ["sheet", "review", "table", "lesson"]:
        for language in ["en", "zh"]:
            browser.open(f"{page.rsplit('/', 1)[0]}/{name}.html#{language}")
            browser.run("document.documentElement.classList.add('whole')")
            width = browser.run("document.documentElement.scrollWidth")
            assert width <= PHONE[0], f"{name} is {width} pixels wide in {language}"
    browser.open(page + "#en-1")
    browser.tap(*browser.run("(({ x, y }) => [x + 100, y + 20])(document.querySelector('.now .diagram').getBoundingClientRect())"))
    until(lambda: browser.run("location.hash") == "#en-2", "the tap does not continue")
    browser.emulate(DESK)


def address(browser: Browser, page: str) -> None:
    """The URL changes rarely enough for WebKit, and still ends at the right step."""
    browser.open(page + "#en-1")
    browser.run("window.changes = 0, history.replaceState = new Proxy(history.replaceState, { apply: (...all) => (changes++, Reflect.apply(...all)) })")
    keys = ["PageDown", "PageUp"] * 60 + ["PageDown"] * 2
    browser.run(f"{keys}.forEach(key => document.body.dispatchEvent(new KeyboardEvent('keydown', {{ key, bubbles: true }})))")
    until(lambda: browser.run("location.hash") == "#en-3", "the URL is stale")
    assert browser.run("changes") <= 2


def handout(browser: Browser, page: str) -> None:
    """On paper, two clusters are side by side, because the text calls them left and right."""
    browser.emulate(PAPER)
    browser.tell("Emulation.setEmulatedMedia", media="print")
    browser.open(page)
    sides = browser.run("[...document.querySelectorAll('#en .side')].map(side => side.getBoundingClientRect().toJSON())")
    assert sides, "the handout shows no pair of clusters"
    for left, right in zip(sides[::2], sides[1::2]):
        assert left["top"] == right["top"] and left["right"] <= right["left"], (left, right)
        assert left["width"] > PAPER[0] * 0.45, left
    wants(browser, "reduce")
    browser.emulate(DESK)


def every_slide(browser: Browser, program: str, folder: pathlib.Path, lessons: Sequence[str]) -> None:
    """On a projector, no text of any lesson is under 16 pixels, in English or in Chinese."""
    wants(browser, "reduce")
    browser.emulate(PROJECTOR)
    faults = []
    for name in lessons:
        file = folder / f"slides-{name}.html"
        subprocess.run([program, "--state-dir", folder, "--lang", "en", "page", name, "-o", file], check=True)
        for language in ["en", "zh"]:
            browser.open(f"{file.as_uri()}#{language}-1")
            faults += [f"{name} {fault}" for fault in browser.run(SLIDE_FAULTS)]
    assert not faults, "\n".join(faults)
    browser.emulate(DESK)


def wants(browser: Browser, motion: str) -> None:
    browser.tell("Emulation.setEmulatedMedia", features=[{"name": "prefers-reduced-motion", "value": motion}])


@contextlib.contextmanager
def browsing() -> Iterator[tuple[Browser, pathlib.Path]]:
    """A browser, and a folder for what it opens. Whatever it complains of is an error."""
    with contextlib.ExitStack() as cleanup:
        folder = tempfile.mkdtemp()
        # Chromium may still write to its profile while it ends.
        cleanup.callback(shutil.rmtree, folder, ignore_errors=True)
        driver = subprocess.Popen(["chromedriver", "--port=0"], stdout=subprocess.PIPE, text=True)
        browser = Browser(driver, folder + "/profile")
        try:
            yield browser, pathlib.Path(folder)
            errors = browser.ask("POST", "/se/log", {"type": "browser"})
            assert not errors, errors
        finally:
            browser.ask("DELETE", "")
            driver.terminate()
            driver.wait()


def main() -> None:
    program = os.path.abspath(sys.argv[1])
    with browsing() as (browser, folder):
        pages = {}
        example = "examples/scripts/raft-new-leader.synod"
        commands = {
            "lesson": ["page", "one-server"], "script": ["page", example], "course": ["page", "one-server", "quorum"],
            "table": ["page", "side-by-side"], "sheet": ["practice", "--sheet", "12", "--seed", "1"], "review": ["page", "--revise"],
            "handout": ["page", "paxos-stable-leader", "--handout"],
        }
        for name, command in commands.items():
            file = folder / (name + ".html")
            subprocess.run([program, "--state-dir", folder, "--lang", "en", *command, "-o", file], check=True)
            pages[name] = file.as_uri()
        wants(browser, "reduce")
        for test in [lesson, turn, slides, course, script, phone, handout, address, without_scripts, motion]:
            test(browser, pages.get(test.__name__, pages["lesson"]))
            print(f"{test.__name__}: good")
        listed = subprocess.run([program, "--state-dir", folder, "lessons", "--json"], check=True, capture_output=True)
        every_slide(browser, program, folder, [lesson["id"] for lesson in json.loads(listed.stdout)])
        print("every_slide: good")


if __name__ == "__main__":
    main()
