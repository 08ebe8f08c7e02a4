# The program compiles with the oldest supported Rust.
install_tools oldest-rust
export PATH=$tools/oldest-rust/bin:$PATH CARGO_TARGET_DIR=target/oldest

version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
prepare grep "^rustc $version" <<<"$(rustc --version)"
check when_idle cargo check --locked
