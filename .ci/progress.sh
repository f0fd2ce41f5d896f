# shellcheck shell=bash
# Sourced by .ci/run: records which stages and test classes have passed, so that a later run can continue.

progress=$PWD/target/ci

# Identifies the contents of the working tree, committed or not.
sources_hash() {
    git ls-files -z --cached --others --exclude-standard | sort -zu | xargs -0 sha1sum 2>/dev/null | sha1sum || true
}

sources_are_unchanged() {
    [[ "$(cat "$progress/sources" 2>/dev/null)" == "$(sources_hash)" ]]
}

forget_progress() {
    rm -rf "$progress"
    mkdir -p "$progress"
    sources_hash >"$progress/sources"
}

# Prints the names of the classes that have tests, as in io.murmuration.TidyTest. SpringBootIT runs those of its own
# project, and checks their number.
test_classes() {
    git grep --untracked -lE '^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|ArchTest|On\w+Releases?)\b' \
        -- '*.java' ':!compatibility/src/test/spring-boot' ':!*/On*Release.java' ':!*/On*Releases.java' |
        sed -E 's#.*src/(test|main)/java/##; s#\.java$##; s#/#.#g' | sort -u
}

# Prints the names of the classes of which a stage, or any stage, has run tests without a failure or a skipped test.
passed_classes() {
    [[ -d "$progress/${1:-}" ]] || return 0
    grep -rhE --include='*.txt' --exclude='*-output.txt' \
        '^Tests run: [1-9][0-9]*, Failures: 0, Errors: 0, Skipped: 0,' "$progress/${1:-}" | sed 's/.* in //' | sort -u || true
}

# Prints the test reports' lines that match a pattern, each with this many following lines.
report_lines() {
    grep -rhE --include='*.txt' --exclude='*-output.txt' -A"$2" "$1" "$progress" || true
}
