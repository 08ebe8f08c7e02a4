# Compiles every change on Windows and macOS with the newest Rust, and runs the README's `cargo test` there.
name: platforms
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2022, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      - run: cargo check --locked --all-targets
      - run: cargo test --no-fail-fast
        env: { SYNOD_TEST_ALL_CASES: 1 }
