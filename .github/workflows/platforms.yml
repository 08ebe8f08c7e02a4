# Compiles every change on Windows and runs the tests that need no terminal.
name: windows
on: [push, pull_request]
jobs:
  test:
    runs-on: windows-2022
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      - run: cargo check --locked --all-targets
      - run: cargo test --locked --lib --test library -- --skip screen::
