# The README's `cargo test`, and then all the cases of which it takes only some, with the slow tests that it ignores. Both
# runs are unoptimized; see tests/common/tier.rs.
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

export SYNOD_TEST_ALL_CASES=1
check_alone cargo test --locked --no-fail-fast --lib --test library --test cli --test conventions -- --include-ignored --skip heavy_
