# shellcheck shell=sh disable=SC2154 # the launcher sets these variables
# Builds Panal in its source tree. Sourced by the launcher, which sets tree, dist and java_home.
# Each build has its own directory, named by its content; program/target/panal is a link to the newest. So running programs
# keep their build until they restart.
load host.sh
load compile.sh
load caches.sh

# Takes the build lock on file descriptor 9, so that only one build runs at a time.
lock() {
    # A shell exits at once if exec cannot open a file, so check the file first.
    { mkdir -p "$tree/program/target" && true >>"$tree/program/target/build.lock"; } 2>/dev/null \
        || fail "cannot write to $tree/program/target: build as its owner or root, or in a copy of the source tree"
    exec 9>"$tree/program/target/build.lock"
    ! command -v flock >/dev/null 2>&1 || flock 9
}

# build [always]: builds if sources have changed, and adds the class caches that an earlier build could not create.
build() {
    build_program "$@"
    add_daemon_caches
}

# Succeeds if a daemon can run here, which the training of its class caches needs.
can_train_daemon() {
    [ "$(id -u)" -eq 0 ] && command -v containerd >/dev/null 2>&1
}

# Creates the daemon's class caches, once, for a program that was built without root or before containerd was installed.
add_daemon_caches() {
    [ -e "$dist/untrained" ] && can_train_daemon || return 0
    lock
    # Another call may have created them in the meantime.
    if [ -e "$dist/untrained" ]; then
        panal_say "adding the daemon's class caches, which need root and containerd ..."
        daemon_caches 9>&-
        rm "$dist/untrained"
    fi
    exec 9>&-
}

build_program() {
    [ "${1:-}" = always ] || ! is_current || return 0
    command -v mvn >/dev/null 2>&1 || fail "cannot build, because Maven is missing: apt-get install maven"
    lock
    # Another call may have built it in the meantime.
    take "$tree/program/target/panal"
    if [ "${1:-}" = always ] || ! is_current; then
        checksum=$(program_sources)
        (cd "$tree" && JAVA_HOME=$java_home && export JAVA_HOME && panal_compile program 9>&-) || exit 1
        # ./test must not replace the jars while they are copied.
        { ! command -v flock >/dev/null 2>&1 || flock 8; lay_out 8>&-; } 8>"$tree/target/compile.lock"
    fi
    exec 9>&-
}

# Creates a program directory from Maven's jars, and makes it the current program.
lay_out() {
    target=$tree/program/target
    content=$(cat "$tree/panal" "$tree/setup/host.sh" "$tree/setup/caches.sh" "$java_home/release" "$target"/jars/*.jar | sha256sum) || exit 1
    take "$target/panal-$(printf %.12s "$content")"
    if ! is_built; then
        rm -rf "$dist"
        mkdir -p "$dist" && cp -R "$target/jars" "$lib" && cp "$tree/panal" "$tree/setup/host.sh" "$tree/setup/caches.sh" "$dist/" && ln -sfn panal "$dist/docker-machine" \
            && cp -R "$tree/examples" "$dist/" && rm -rf "$dist"/examples/*/*/target \
            && echo "$java_home" >"$dist/jdk" && { git -C "$tree" rev-parse --short HEAD 2>/dev/null || :; } >"$dist/commit" || { rm -rf "$dist"; fail "cannot write to $dist: is the disk full?"; }
        panal_say "making the class caches, with which Panal starts quickly ..."
        can_train_daemon || true >"$dist/untrained"
        make_caches
        copy_page "$dist"
        # The served dashboard runs without root, whatever the builder's umask is.
        chmod -R a+rX "$dist"
    fi
    echo "$checksum" >"$dist/built" || fail "cannot write to $dist: is the disk full?"
    previous=$(readlink "$target/panal") || previous=panal-before
    # Older versions had a directory instead of a link here.
    [ -L "$target/panal" ] || [ ! -d "$target/panal" ] || mv "$target/panal" "$target/panal-before"
    ln -sfn "${dist##*/}" "$target/panal.new" && mv -T "$target/panal.new" "$target/panal" || fail "cannot write to $target"
    [ "$previous" = "${dist##*/}" ] || remove_unused
}

# Removes builds that no process uses. The previous one stays, because a command may just be starting from it.
remove_unused() {
    for old in "$target"/panal-*; do
        case ${old##*/} in
            "${dist##*/}" | "$previous") continue ;;
            panal-before) path=$target/panal/ ;;
            *) path=$old/ ;;
        esac
        # The command lines of running commands and machines contain the path with symlinks resolved.
        # shellcheck disable=SC2062 # these are files, and the pattern comes from the input
        echo "$path" | grep -q -s -a -F -f - /proc/[0-9]*/cmdline || rm -rf "$old"
    done
}

