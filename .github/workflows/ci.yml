# Runs .ci/run on each pull request, on each push to main, and before a release.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      stages:
        description: A JSON list with the arguments of .ci/run for each job
        type: string
      seed:
        description: The value of SOAK_SEED. Without one, the tests use their fixed seeds.
        type: string
permissions:
  contents: read
jobs:
  run:
    name: ${{ matrix.stages }}
    strategy:
      fail-fast: false
      matrix:
        # `lessons` and `templates` share one build of the program.
        stages: ${{ fromJSON(inputs.stages || '["lint", "test", "lessons templates", "web"]') }}
    runs-on: ubuntu-24.04
    # Debian, because .ci/run installs its packages. Ubuntu has Chromium only as a snap.
    # A newer Rust has new lints, so the version is fixed. release.yml has the same one.
    container: { image: "rust:1.100.1-bookworm", options: --init }
    # The soak takes about an hour on two cores, and twice that on a slow machine.
    timeout-minutes: ${{ matrix.stages == 'soak' && 180 || 90 }}
    steps:
      - run: apt-get update -qq && apt-get install -qq --no-install-recommends python3-venv
      - uses: actions/setup-node@v7
        with: { node-version: 26.15.1 }
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - id: rust
        run: echo "version=$(rustc --version | cut -d ' ' -f 2)" >> "$GITHUB_OUTPUT"
      - uses: actions/cache@v6
        with:
          path: |
            /usr/local/cargo/registry
            target/*
            !target/ci
          key: ${{ matrix.stages }}-${{ steps.rust.outputs.version }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', '.ci/stages/*') }}
      - run: .ci/run ${{ matrix.stages }}
        env:
          SOAK_SEED: ${{ inputs.seed }}
      - if: cancelled() # a stage prints its output only when it ends
        run: tail -n 200 target/ci/*.log
