# All targets compile for Windows and macOS.
install_tools cross-rust
export CARGO_TARGET_DIR=target/cross

check when_idle cargo check --locked --keep-going --all-targets --target x86_64-pc-windows-msvc
check when_idle cargo check --locked --keep-going --all-targets --target aarch64-apple-darwin
