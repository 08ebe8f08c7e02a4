# Each file that `synod write` makes, with and without its solution, passes the checkers of its language.
install_tools python node languages oldest-python
prepare build cargo build --locked
synod=$PWD/target/debug/synod

lint_template() {
    case $1 in
        *.py) ruff check --quiet --no-cache "$1" && when_idle mypy --strict --cache-dir "$scratch/mypy" "$1" ;;
        *.js) oxlint --deny-warnings --allow no-unused-vars "$1" && check_javascript "$1" ;;
        *.java) when_idle javac -Xlint:all -Werror -d "$scratch/java" "$1" ;;
        *.rs) when_idle clippy-driver -D warnings --emit metadata --out-dir "$scratch" "$1" ;;
        *.go) when_idle go vet "$1" ;;
    esac
}

check_alone .ci/python-templates "$synod" "$tools/oldest-python/bin/python"

for solved in "" --solved; do
    mkdir "$scratch/written$solved"
    prepare cd "$scratch/written$solved"
    for language in python javascript go rust java; do
        for protocol in raft paxos two-phase-commit; do
            check "$synod" write "$language" "$protocol" $solved >/dev/null
        done
    done
    for file in *; do check lint_template "$file"; done
done
