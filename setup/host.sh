# shellcheck shell=sh
# Prepares a host before Panal runs. Sourced by `./panal lab` and `./test`. Installs only missing packages, and reports each
# installation.

# Commands that Panal needs on a host, each with the Debian package that brings it.
# shellcheck disable=SC2034 # for the scripts that source this one
PANAL_NEEDS='containerd:containerd runc:runc nft:nftables ip:iproute2 iptables:iptables ps:procps nsenter:util-linux mount:mount tini-static:tini rsync:rsync restic:restic haproxy:haproxy keepalived:keepalived wg:wireguard-tools wireguard-go:wireguard-go'

PANAL_JDK=openjdk-25-jdk-headless
# For distributions without that package. The checksums are those that the build of the image eclipse-temurin verifies.
PANAL_TEMURIN_VERSION=25.0.5.1 PANAL_TEMURIN_BUILD=2
PANAL_TEMURIN_X64=760f91b22c3efc9bd1b64ff950598231be82928cc807e30691a0e7a2995a62c0
PANAL_TEMURIN_AARCH64=c37879e0d08eeb1baa69fcbb7758cd455b7b1c0ceab1e2a136ccb1713c530984
PANAL_MAVEN_VERSION=3.10.3
PANAL_MAVEN_SHA256=b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1
PANAL_NODE_MAJOR=26
# The directory in which the playground expects the tools for its machines.
PANAL_MACHINE_TOOLS=/var/cache/panal/machine-tools

# Java encodes file names by the locale, and falls back to ASCII if the named locale was never generated, as after ssh from another
# host. Names such as año.txt need UTF-8.
LC_ALL=C.UTF-8
export LC_ALL

panal_say() { printf 'panal: %s\n' "$*" >&2; }

panal_fail() { panal_say "$*"; exit 1; }

