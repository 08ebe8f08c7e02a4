# The tests of the library at full size.
install_tools python languages
soak_tests --test library
