"""The page loses no work: not in a reload or a restart, not with several tabs, and not if the browser's storage is full."""

from __future__ import annotations

import contextlib
import json
import random
from collections.abc import Callable, Iterator

from browser import LAPTOP, until, wants
from reader import ESCAPE, MAX_REPEATS, ROOT, Reader

PROGRESS = "synod/progress.toml"
END_OF_PROGRESS = "# The end. Without this line, the file counts as cut off.\n"

# Takes all the room in the storage, as another page of the same site can. Only the small pieces share a key, which is quicker.
FILL = """(() => {
  for (let size = 1 << 22; size; size >>= 1) {
    const key = size > 4096 ? `other-${size}` : "other";
    try {
      localStorage.setItem(key, (localStorage.getItem(key) ?? "") + " ".repeat(size));
    } catch {}
  }
})()"""
# Takes all the room with different runs, and with a longer comment in the last.
FILL_WITH_RUNS = """((text) => {
  let name = "";
  try {
    for (let seed = 100; ; seed++) {
      localStorage.setItem(`synod/lab-${seed}.synod`, text.replace("seed=0", `seed=${seed}`));
      name = `synod/lab-${seed}.synod`;
    }
  } catch {}
  for (let size = 1 << 17; size; size >>= 1) {
    try {
      localStorage[name] += "#".repeat(size);
    } catch {}
  }
})"""
MAKE_ROOM = "localStorage.removeItem(`other-${1 << 22}`)"


def stored(reader: Reader) -> dict[str, str]:
    """The page's files in the browser's storage."""
    return dict(reader.browser.run("Object.entries(localStorage).filter(([name]) => name.startsWith('synod/'))"))


def runs(reader: Reader) -> dict[str, str]:
    return {name: text for name, text in stored(reader).items() if name.endswith(".synod")}


def store(reader: Reader, items: dict[str, str], seed: int = 0) -> None:
    """Replaces the whole storage, in a shuffled order."""
    shuffled = random.Random(seed).sample(sorted(items.items()), len(items))
    reader.browser.run(f"localStorage.clear(), {json.dumps(shuffled)}.forEach((item) => localStorage.setItem(...item))")


def fill(reader: Reader) -> None:
    """Leaves no room at all, not even the reserve for progress."""
    reader.browser.run(f"localStorage.removeItem('synod-reserve'), {FILL}")


def banner(reader: Reader) -> str:
    """The warnings above the screen."""
    return str(reader.browser.run("app.firstElementChild.hidden ? '' : app.firstElementChild.innerText"))


def progress_with(lesson: str) -> str:
    return f'schema = 1\n[lessons.{lesson}]\ntask = "end"\nfinished = true\n{END_OF_PROGRESS}'


def is_finished(lesson: str, progress: str) -> bool:
    return f'[lessons.{lesson}]\ntask = "end"\nfinished = true' in progress


def go_to(reader: Reader, address: str) -> None:
    """Follows a link within the page."""
    until(lambda: reader.browser.run("pendingAddress === null && !isGoingBack"), "the URL is stale")
    followed = "new Promise((done) => addEventListener('hashchange', () => done(), { once: true }))"
    reader.browser.run(f"[{followed}, location.hash = {json.dumps(address)}][0]")


def go_home(reader: Reader) -> None:
    reader.browser.press(ESCAPE)
    reader.has_address("^$")


def make_run(reader: Reader, seed: int) -> None:
    """Takes a step in a new lab, which its seed identifies."""
    go_to(reader, f"lab=cluster+raft+nodes=3+seed={seed}%0Afire+n1+election")
    reader.browser.press(" ")
    reader.has_address(f"seed={seed} (?s:.*)deliver")


def resumes(reader: Reader, pattern: str) -> None:
    reader.click("Resume your run")
    reader.has_address("^lab=")
    reader.has_address(pattern)


def finish(reader: Reader) -> None:
    """Skips to the last page of the open lesson."""
    for _ in range(MAX_REPEATS):
        if "Lesson complete" in reader.heard():
            return
        reader.browser.press("next")
    raise AssertionError(f"the lesson does not end:\n{reader.heard()}")


def export(reader: Reader) -> str:
    reader.click("[Export progress]")
    return reader.take_download("progress.toml")