# Sets JAVA_HOME to a JDK 25, if one exists in the directories that the launcher also searches.
panal_find_jdk() {
    for jdk in "${JAVA_HOME:-}" /usr/lib/jvm/*25* /usr/lib/jvm/* /opt/*25* /opt/java/* "${HOME:-/root}"/.sdkman/candidates/java/25* \
        /home/"${SUDO_USER:-root}"/.sdkman/candidates/java/25* "$(readlink -f "$(command -v javac)" | sed 's,/bin/javac$,,')"; do
        if [ -n "$jdk" ] && [ -x "$jdk/bin/javac" ] && grep -qs '^JAVA_VERSION="25' "$jdk/release"; then
            export JAVA_HOME="$jdk"
            return 0
        fi
    done
    return 1
}

panal_offers_jdk() { apt-cache policy "$PANAL_JDK" 2>/dev/null | grep -q 'Candidate: [0-9]'; }

# Sets JAVA_HOME to a JDK 25. If there is none and the user is root, installs the distribution's JDK, or else Eclipse Temurin.
panal_jdk() {
    panal_find_jdk && return 0
    [ "$(id -u)" -eq 0 ] || panal_no_jdk
    if panal_offers_jdk || { panal_say "there is no JDK 25 here; asking apt for one"; apt-get update -q >/dev/null 2>&1; panal_offers_jdk; }; then
        panal_install "$PANAL_JDK"
    else
        panal_fetch_jdk || [ $? -ne 130 ] || exit 130
    fi
    panal_find_jdk || panal_no_jdk
}

# Downloads Temurin, verifies the checksum, and installs the JDK atomically into /usr/lib/jvm.
# PANAL_JDK_URL names a mirror's copy of the archive; another archive also needs PANAL_JDK_SHA256.
panal_fetch_jdk() (
    case $(uname -m) in
        x86_64) processor=x64 wanted=$PANAL_TEMURIN_X64 ;;
        aarch64) processor=aarch64 wanted=$PANAL_TEMURIN_AARCH64 ;;
        *) exit 1 ;;
    esac
    release=https://github.com/adoptium/temurin25-binaries/releases/download/jdk-$PANAL_TEMURIN_VERSION%2B$PANAL_TEMURIN_BUILD
    url=${PANAL_JDK_URL:-$release/OpenJDK25U-jdk_${processor}_linux_hotspot_${PANAL_TEMURIN_VERSION}_$PANAL_TEMURIN_BUILD.tar.gz}
    wanted=${PANAL_JDK_SHA256:-$wanted}
    place=/usr/lib/jvm/temurin-25
    draft=/usr/lib/jvm/.panal-download
    umask 022
    mkdir -p /usr/lib/jvm && exec 8</usr/lib/jvm && flock 8 || exit 1
    # Another call may have fetched it in the meantime.
    ! panal_find_jdk || exit 0
    [ -z "$(ls -A "$place" 2>/dev/null)" ] || panal_fail "$place is no whole JDK 25: remove it, then run this again"
    panal_needs curl:curl
    ! command -v apt-get >/dev/null 2>&1 || panal_needs update-ca-certificates:ca-certificates
    trap 'rm -rf "$draft"' EXIT
    trap 'exit 130' INT TERM HUP
    rm -rf "$draft" && mkdir -p "$draft/jdk" || exit 1
    panal_say "fetching a JDK 25 into $place, from $(printf %s "$url" | sed 's,//[^/]*@,//,')"
    if [ -t 2 ]; then progress=--progress-bar; else progress=--no-progress-meter; fi
    curl -fL "$progress" --connect-timeout 20 --speed-limit 1000 --speed-time 60 -o "$draft/archive" --url "$url" || panal_fail "could not fetch the JDK"
    found=$(sha256sum <"$draft/archive" | cut -d ' ' -f 1)
    [ "$found" = "$wanted" ] || panal_fail "the JDK was not installed, because its SHA-256 is $found instead of $wanted"
    tar -xzf "$draft/archive" --no-same-owner --strip-components=1 -C "$draft/jdk" || panal_fail "could not unpack the JDK"
    "$draft/jdk/bin/javac" -version 2>&1 | grep -q '^javac 25' || panal_fail "the archive has no JDK 25 that runs on this host"
    sync -f "$draft" && mv -T "$draft/jdk" "$place" || exit 1
    panal_say "the JDK's SHA-256 is right, and it is installed"
)

# Says how to get a JDK 25 on this host, and fails. Panal never adds a source of packages itself.
panal_no_jdk() {
    panal_say "a JDK 25 is needed, and there is none in JAVA_HOME, /usr/lib/jvm, /opt or on the path."
    if panal_offers_jdk; then
        echo "Install it as root, then run this again:"
        echo "    apt-get install -y $PANAL_JDK"
    else
        echo "Paste these lines as root to get Eclipse Temurin 25 from its makers, then run this again:"
        ! command -v apt-get >/dev/null 2>&1 || echo "    apt-get update && apt-get install -y ca-certificates curl"
        cat <<LINES
    mkdir -p /usr/lib/jvm/.temurin
    curl -fL https://api.adoptium.net/v3/binary/latest/25/ga/linux/$(uname -m | sed s/x86_64/x64/)/jdk/hotspot/normal/eclipse |
        tar -xz --strip-components=1 -C /usr/lib/jvm/.temurin && mv -T /usr/lib/jvm/.temurin /usr/lib/jvm/temurin-25
LINES
    fi >&2
    exit 1
}

# panal_tool_place NAME: prints the directory for a build tool that Panal has fetched for this user.
panal_tool_place() {
    if [ "$(id -u)" -eq 0 ]; then echo "/var/cache/panal/$1"; else echo "${XDG_CACHE_HOME:-$HOME/.cache}/panal/$1"; fi
}

# panal_unpack_tool ARCHIVE SHA256 PLACE: verifies an archive, and unpacks it atomically. Of two calls at once, the first counts.
panal_unpack_tool() (
    found=$(sha256sum <"$1" | cut -d ' ' -f 1)
    [ "$found" = "$2" ] || panal_fail "${1##*/} was not installed, because its SHA-256 is $found instead of $2"
    mkdir "$1.files" && tar -xzf "$1" --no-same-owner --strip-components=1 -C "$1.files" && sync -f "$1.files" || exit 1
    mv -T "$1.files" "$3" 2>/dev/null || [ -d "$3/bin" ]
)

