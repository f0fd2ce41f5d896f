# shellcheck shell=bash disable=SC2154
# Sourced by .ci/run: records which stages and test classes have passed and how long they took.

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

# Fails unless each class on the standard input has passed in the current stage.
require_passed() {
    local missing
    missing=$(comm -23 - <(passed_classes "$stage"))
    [[ -n $missing ]] || return 0
    printf 'ci: in %s, these classes failed, skipped a test or did not run:\n%s\n' "$stage" "$missing"
    return 1
}

# Writes the file with which Maven skips the classes on the standard input.
write_excludes() {
    mkdir -p "$1"
    # The file replaces the default pattern, which excludes nested classes.
    { sed 's#\.#/#g; s#$#.java#'; echo '**/*$*'; } >"$1/excludes"
}

note_time() {
    printf '%6d s  %s\n' "$2" "$1" >>"$progress/times"
}

print_times() {
    [[ -e $progress/times ]] || return 0
    echo "ci: the slowest classes, including the time that they waited for a processor"
    (cd "$progress" && grep -r --include='*.txt' --exclude='*-output.txt' '^Tests run: ' .) |
        sed -E 's#^\./(.*)/[^/]*\.txt:.*elapsed: ([0-9,]+).* in (.*)#\2 \1 \3#; s/,//g' | sort -rn |
        awk 'NR <= 25 { printf "%6d s  %-20s %s\n", $1, $2, $3 }' || true
    echo "ci: the stages and their lanes, some of which overlap"
    cat "$progress/times"
}
