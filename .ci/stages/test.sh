# The README's `cargo test`, and then the slow tests that it ignores. Both are unoptimized; see tests/common/tier.rs.
# They check all the cases of which a plain `cargo test` takes only some.
export SYNOD_TEST_ALL_CASES=1
export INSTA_SNAPSHOT_REFERENCES_FILE=$scratch/snapshots

# A snapshot that is listed here is left over, or `cargo test` ignores its test.
every_snapshot_is_read() {
    diff <(ls tests/golden/screens | sort) <(sed 's|.*/||' "$INSTA_SNAPSHOT_REFERENCES_FILE" | sort -u)
}

prepare build cargo test --locked --no-run
check build .ci/no-rebuild
install_tools python languages
use_oldest_python
check_alone cargo test --locked --no-fail-fast && check every_snapshot_is_read
check_alone cargo test --locked --no-fail-fast --lib --test library --test cli -- --ignored --skip heavy_
