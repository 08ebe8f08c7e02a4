# Runs every check on each push and pull request, and before a release.
name: ci
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    # Debian, because .ci/run installs its packages. Ubuntu has Chromium only as a snap.
    container: { image: "rust:1-bookworm", options: --init }
    timeout-minutes: 90
    steps:
      - run: apt-get update -qq && apt-get install -qq --no-install-recommends python3-venv
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - run: .ci/run