# Puts Maven 3.10 on the PATH. Debian has an older one, which fetches the newer from the repository that it is set up for.
panal_use_maven() {
    panal_needs mvn:maven
    maven_libraries=$(readlink -f "$(command -v mvn)" | sed 's,/bin/mvn$,/lib,')
    # Starting Maven for its version would cost a second.
    [ -n "$(find -L "$maven_libraries" -name 'maven-core-3.[0-9x].*' 2>/dev/null)" ] || return 0
    maven_place=$(panal_tool_place "maven-$PANAL_MAVEN_VERSION")
    [ -d "$maven_place" ] || (
        umask 022
        mkdir -p "${maven_place%/*}" && draft=$(mktemp -d "$maven_place.XXXXXX") || exit 1
        trap 'rm -rf "$draft"' EXIT
        trap 'exit 130' INT TERM HUP
        panal_say "fetching Maven $PANAL_MAVEN_VERSION into $maven_place"
        cd "$draft" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -DoutputDirectory=. \
            -Dartifact="org.apache.maven:apache-maven:$PANAL_MAVEN_VERSION:tar.gz:bin" >log 2>&1 </dev/null ||
            { tail -n 5 log >&2; panal_fail "could not fetch Maven"; }
        panal_unpack_tool "$draft/apache-maven-$PANAL_MAVEN_VERSION-bin.tar.gz" "$PANAL_MAVEN_SHA256" "$maven_place"
    ) || exit 1
    export PATH="$maven_place/bin:$PATH"
}

# Puts Node.js 26 and its npm on the PATH. Debian has an older one, so it comes from its makers, with their list of checksums.
# PANAL_NODE_URL names a mirror's copy of their directory.
panal_use_node() {
    node_major=$(node --version 2>/dev/null | sed 's/^v\([0-9]*\).*/\1/') || :
    [ "${node_major:-0}" -lt "$PANAL_NODE_MAJOR" ] || ! command -v npm >/dev/null 2>&1 || return 0
    node_place=$(panal_tool_place "node-$PANAL_NODE_MAJOR")
    [ -d "$node_place" ] || (
        umask 022
        url=${PANAL_NODE_URL:-https://nodejs.org/dist/latest-v$PANAL_NODE_MAJOR.x}
        panal_needs curl:curl
        ! command -v apt-get >/dev/null 2>&1 || panal_needs update-ca-certificates:ca-certificates "/usr/share/doc/libatomic1:libatomic1"
        mkdir -p "${node_place%/*}" && draft=$(mktemp -d "$node_place.XXXXXX") || exit 1
        trap 'rm -rf "$draft"' EXIT
        trap 'exit 130' INT TERM HUP
        panal_say "fetching Node.js $PANAL_NODE_MAJOR into $node_place"
        download() {
            curl -fsSL --connect-timeout 20 --speed-limit 1000 --speed-time 60 -o "$draft/$1" --url "$url/$1" ||
                panal_fail "could not fetch Node.js: put version $PANAL_NODE_MAJOR on the PATH, then run this again"
        }
        download SHASUMS256.txt
        line=$(grep -m 1 -E "  node-v[0-9.]+-linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')[.]tar[.]gz\$" "$draft/SHASUMS256.txt") ||
            panal_fail "there is no Node.js $PANAL_NODE_MAJOR for this host"
        download "${line##* }"
        panal_unpack_tool "$draft/${line##* }" "${line%% *}" "$node_place"
    ) || exit 1
    export PATH="$node_place/bin:$PATH"
}

# Installs packages without starting their services: Panal runs its own containerd, under its own directories.
panal_install() {
    policy=/usr/sbin/policy-rc.d
    made=
    if [ ! -e "$policy" ]; then
        # A leftover policy file would keep every later package from starting its service.
        trap 'rm -f "$policy" /tmp/panal-apt.$$; exit 130' INT TERM HUP
        printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod 755 "$policy" && made=yes
    fi
    panal_say "installing Debian packages: $*"
    result=0
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends -o DPkg::Lock::Timeout=300 "$@" >/tmp/panal-apt.$$ 2>&1 ||
        { apt-get update -q >/dev/null 2>&1
          DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends -o DPkg::Lock::Timeout=300 "$@" >/tmp/panal-apt.$$ 2>&1; } ||
        result=$?
    [ -z "$made" ] || rm -f "$policy"
    trap - INT TERM HUP
    [ "$result" -eq 0 ] || { tail -n 5 /tmp/panal-apt.$$ >&2; rm -f /tmp/panal-apt.$$; panal_fail "apt-get could not install: $*"; }
    rm -f /tmp/panal-apt.$$
    case " $* " in *" haproxy "*) systemctl disable haproxy >/dev/null 2>&1 || : ;; esac
}

