# All targets compile for Windows, with the oldest supported Rust.
install_tools oldest-rust
export PATH=$tools/oldest-rust/bin:$PATH CARGO_TARGET_DIR=target/oldest

check when_idle cargo check --locked --keep-going --all-targets --target x86_64-pc-windows-msvc