@contextlib.contextmanager
def second_tab(reader: Reader, address: str = "") -> Iterator[Callable[[int], None]]:
    """Opens the page in a new tab. Yields a function that switches to tab 1 or 2."""
    browser = reader.browser
    handles = [browser.ask("GET", "/window"), browser.ask("POST", "/window/new", {"type": "tab"})["handle"]]

    def switch_to(tab: int) -> None:
        browser.ask("POST", "/window", {"handle": handles[tab - 1]})

    switch_to(2)
    wants(browser, "reduce")
    reader.open(address, LAPTOP)
    yield switch_to
    switch_to(2)
    browser.ask("DELETE", "/window")
    switch_to(1)


def playing_run(reader: Reader) -> None:
    """The run and its address are saved while it plays, and the last steps when the page is closed."""
    reader.open(size=LAPTOP)
    reader.click("Raft lab")
    reader.browser.press("p")
    reader.has_address("deliver")
    early = runs(reader)
    until(lambda: runs(reader) != early, "the run is not saved while it plays")

    # With its timer taken, the page can save only when it closes.
    reader.browser.run("clearTimeout(saveTimer), saveTimer = -1")
    [saved] = runs(reader).values()
    reader.browser.run("timed('steps', () => [...Array(50)].forEach(() => program.pass(200)))")
    reader.reload()
    [closed] = runs(reader).values()
    assert closed.startswith(saved) and closed != saved, closed
    reader.has_address("deliver")


def order_of_runs(reader: Reader) -> None:
    """After a restart, the run that was written last resumes, whatever its number and the order of the keys."""
    reader.open(size=LAPTOP)
    for seed in [1, 2, 3]:
        make_run(reader, seed)
    with second_tab(reader) as switch_to:
        make_run(reader, 4)
        switch_to(1)
        reader.browser.press("2", "k")
        reader.has_address("crash n2$")
    before = runs(reader)
    assert len(before) == 4, before

    reader.browser.restart()
    reader = Reader(reader.browser, reader.page, reader.folder)
    wants(reader.browser, "reduce")
    # Chromium lists the keys by their hashes, in whatever order they were stored.
    for order in ["keys(object)", "keys(object).sort()"]:
        with reader.with_browser_fault(f"{{ const {{ keys }} = Object; Object.keys = (object) => {order}; }}"):
            reader.open(size=LAPTOP)
        assert runs(reader) == before
        resumes(reader, "seed=3 ")
        store(reader, reader.browser.run("({ ...localStorage })"))


def released_storage(reader: Reader) -> None:
    """What version 0.16.0 has stored opens whole, and no new run replaces one of its 20."""
    old = json.loads((ROOT / "tests/fixtures/v0.16.0/browser-storage.json").read_text(encoding="utf-8"))
    old |= {f"synod/lab-{number}.synod": old["synod/lab-3.synod"].replace("seed=1", f"seed={number}") for number in range(4, 21)}
    old["synod/lab-20.synod"] = old["synod/lab-2.synod"] + "crash n3\n"
    reader.open(size=LAPTOP)
    store(reader, old)
    reader.reload()
    assert stored(reader) == old
    assert sorted(export(reader).split("\n\n")) == sorted(old[PROGRESS].split("\n\n"))
    reader.place("The write that vanished")
    resumes(reader, "crash n3$")

    go_to(reader, "raft-commit/both-sides/lab")
    reader.hears("Get a write confirmed on the other side", "prevLogIndex=")
    make_run(reader, 21)
    assert runs(reader).items() > {(name, text) for name, text in old.items() if name.endswith(".synod")}
    go_home(reader)
    reader.reload()
    resumes(reader, "seed=21 ")


def two_tabs(reader: Reader) -> None:
    """The home screen and the export have the work of both."""
    reader.open("#one-server", LAPTOP)
    finish(reader)
    reader.click("[Home]")
    with second_tab(reader, "#quorum") as switch_to:
        switch_to(1)
        reader.place("Why a majority")
        switch_to(2)
        finish(reader)
        make_run(reader, 1)
        switch_to(1)
        reader.place("Resume your run")
        assert not reader.find("Why a majority")
        exported = export(reader)
    assert is_finished("one-server", exported) and is_finished("quorum", exported), exported


