# The unit tests at full size.
install_tools python languages
soak_tests --lib
