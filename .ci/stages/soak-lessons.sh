# Every lesson, including those with long searches.
prepare build cargo build --locked --profile test-full
check_alone target/test-full/synod check lessons