def two_tabs_without_room(reader: Reader) -> None:
    """A tab keeps the lesson and the run that it could not store, and stores them once there is room."""
    reader.open("#one-server", LAPTOP)
    with second_tab(reader, "#quorum") as switch_to:
        switch_to(1)
        fill(reader)
        make_run(reader, 1)
        reader.reads("your run is not saved")
        go_to(reader, "one-server")
        finish(reader)
        reader.reads("progress will be lost", "from each tab")

        # Progress of the same length still fits.
        switch_to(2)
        reader.browser.run(f"localStorage['{PROGRESS}'] = {json.dumps(progress_with('quorum'))}")
        switch_to(1)
        reader.click("[Home]")
        until(lambda: is_finished("quorum", export(reader)), "the other tab's lesson is not exported")
        assert is_finished("one-server", export(reader))

        # The second tab takes the number of the first one's run, before that can be stored.
        switch_to(2)
        go_to(reader, "lab=cluster+raft+nodes=3+seed=2%0Afire+n1+election")
        reader.browser.run(MAKE_ROOM + ", dispatchEvent(new KeyboardEvent('keydown', { key: ' ' }))")
        until(lambda: is_finished("one-server", stored(reader)[PROGRESS]), "the lesson is not stored when there is room")

        switch_to(1)
        until(lambda: not banner(reader), lambda: f"the banner stays: {banner(reader)}")
        resumes(reader, "seed=1 ")
        reader.browser.press("2", "k")
        assert "progress will be lost" not in reader.browser.run("document.body.innerText")
        texts = runs(reader).values()
    assert is_finished("quorum", stored(reader)[PROGRESS])
    assert {("seed=1 " in text, "seed=2 " in text) for text in texts if "crash n2" in text} == {(True, False)}, texts
    assert any("seed=2 " in text for text in texts), texts


def making_room(reader: Reader) -> None:
    """Copies go first, and the oldest runs only if the user agrees. None goes for a setting, or for what would still not fit."""
    oldest, older, _, continued, newest = names = [f"synod/lab-{number}.synod" for number in range(1, 6)]
    old = {name: f"cluster raft seed={seed} format=5\n" + "crash n1\nrestart n1\n" * 20 for name, seed in zip(names, [0, 1, 2, 2, 3])}
    old[continued] += "crash n2\n"
    reader.open(size=LAPTOP)
    make_run(reader, 0)
    go_home(reader)
    store(reader, old | dict(reader.browser.run("Object.entries(localStorage).filter(([name]) => name === 'synod-reserve')")))
    reader.reload()
    reader.browser.run(FILL)

    reader.browser.press("F")
    reader.reads("new settings last only")
    assert runs(reader) == old

    make_run(reader, 4)
    reader.reads("deleted earlier copies")
    [own] = runs(reader).keys() - old.keys()
    assert runs(reader).keys() == {oldest, older, continued, newest, own}

    reader.browser.run(FILL)
    kept = runs(reader)
    with second_tab(reader):
        make_run(reader, 5)
        reader.reads("your run is not saved", "each tab")
        assert runs(reader) == kept and "progress" not in banner(reader)
        reader.click("[Delete the oldest runs]")
        assert not banner(reader)
    [other] = runs(reader).keys() - kept.keys()
    assert runs(reader).keys() == {older, continued, newest, own, other}

    fill(reader)
    kept = runs(reader)
    go_to(reader, "one-server")
    until(lambda: "progress" in banner(reader), "no banner")
    assert runs(reader) == kept and PROGRESS not in stored(reader)
    reader.click("[Delete the oldest runs]")
    assert "progress" not in banner(reader), banner(reader)
    assert runs(reader).keys() == {continued, newest, own, other} and PROGRESS in stored(reader)

    kept = runs(reader)
    go_to(reader, "lab=cluster+raft" + "%0Acrash+n1%0Arestart+n1" * 150)
    reader.browser.press("2", "k")
    reader.reads("your run is not saved")
    assert runs(reader) == kept and not reader.find_button("Delete")
    go_home(reader)
    reader.browser.run(MAKE_ROOM)
    reader.reload()


