# The tests of the program at full size.
install_tools python languages
soak_tests --test cli
