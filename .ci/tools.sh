# shellcheck shell=bash
# Sourced by .ci/run: finds the programs that the tests need, and installs those that are missing (Debian and Ubuntu).

# Outside the checkout, so that "mvn clean" and a new clone keep them.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/murmuration/tools

as_root=()
[[ $EUID -eq 0 ]] || as_root=(sudo -n)

# Prints the major version of the JDK in a directory, or 0 if there is none.
jdk_version() {
    local version
    [[ -x "$1/bin/javac" && -r "$1/release" ]] || { echo 0; return; }
    version=$(sed -nE 's/^JAVA_VERSION="([0-9]+).*/\1/p' "$1/release")
    echo "${version:-0}"
}

# Prints the directory of a JDK whose major version is in the given range, or nothing if there is none.
find_jdk() {
    local directory version
    for directory in "${JAVA_HOME:-}" /usr/lib/jvm/*; do
        [[ -n "$directory" ]] || continue
        version=$(jdk_version "$directory")
        if ((version >= $1 && version <= $2)); then
            readlink -f "$directory"
            return
        fi
    done
}

install_packages() {
    echo "ci: installing $*"
    "${as_root[@]}" apt-get update -qq
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends "$@" >/dev/null
}

# Unpacks a folder of the packages whose names match a pattern. Installing a server's package would also start it.
unpack() {
    local directory=$1 pattern=$2 folder=$3 package
    echo "ci: unpacking $pattern"
    "${as_root[@]}" apt-get update -qq
    rm -rf "$directory" && mkdir -p "$directory"
    (cd "$directory" && apt-cache pkgnames | grep -xE "$pattern" | xargs apt-get download -qq)
    for package in "$directory"/*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x -C "$directory" "$folder"
    done
}

# Installs packages from conda-forge into a directory.
conda_install() {
    if ! has micromamba; then
        echo "ci: the tests need ${*:2}. Put them on the PATH, or install micromamba, with which this script gets" \
            "them from conda-forge." >&2
        exit 1
    fi
    echo "ci: installing ${*:2}"
    rm -rf "$1"
    micromamba create -y -q -p "$1" --override-channels -c conda-forge "${@:2}"
}

has() {
    local program
    for program; do
        command -v "$program" >/dev/null || return 1
    done
}

# What every stage needs. Points JAVA_HOME at a JDK 25.
install_build_tools() {
    has git || install_packages git
    has ps || install_packages procps
    JAVA_HOME=$(find_jdk 25 25)
    if [[ -z $JAVA_HOME ]]; then
        JAVA_HOME=$tools/jdk25/lib/jvm
        [[ -x $JAVA_HOME/bin/javac ]] || conda_install "$tools/jdk25" openjdk=25
    fi
    export JAVA_HOME
    echo "ci: JDK 25 at $JAVA_HOME"
    [[ $(mvn -B -v 2>/dev/null) == *"Apache Maven 3.10."* ]] || install_maven
}

# Neither Debian nor conda-forge has Maven 3.10, so this takes Apache's own archive from Maven Central.
install_maven() {
    local version=3.10.3 archive=$tools/maven.tar.gz
    local checksum=b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1
    PATH=$tools/apache-maven-$version/bin:$PATH
    [[ ! -x $tools/apache-maven-$version/bin/mvn ]] || return 0
    echo "ci: installing Maven $version"
    has curl || install_packages curl ca-certificates
    mkdir -p "$tools"
    curl -fsSL -o "$archive" \
        "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$version/apache-maven-$version-bin.tar.gz"
    sha256sum --check --quiet <<<"$checksum  $archive"
    tar -xzf "$archive" -C "$tools"
    rm "$archive"
}

# What the tests with the tags "extended" and "slow" need.
install_test_tools() {
    local prometheus=$tools/prometheus
    PATH=$PATH:$prometheus/usr/bin
    has dnsmasq || [[ -x /usr/sbin/dnsmasq ]] || install_packages dnsmasq-base
    # Since Debian 13, promtool is a package of its own.
    has prometheus promtool || unpack "$prometheus" 'prometheus|promtool' ./usr/bin
    has chromium chromedriver || install_packages chromium chromium-driver fonts-dejavu-core
    has nginx || [[ -x "$tools/nginx/usr/sbin/nginx" ]] || unpack "$tools/nginx" nginx ./usr/sbin
    PATH=$PATH:$tools/nginx/usr/sbin
    # The compatibility tests compile the releases from the history.
    [[ "$(git rev-parse --is-shallow-repository)" == false ]] || git fetch --quiet --unshallow
}

# The generated Python client needs a newer pydantic than Debian has. Points PYTHON at an interpreter with it.
install_python() {
    local prefix=$tools/python check='import dateutil, urllib3; from pydantic import ConfigDict
assert "validate_by_name" in ConfigDict.__annotations__'
    for PYTHON in "${PYTHON:-python3}" "$prefix/bin/python"; do
        export PYTHON
        ! "$PYTHON" -c "$check" 2>/dev/null || return 0
    done
    conda_install "$prefix" python=3.12 'pydantic>=2.11' urllib3 python-dateutil
}

# For the generated Go client, which needs Go 1.23 or newer.
install_go() {
    PATH=$PATH:$tools/go/bin
    has go || conda_install "$tools/go" go-nocgo
    [[ -d /usr/share/gocode/src/gopkg.in/validator.v2 ]] || install_packages golang-gopkg-validator.v2-dev
    export GOPATH=${GOPATH:+$GOPATH:}/usr/share/gocode
}

install_postgres() {
    compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || has initdb || install_packages postgresql
}

# For the generated TypeScript client.
install_node() {
    [[ $(node --version 2>/dev/null) != v26.* ]] || return 0
    PATH=$tools/node/bin:$PATH
    [[ -x $tools/node/bin/node ]] || conda_install "$tools/node" nodejs=26
}

# Debian has no packages of the Kubernetes servers. Only these programs go on the PATH, not their libraries' tools.
install_kubernetes() {
    local prefix=$tools/kubernetes programs=(etcd kube-apiserver kube-controller-manager kubectl) program
    has openssl || install_packages openssl
    PATH=$prefix/path:$PATH
    ! has "${programs[@]}" || return 0
    conda_install "$prefix" 'kubernetes-server=1.34' 'kubernetes-client=1.34' etcd
    mkdir "$prefix/path"
    for program in "${programs[@]}"; do
        ln -s "../bin/$program" "$prefix/path/"
    done
}

# An S3 server and its client, with which a test copies an archive. Debian has no package of SeaweedFS.
install_s3() {
    PATH=$tools/s3/bin:$PATH
    has rclone weed || conda_install "$tools/s3" rclone=1.73 seaweedfs=4.18
}
