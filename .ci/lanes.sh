# shellcheck shell=bash disable=SC2154
# Sourced by .ci/run: runs tests on the finished build. Most multi-JVM tests leave a core idle, so several Maven
# processes, the lanes, run side by side. The more a lane's tests depend on timing, the higher is its priority.

background=()

# Starts a command at a lower priority, in a process group that stop_background can end as a whole.
in_background() {
    set -m
    (set +m; renice -n "$1" -p "$BASHPID" >/dev/null; "${@:2}") &
    background+=("$!")
    set +m
}

await_background() {
    local status=0
    while ((${#background[@]} > 0)); do
        wait "${background[0]}" || status=1
        background=("${background[@]:1}")
    done
    return "$status"
}

stop_background() {
    local group
    for group in "${background[@]}"; do
        kill -- "-$group" 2>/dev/null || true
    done
}

# Runs the tests of the files on the standard input, unless they have passed in this stage, and requires that each class
# passes. The arguments are a name for the log, and options for Maven.
run_classes() {
    local directory=$progress/$stage/$1 start=$SECONDS remaining
    remaining=$(comm -23 <(class_names) <(passed_classes "$stage"))
    [[ -n $remaining ]] || return 0
    comm -23 <(test_files | class_names) - <<<"$remaining" | write_excludes "$directory"
    # jar:jar finds each jar up to date, and makes it the module's artifact. With --fail-never, a failure does not skip
    # the modules that depend on the failed one, but the exit code is always 0.
    "${maven_wrapper[@]}" "${maven[@]}" -T1 --fail-never jar:jar surefire:test failsafe:{integration-test,verify} "${@:2}" \
        -D{surefire,failsafe}.reports="$directory" -D{surefire,failsafe}.excludesFile="$directory/excludes" \
        -Dtest.lane="$stage-$1" </dev/null 2>&1 | tee "$directory/maven.log" |
        grep --line-buffered -E 'Tests run: .* in |^\[ERROR\] Failed to execute'
    note_time "$stage/$1" $((SECONDS - start))
    require_passed <<<"$remaining" && grep -q '^\[INFO\] BUILD SUCCESS' "$directory/maven.log"
}

# Runs one lane's share of the caller's $files, with this many JVMs.
run_lane() {
    where lane_of "$1" <<<"$files" | run_classes "$1" "-P$tier" -Dtest.{unit,it}.forks="$2" "${@:3}"
}

# Runs the tests of a tier, "extended" or "slow", in the files on the standard input.
run_lanes() {
    local tier=$1 files status=0
    files=$(cat)
    # These tests may get no processor for minutes, so only the timeout of their JVM applies.
    in_background 19 run_lane cpu 1 -Djunit.jupiter.execution.timeout.mode=disabled -Dtest.unit.seconds=4800 \
        "-Dtest.jit=\${test.jit.cpu}"
    # Beside a test with many JVMs, these take up to three times as long.
    in_background 4 run_lane parallel 2 -Dtest.unit.timeout=3m
    run_lane serial 1 || status=1
    await_background || status=1
    run_lane alone 1 || status=1
    return "$status"
}
