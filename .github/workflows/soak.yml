# Runs `.ci/run soak` every night, with a new seed. The log begins and ends with the seed.
# It also generates the license notices of every download, so that a failure shows before a tag.
name: soak
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  soak:
    uses: ./.github/workflows/ci.yml
    with:
      stages: '["soak"]'
      seed: new
  notices:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - name: Install the Rust of a release
        run: |
          version=$(sed -n 's/^ *RUST_VERSION: \([0-9.]*\).*/\1/p' .github/workflows/release.yml)
          rustup toolchain install "$version" --profile minimal
          rustup default "$version"
      - name: Generate the notices of each program and of the page
        run: |
          targets=$(sed -n 's/.* target: \([a-z0-9_-]*\) }$/\1/p' .github/workflows/release.yml)
          for target in ${targets:?} wasm32-unknown-unknown; do
            .ci/notices "$target" >/dev/null
          done