program_sources() {
    # shellcheck disable=SC2046 # paths without spaces
    cd "$tree" && panal_sources panal setup/host.sh setup/caches.sh $(panal_in_modules src/main)
}

is_current() {
    is_built && [ "$(cat "$dist/built")" = "$(program_sources)" ]
}

# Builds the page of playground and dashboard if its sources changed.
build_page() {
    page=$tree/program/target/page
    sources=$tree/clients/web/page
    if has_page_changed; then
        panal_say "the page must be built first, with npm and Node.js"
        panal_use_node
        lock
    fi
    # Another call may have built it in the meantime.
    if has_page_changed; then
        has_page_libraries || panal_say "running npm ci, which fetches the page's libraries into $sources/node_modules ..."
        panal_say "building the page (log: $page.log) ..."
        rm -rf "$page.new"
        (
            cd "$sources" || exit 1
            has_page_libraries || npm ci --no-audit --no-fund || exit 1
            node build.mjs "$page.new"
        ) >"$page.log" 2>&1 9>&- || { tail -n 20 "$page.log" >&2; fail "the page could not be built"; }
        rm -rf "$page" && mv "$page.new" "$page"
    fi
    copy_page "$dist"
    # Daemons may still run an earlier build that has no page.
    for build in "$tree"/program/target/panal-*/; do
        [ -e "$build/page/index.html" ] || copy_page "$build"
    done
    exec 9>&-
}

# copy_page BUILD: copies the page, if it is built, because the served dashboard sees only its program's directory. The files
# change in place: the overlay of a running machine would keep showing a replaced directory.
copy_page() {
    built_page=$tree/program/target/page
    [ ! -L "$1/page" ] || rm "$1/page"
    mkdir -p "$1/page" || fail "cannot write to $1"
    [ -e "$built_page/index.html" ] && ! diff -rq "$built_page" "$1/page" >/dev/null || return 0
    cp -R "$built_page/." "$1/page" && chmod -R a+rX "$1/page" || fail "cannot write to $1: is the disk full?"
    for file in "$1"/page/*; do [ -e "$built_page/${file##*/}" ] || rm -rf "$file"; done
}

has_page_libraries() {
    [ -n "$(find "$sources/node_modules/.package-lock.json" -newer "$sources/package-lock.json" 2>/dev/null)" ]
}

has_page_changed() {
    [ ! -e "$page/index.html" ] || [ -n "$(find "$sources" -name node_modules -prune -o -newer "$page/index.html" -type f -print -quit)" ]
}

# pack package|release|play-image OPTIONS...: builds the program and the page, then runs the matching packaging script.
pack() {
    command=${1#play-} directory='' architecture='' runtime='' script=${1#play-}
    shift
    while [ $# -gt 0 ]; do
        case $command,$1,${2:+more},$directory in
            package,--arch,more,* | image,--arch,more,*) architecture=$2 && shift ;;
            package,--client,*) script=client ;;
            *,--jdk,more,*) runtime=$2 && shift ;;
            release,--key,more,*) PANAL_SIGNING_KEY=$2 && export PANAL_SIGNING_KEY && shift ;;
            image,--output,more,) directory=$2 && shift ;;
            image,*) fail "usage: panal image [--arch amd64|arm64] [--jdk JDK] [--output DIRECTORY]   creates an image of the playground, for docker load" ;;
            "$command",[!-]*,) directory=$1 ;;
            package,*) fail "usage: panal package [--client] [--arch amd64|arm64] [--jdk JDK] [DIRECTORY]   creates a Debian package and an archive that contain a Java runtime, and the client's archive; with --client only the latter" ;;
            *) fail "usage: panal release --key GPG-KEY [--jdk JDK-FOR-THE-OTHER-ARCHITECTURE] [DIRECTORY]   creates the packages for amd64 and arm64, their bill of materials and a signed apt repository" ;;
        esac
        shift
    done
    [ "$command" != release ] || "$tree/setup/release.sh" --check || exit 1
    if [ "$command" = release ]; then build always; else build; fi
    build_page
    [ "$command" != release ] || : "${directory:=$tree/target/release}"
    exec "$tree/setup/$script.sh" "$dist" "$java_home" "${directory:-.}" ${architecture:+--arch "$architecture"} ${runtime:+--jdk "$runtime"}
}
