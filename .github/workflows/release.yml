# A tag such as v0.5.0 publishes synod for Linux, macOS, Windows and browsers, if it matches Cargo.toml and the changelog.
# The release stays a draft until it has every file. If a platform fails, the owner can rerun its job or publish the draft.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
env:
  RUST_VERSION: 1.100.1 # as in ci.yml
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  soak: # with the fixed seeds
    uses: ./.github/workflows/ci.yml
    with:
      stages: '["soak"]'
  check:
    needs: [ci, soak]
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - run: rustup toolchain install "$RUST_VERSION" --profile minimal && rustup default "$RUST_VERSION"
      - run: .ci/release "$GITHUB_REF_NAME"
  draft:
    needs: check
    permissions: { contents: write } # to create the release
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - run: .ci/release-upload draft "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
  page:
    needs: draft
    permissions: { contents: write } # to upload to the release
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - run: rustup toolchain install "$RUST_VERSION" --profile minimal && rustup default "$RUST_VERSION"
      - run: .ci/release-page
      - run: .ci/release-upload add "$GITHUB_REF_NAME" web/dist/synod.html
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-pages-artifact@v5
        with: { path: web/dist }
  pages: # needs GitHub Pages with the source "GitHub Actions", and tags allowed in its environment
    needs: page
    runs-on: ubuntu-24.04
    permissions: { pages: write, id-token: write }
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v5
  build:
    needs: draft
    permissions: { contents: write } # to upload to the release
    strategy:
      fail-fast: false
      matrix:
        include:
          - { on: ubuntu-24.04, target: x86_64-unknown-linux-musl }
          - { on: ubuntu-24.04-arm, target: aarch64-unknown-linux-musl }
          - { on: macos-15-intel, target: x86_64-apple-darwin }
          - { on: macos-15, target: aarch64-apple-darwin }
          - { on: windows-2022, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.on }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - run: rustup toolchain install "$RUST_VERSION" --profile minimal && rustup default "$RUST_VERSION"
      - uses: actions/setup-node@v7 # for the tests of the JavaScript templates
        with: { node-version: 26.15.1 }
      - run: .ci/release-binary ${{ matrix.target }}
      - if: runner.os != 'Linux' # which the jobs `ci` and `soak` have tested
        run: .ci/portable-tests --profile dist --target ${{ matrix.target }}
      - run: .ci/release-upload add "$GITHUB_REF_NAME" target/synod-${{ matrix.target }}.*
        env:
          GH_TOKEN: ${{ github.token }}
  publish:
    needs: [page, build]
    permissions: { contents: write } # to publish the release
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - run: .ci/release-upload publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