# panal_needs COMMAND:PACKAGE...: installs the packages whose command is missing. A package without a command is known by a /PATH.
panal_needs() {
    missing=
    for need in "$@"; do
        case $need in
            /*) [ -e "${need%%:*}" ] ;;
            *) PATH="$PATH:/usr/sbin:/sbin" command -v "${need%%:*}" >/dev/null 2>&1 ;;
        esac || missing="$missing ${need##*:}"
    done
    [ -n "$missing" ] || return 0
    [ "$(id -u)" -eq 0 ] || panal_fail "these Debian packages are missing:$missing; install them, or run this as root"
    command -v apt-get >/dev/null 2>&1 || panal_fail "install these, there is no apt-get here to do it:$missing"
    # shellcheck disable=SC2086 # one word a package
    panal_install $missing
}

# panal_mirror debian|debian-security: prints the address of this archive in the host's apt sources, or fails.
panal_mirror() {
    # A missing file must not fail the pipe, because ./test has pipefail.
    { cat /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null || :; } | grep -oE "https?://[^ ]+/$1/?( |\$)" | sed -n 1p | tr -d ' ' | grep .
}

# Prints apt's source of Debian 13, or of the suite PANAL_NEWER_SUITE, on this host's mirror.
panal_newer_source() {
    mirror=$(panal_mirror debian) || panal_fail "there is no mirror of Debian in /etc/apt"
    case ${PANAL_NEWER_SUITE:-} in *-security) mirror=$(panal_mirror debian-security || echo "${mirror%/}-security") ;; esac
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror ${PANAL_NEWER_SUITE:-trixie} main"
}

# panal_private_apt DIR get|cache ARGUMENT...: runs apt-get or apt-cache on panal_newer_source alone, with its state in DIR.
panal_private_apt() (
    state=$1 program=apt-$2
    shift 2
    mkdir -p "$state/lists/partial" "$state/cache/archives/partial" || exit 1
    [ -s "$state/sources.list" ] || panal_newer_source >"$state/sources.list"
    "$program" -q -o Dir::Etc::sourcelist="$state/sources.list" -o Dir::Etc::sourceparts=/dev/null -o Dir::State::lists="$state/lists" \
        -o Dir::State::status=/dev/null -o Dir::Cache="$state/cache" -o APT::Sandbox::User=root "$@"
)

# panal_unpack_newer DIR PACKAGE...: unpacks packages of Debian 13 under DIR, from this host's mirror; installs nothing.
# NAME:ARCHITECTURE names a package for another CPU architecture.
panal_unpack_newer() (
    dir=$1
    shift
    trap 'rm -rf "$dir/apt"' EXIT
    mkdir -p "$dir/apt" && cd "$dir/apt" || exit 1
    apt() {
        panal_private_apt "$dir/apt" get ${foreign:+-o "APT::Architectures::=$foreign"} "$@" >log 2>&1 || { cat log >&2; exit 1; }
    }
    foreign=
    for package in "$@"; do case $package in *:*) foreign=${package#*:} ;; esac; done
    apt update
    apt download "$@"
    for package in ./*.deb; do dpkg -x "$package" "$dir" || exit 1; done
)

# Prints a directory with Debian 13's HAProxy 3.0 and its libraries, and with Pebble, the ACME server for tests: that of Debian 12
# has no renewal information. `haproxy` in it runs on Debian 12 too.
panal_https_programs() (
    programs=/var/cache/panal/https-programs
    umask 022
    mkdir -p "${programs%/*}" && exec 8>"$programs.lock" && flock 8 || exit 1
    if [ ! -x "$programs/haproxy" ]; then
        panal_say "taking haproxy and pebble out of Debian 13's packages"
        panal_unpack_newer "$programs" haproxy pebble libc6 libssl3t64 libstdc++6 libjemalloc2 liblua5.4-0 libopentracing1 \
            libopentracing-c-wrapper0t64 >&2 || exit 1
        libraries=$programs/usr/lib/$(uname -m)-linux-gnu
        printf '#!/bin/sh\nexec %s --library-path %s %s "$@"\n' "$(ls "$libraries"/ld-linux-*)" "$libraries" "$programs/usr/sbin/haproxy" >"$programs/haproxy"
        chmod 755 "$programs/haproxy"
    fi
    echo "$programs"
)

# panal_containerd_programs SUITE: prints a directory with containerd and its shim from a release of Debian, for tests of upgrades.
panal_containerd_programs() (
    programs=/var/cache/panal/containerd-$1
    umask 022
    mkdir -p "${programs%/*}" && exec 8>"$programs.lock" && flock 8 || exit 1
    if [ ! -e "$programs/whole" ]; then
        panal_say "taking containerd out of the packages of Debian $1"
        PANAL_NEWER_SUITE=$1 panal_unpack_newer "$programs" containerd >&2 && : >"$programs/whole" || exit 1
    fi
    echo "$programs/usr/bin"
)

# panal_unpack DIR PACKAGE...: unpacks packages of this host's release under DIR; installs nothing.
panal_unpack() (
    cd "$1" || exit 1
    shift
    apt-get download -qq -o APT::Sandbox::User=root "$@" >&2 || exit 1
    for package in ./*.deb; do dpkg -x "$package" . && rm "$package" || exit 1; done
)

# Unpacks the programs that lessons use in the playground's machines, even if the host lacks them. Each machine copies the directory
# `machine` over its root at startup. The playground works without these programs, so a failure is only reported.
panal_machine_tools() (
    tools=$PANAL_MACHINE_TOOLS
    [ ! -e "$tools/whole" ] && command -v apt-get >/dev/null 2>&1 || exit 0
    # Machines also see the host's own programs.
    (cd /usr/bin && ls docker docker-compose nano ping ../libexec/docker/cli-plugins/docker-compose ../libexec/docker/cli-plugins/docker-buildx) \
        >/dev/null 2>&1 && exit 0
    umask 022
    mkdir -p "${tools%/*}" && exec 8>"$tools.lock" && flock 8 || exit 0
    [ ! -e "$tools/whole" ] || exit 0
    panal_say "taking docker, compose, buildx, nano and ping for the machines out of Debian's packages"
    rm -rf "$tools"
    if panal_fetch_tools "$tools" && panal_link_tools "$tools"; then
        : >"$tools/whole"
    else
        rm -rf "$tools"
        panal_say "could not get these packages, so machines have only this host's programs; the next start tries again"
    fi
)

panal_fetch_tools() {
    mkdir -p "$1" || return 1
    apt-get download --print-uris nano >/dev/null 2>&1 || apt-get update -q >/dev/null 2>&1
    # Include the libraries that this host lacks.
    small="nano iputils-ping $(apt-get install -s --no-install-recommends nano iputils-ping 2>/dev/null | sed -n 's/^Inst \(lib[^ ]*\) (.*/\1/p')"
    # shellcheck disable=SC2086 # one word a package
    panal_unpack "$1" $small || { apt-get update -q >/dev/null 2>&1 && panal_unpack "$1" $small; } || return 1
    if grep -qs '^12\.' /etc/debian_version; then
        panal_unpack_newer "$1" docker-cli docker-compose docker-buildx
    elif grep -qs '^ID.*ubuntu' /etc/os-release; then
        panal_unpack "$1" docker.io docker-compose-v2 docker-buildx
    else
        panal_unpack "$1" docker-cli docker-compose docker-buildx
    fi
}

