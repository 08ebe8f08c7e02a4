# The browser version in Chromium, on a desktop and on an emulated phone.
install_tools webassembly chromium
use_oldest_python
prepare build web/build --quick
prepare build cargo build --locked # for the class report; the stage `test` makes the same build
check_alone tests/crawl.py web/dist/synod.html
