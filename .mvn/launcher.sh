# Finds Java and builds a module for the launchers, such as examples/bank/bank. They set these, then source this file:
#   name       the prefix of messages, and the name of the file NAME.classpath that the module's pom writes
#   module     the module's directory, relative to the repository
#   artifact   its artifact id
#   failure    the exit code if the program cannot be started

root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
home=$root/$module
class_path_file=$home/target/$name.classpath
# Jars of earlier versions may lie beside it.
jar=$home/target/$artifact-$(sed -n 's#^  <version>\(.*\)</version>.*#\1#p' "$root/pom.xml").jar

# A launcher that builds more than its module can change these before it calls build_if_stale.
sources=("$root/pom.xml")
projects=(-pl "$module")
stamp=$class_path_file

fail() {
    echo "$name: $1" >&2
    exit "$failure"
}

class_path() {
    echo "$jar:$(cat "$class_path_file")"
}

# Whether everything on the class path exists.
is_built() {
    [[ -s $class_path_file ]] || return 1
    local entries entry
    IFS=: read -r -a entries <<<"$(class_path)"
    for entry in "${entries[@]}"; do
        [[ -e $entry ]] || return 1
    done
}

# Builds on first use and after the sources change. The arguments are the modules that this one depends on, besides
# persistence, sharding and those in framework.
build_if_stale() {
    local each log
    for each in persistence framework/{machine,raft,state,runtime} sharding "$@" "$module"; do
        sources+=("$root/$each/src/main" "$root/$each/pom.xml")
    done
    if is_built && [[ -f $stamp && -z $(find "${sources[@]}" -type f -newer "$stamp" -print -quit) ]]; then
        return
    fi
    command -v mvn >/dev/null || fail "A build is needed, but mvn was not found. Install Maven 3.10 or newer."
    echo "$name: Building, which takes a minute or two the first time ..." >&2
    log=$(mktemp "${TMPDIR:-/tmp}/$name-build.XXXXXX")
    if ! mvn -B -q -f "$root/pom.xml" "${projects[@]}" -am package -Dmaven.test.skip=true -Dunpublished \
        </dev/null >"$log" 2>&1; then
        tail -n 40 "$log" >&2
        fail "The build failed. All of its output is in $log."
    fi
    rm -f "$log"
    # Maven does not rewrite a class path that has not changed.
    touch "$class_path_file" "$stamp"
}

# Adds to the array "options" what makes a node start faster.
use_class_archive() {
    local file entries
    file=$home/target/$name-$("$java" -version 2>&1 | cksum | cut -d' ' -f1).options
    IFS=: read -r -a entries <<<"$(class_path)"
    if [[ ! -f $file || -n $(find "${entries[@]}" -newer "$file" -print -quit) ]]; then
        echo "$name: Preparing a class archive for faster starts ..." >&2
        # Without options, the node starts as usual, and the next build leads to another attempt.
        "$java" -cp "$(class_path)" io.murmuration.bootstrap.ClassArchive "$file" </dev/null || : >"$file"
    fi
    options+=("@$file")
}

# Without these, the JVM warns about RocksDB's native library and Pekko's use of sun.misc.Unsafe.
access=(--enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow)
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
command -v "$java" >/dev/null || fail "$java was not found. Install JDK 25 or newer, or set JAVA_HOME."