panal_link_tools() {
    bin=$1/machine/usr/local/bin
    plugins=$1/usr/libexec/docker/cli-plugins
    mkdir -p "$bin" "$1/machine/usr/local/lib/docker/cli-plugins" "$1/machine/etc" &&
        [ -x "$1/usr/bin/docker" ] && [ -x "$plugins/docker-compose" ] && [ -x "$plugins/docker-buildx" ] &&
        ln -s "$1/usr/bin/docker" "$plugins/docker-compose" "$bin" &&
        ln -s "$plugins/docker-compose" "$plugins/docker-buildx" "$1/machine/usr/local/lib/docker/cli-plugins" || return 1
    # Enable nano's syntax highlighting, which also makes the tab key insert spaces in YAML.
    printf 'include "%s/usr/share/nano/*.nanorc"\n' "$1" >"$1/machine/etc/nanorc"
    libraries=lib/$(uname -m)-linux-gnu
    for name in nano ping; do
        file=$1/usr/bin/$name
        [ -x "$file" ] || file=$1/bin/$name
        [ -x "$file" ] || return 1
        printf '#!/bin/sh\nLD_LIBRARY_PATH=%s exec %s "$@"\n' "$1/usr/$libraries:$1/$libraries" "$file" >"$bin/$name" && chmod 755 "$bin/$name" || return 1
    done
}

