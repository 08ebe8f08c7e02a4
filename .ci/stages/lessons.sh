# The lessons, the example scripts, and exported pages in Chromium.
install_tools chromium
use_oldest_python
prepare build cargo build --locked
synod=target/debug/synod

# In the other lessons, `cargo test` checks every claim that needs no search, and `soak-lessons` the rest.
check_lessons_without_searches() {
    grep -LE '^(\[\[explore|par )' lessons/*/*.toml | xargs "$synod" check
}

check "$synod" play --quiet examples/scripts/raft-new-leader.synod
check "$synod" play --quiet examples/scripts/paxos-adopts.synod
check_alone check_lessons_without_searches
check_alone tests/browser.py "$synod"
