# shellcheck shell=bash disable=SC2034
# Sourced by .ci/run: decides which test class runs in which part and lane. The functions pass source files, one a line.

parts=(cluster load operations simulation chaos life storage releases programs consumers examples)

# Prints the part that runs the slow tests of a file.
part_of() {
    case $1 in
        cluster-bootstrap/src/test/java/io/murmuration/bootstrap/* | testkit/*/jvm/*)
            if [[ $(lane_of "$1") == alone ]]; then echo load; else echo cluster; fi ;;
        compatibility/*/life/*) echo life ;;
        cluster-bootstrap/*) echo operations ;;
        chaos/* | testkit/*/mutants/* | testkit/*/tla/*) echo chaos ;;
        framework/raft/* | testkit/*/sim/*) echo simulation ;;
        persistence/* | framework/* | sharding/* | rocksdb/* | projections/* | testkit/*) echo storage ;;
        compatibility/*/consumer/* | http/* | spring-boot-starter/*) echo consumers ;;
        compatibility/*/PreviousProgramsIT.java) echo programs ;;
        compatibility/*) echo releases ;;
        examples/* | benchmarks/src/*) echo examples ;;
    esac
}

# Prints the lane of a file. docs/internals/ci.md describes the tags.
lane_of() {
    local tag
    for tag in alone cpu parallel; do
        ! grep -q "^@Tag(\"$tag\")" "$1" || { echo "$tag"; return; }
    done
    if [[ $1 == *IT.java ]]; then echo serial; else echo parallel; fi
}

# Prints the files that have tests. SpringBootIT runs those of its own project, and checks their number.
test_files() {
    git grep --untracked -lE -e '^(final )?class \w+(Test|IT) extends ' \
        -e '^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|ArchTest|On\w+Releases?)\b' \
        -- '*.java' ':!compatibility/src/test/spring-boot' | xargs grep -LE '^(@interface|abstract class) '
}

# Prints the files that have tests with a tag.
files_with_tag() {
    test_files | xargs grep -lE "^ *@Tag\(\"$1\"\)"
}

# Prints the files whose tests all run in the README's command.
untagged_files() {
    test_files | grep -vxFf <(files_with_tag extended; files_with_tag slow)
}

# Passes on the files for which a function prints a value.
where() {
    local file
    while read -r file; do
        [[ $("$1" "$file") != "$2" ]] || echo "$file"
    done
}

# Turns files into names such as io.murmuration.TidyTest.
class_names() {
    sed -E 's#.*src/(test|main)/java/##; s#\.java$##; s#/#.#g' | sort -u
}

# Prints a line for each test that neither the default run nor a part would run as intended.
misplaced_tests() {
    local modules
    # The module "compatibility" also compiles the starter's tests.
    modules=$({
        sed -n 's#^    <module>\(.*\)</module>#\1|#p' pom.xml | grep -vxF 'framework|'
        sed -n 's#^    <module>\(.*\)</module>#framework/\1|#p' framework/pom.xml
    } | tr -d '\n')examples/starter
    test_files | grep -vE "^($modules)/src/test/java/.*(Test|IT)\.java$" |
        sed 's#$#: Maven runs only the classes named *Test or *IT in src/test/java of a module.#'
    files_with_tag slow | where part_of '' | sed 's#$#: no part runs its slow tests. Add it to part_of in .ci/classes.sh.#'
    test_files | where lane_of cpu | xargs grep -lE '^import .*\.(awaitility|testkit\.jvm)\.' |
        sed 's#$#: it waits by the clock, and the lane "cpu" may get no processor for minutes. Remove that tag.#'
    git grep --untracked -nE '^ *@Tag\(' -- '*.java' |
        grep -vE '@Tag\("(extended|slow)"\)|:@Tag\("(alone|cpu|parallel)"\)' |
        sed 's#$#: this tag is unknown, or belongs on the class.#'
}
