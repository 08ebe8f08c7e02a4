# Formatting, lints and the API documentation.
install_tools python node actionlint
export CARGO_TARGET_DIR=target/lint
# Lets rustdoc check the links in hidden modules, which is an unstable option. It is set for the whole stage, because a change of this
# variable rebuilds some dependencies. The other stages still reject unstable features.
export RUSTC_BOOTSTRAP=synod

github_runs_every_stage() {
    diff <(ls .ci/stages | sed '/^soak-/d; s/\.sh$//' | sort) \
        <(sed -n 's/.*inputs.stages || //p' .github/workflows/ci.yml | grep -oE '[a-z-]+' | sort)
}

merges_and_releases_use_one_fixed_rust() {
    local version
    version=$(sed -n 's/^ *RUST_VERSION: \([0-9.]*\).*/\1/p' .github/workflows/release.yml)
    grep -F "rust:$version-" .github/workflows/ci.yml && ! grep -wE 'stable|latest' .github/workflows/{ci,release}.yml
}

that_rust_is_the_required_one() {
    grep -F "RUST_VERSION: $(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)." .github/workflows/release.yml
}

check github_runs_every_stage
check merges_and_releases_use_one_fixed_rust
check that_rust_is_the_required_one
check "$tools/actionlint/bin/actionlint" .github/workflows/*.yml
check when_idle cargo fmt --check
# The solved handlers are only part of a file; the stage `templates` checks the whole.
check ruff check --no-cache --extend-exclude assets/templates/solved,target . web/build
check when_idle mypy --strict --cache-dir target/ci/mypy assets/templates/trace/trace.py web/build tests/*.py
# Empty functions use no parameters, and the scripts of the page use each other's names.
check oxlint --deny-warnings --allow no-unused-vars assets web/page tests
check when_idle tsc --project web/page
check check_javascript assets/templates/trace/trace.js

check when_idle cargo clippy --locked --keep-going --all-targets -- -D warnings
check when_idle cargo check --locked --no-default-features        # a simulator
check when_idle cargo clippy --locked -p synod-web -- -D warnings # what a browser takes
check when_idle env RUSTDOCFLAGS="-D warnings -Z unstable-options --document-hidden-items" \
    cargo doc --locked --no-deps --document-private-items
