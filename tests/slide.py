#!/usr/bin/env python3
"""Takes the manual's picture of an exported slide, at the size of a projector: `tests/slide.py PROGRAM FILE.png`."""

import subprocess
import sys

from browser import PROJECTOR, browsing, wants


def main() -> None:
    program, picture = sys.argv[1:]
    with browsing() as (browser, folder):
        page = folder / "slides.html"
        subprocess.run([program, "--state-dir", folder, "--lang", "en", "--theme", "light", "page", "paxos-adopt", "-o", page], check=True)

        wants(browser, "reduce")
        browser.emulate(PROJECTOR)
        browser.open(page.as_uri())
        first_question = browser.run("document.querySelector('#en .options').closest('.step').id")
        browser.open(f"{page.as_uri()}#{first_question}")
        browser.shot(picture)


if __name__ == "__main__":
    main()