def room_for_progress(reader: Reader) -> None:
    """Runs fill the storage, until the banner asks. The progress of two tabs still fits, and no run is deleted."""
    long_run = "cluster raft seed=0 format=5\n" + "# A long comment.\n" * 5000
    reader.open(size=LAPTOP)
    make_run(reader, 1)
    reader.browser.run(f"{FILL_WITH_RUNS}({json.dumps(long_run)})")
    reader.reload()
    make_run(reader, 2)
    reader.reads("your run is not saved")
    names = "Object.keys(localStorage).filter((name) => /^synod\\/.*synod$/.test(name))"
    kept = set(reader.browser.run(names))

    go_to(reader, "one-server")
    finish(reader)
    with second_tab(reader, "#quorum"):
        finish(reader)
        assert not banner(reader), banner(reader)
    assert kept <= set(reader.browser.run(names)), "a run was deleted"
    assert "progress" not in banner(reader), banner(reader)
    progress = reader.browser.run(f"localStorage['{PROGRESS}']")
    assert is_finished("one-server", progress) and is_finished("quorum", progress), progress


def watching(reader: Reader) -> None:
    """A bug's story does not replace the user's run, even if Forward or a reload has reopened it."""
    reader.open(size=LAPTOP)
    make_run(reader, 7)
    own = runs(reader)
    reader.back()
    reader.click("Break a rule")
    reader.browser.press("g", "g")
    reader.has_address("break")

    until(lambda: reader.browser.run("pendingAddress === null"), "the URL is stale")
    reader.back()
    reader.place("Resume your run")
    reader.browser.ask("POST", "/forward", {})
    reader.button("Undo")
    reader.reload()
    reader.browser.press("left", " ")
    reader.back()
    resumes(reader, "seed=7 ")
    assert runs(reader) == own


def damaged_progress(reader: Reader) -> None:
    """The backup that the page names is stored, and only once."""
    damaged = progress_with("quorum").replace("]", "")
    reader.open(size=LAPTOP)
    store(reader, {PROGRESS: damaged})
    reader.reload()
    reader.hears("progress.damaged-1.toml")
    reader.reload()
    assert stored(reader) == {"synod/progress.damaged-1.toml": damaged}


def reload_in_a_task(reader: Reader) -> None:
    """A mission resumes at the same step, and a new round says what became of the last one."""
    reader.open("#raft-commit/both-sides/lab", LAPTOP)
    reader.click("x network", "in the minority", "c write", "[Confirm]")
    reader.click_until("[Next phase]", "becomes leader of term 2")
    reader.reload()
    reader.place("becomes leader of term 2")

    go_to(reader, "practice=paxos")
    reader.hears("1-9: answer")
    reader.browser.press("1")
    reader.reload()
    reader.hears("answers were counted")


def several_exports(reader: Reader) -> None:
    """Exports that are opened together are all merged, even if they have the same name. A bad one says what is wrong with it."""

    def drop(*texts: str) -> None:
        reader.browser.run(f"openFiles({json.dumps(texts)}.map((text) => new File([text], 'progress.toml')))")

    reader.open(size=LAPTOP)
    drop(progress_with("one-server"), progress_with("quorum"))
    reader.hears("Progress imported.")
    assert is_finished("one-server", stored(reader)[PROGRESS]) and is_finished("quorum", stored(reader)[PROGRESS])
    drop(progress_with("quorum").replace("schema = 1", "schema = 2"))
    reader.hears("newer version")
    assert "not be saved" not in reader.heard(), reader.heard()


def no_room_for_a_lesson(reader: Reader) -> None:
    """Its progress fits, and the banner does not deny that."""
    reader.open(size=LAPTOP)
    reader.browser.run("localStorage.spare = ' '.repeat(1500)")
    fill(reader)
    reader.browser.run("localStorage.removeItem('spare')")
    reader.drop("homework.toml", (ROOT / "tests/fixtures/homework.toml").read_text(encoding="utf-8"))
    reader.hears("Five servers run Raft")
    assert stored(reader).keys() == {PROGRESS}
    assert "keep its link or file" in banner(reader) and "progress" not in banner(reader), banner(reader)


TESTS: list[Callable[[Reader], None]] = [
    playing_run, order_of_runs, released_storage, two_tabs, two_tabs_without_room, making_room, room_for_progress, watching,
    damaged_progress, reload_in_a_task, several_exports, no_room_for_a_lesson,
]