# panal_docker_client [recent]: prints the path of a stock docker client: from PATH, or else unpacked from Debian's package, whose
# daemon is neither installed nor started. Lessons and tests need a recent client: Debian 12 has 20.10.
panal_docker_client() {
    if command -v docker >/dev/null 2>&1; then
        command -v docker
        return
    fi
    if [ "${1:-}" = recent ] && [ -e "$PANAL_MACHINE_TOOLS/whole" ]; then
        printf '%s\n' "$PANAL_MACHINE_TOOLS/usr/bin/docker"
        return
    fi
    cache=${PANAL_CACHE:-/var/cache/panal}/docker-client
    if [ ! -x "$cache/usr/bin/docker" ] && [ "${1:-}" = recent ] && grep -qs '^12\.' /etc/debian_version; then
        panal_say "taking the docker client out of Debian 13's package"
        panal_unpack_newer "$cache" docker-cli || :
    fi
    if [ ! -x "$cache/usr/bin/docker" ]; then
        panal_say "taking the docker client out of Debian's package"
        mkdir -p "$cache"
        # Since Debian 13, the client has a separate package.
        (cd "$cache" && { apt-get download -q docker-cli >/dev/null 2>&1 || apt-get download -q docker.io >/dev/null 2>&1 ||
            { apt-get update -q >/dev/null 2>&1 &&
                { apt-get download -q docker-cli >/dev/null 2>&1 || apt-get download -q docker.io >/dev/null 2>&1; }; }; } &&
            dpkg -x docker*.deb . && rm -f docker*.deb && [ -x usr/bin/docker ]) ||
            panal_fail "no docker client: install one, or let apt-get reach Debian's packages"
    fi
    printf '%s\n' "$cache/usr/bin/docker"
}
