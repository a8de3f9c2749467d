# Runs Maven for the launcher and for ./test, so that neither compiles what the other has compiled. Sourced after host.sh;
# its functions run in the root of the source tree.

# panal_sources PATH...: a checksum of the names, sizes and times of these sources and of the build's settings. It includes
# the tree's place, because a build contains absolute paths.
panal_sources() {
    { pwd -P; find pom.xml .mvn ./*/pom.xml protocols/*/pom.xml protocols/*/src "$@" -type f -printf '%p %s %T@\n' 2>/dev/null || :; } | sort | cksum
}

# Compiles all modules and their tests if a source has changed, and prints a line for each module.
panal_compile() (
    { mkdir -p target && true >>target/compile.lock; } 2>/dev/null ||
        panal_fail "cannot write to $PWD/target: build as its owner or root, or in a copy of the source tree"
    exec 8>target/compile.lock
    ! command -v flock >/dev/null 2>&1 || flock -n 8 || { panal_say "waiting for another build in this tree ..."; flock 8; }
    # Before Maven runs, so that the next call sees what changes meanwhile.
    sources=$(panal_sources ./*/src)
    [ "$sources" != "$(cat target/compiled 2>/dev/null)" ] || [ ! -s program/target/jars/panal-program.jar ] || [ ! -s tidy/target/class-path ] || exit 0
    panal_say "building; the first time takes a few minutes, and fetches libraries (log: target/build.log)"
    rm -rf target/compiled program/target/jars
    began=$(date +%s)
    {
        MAVEN_OPTS="-Xms512m -XX:+UseTransparentHugePages ${MAVEN_OPTS:-}" mvn -B -T 1C -DskipTests package 2>&1 8>&- </dev/null &&
            echo "$sources" >target/compiled
    } | tee target/build.log | sed -u -n -E 's,^\[INFO\] Building Panal ([a-z]+) .*\[([0-9]+)/([0-9]+)\]$,\2 \3 \1,p' |
        while read -r number count module; do
            printf 'panal: %4d s  module %2d of %d: %s\n' $(($(date +%s) - began)) $((number - 1)) $((count - 1)) "$module" >&2
        done
    [ ! -e target/compiled ] || exit 0
    # Debian's Maven writes colour codes also in batch mode.
    { grep -E -A 2 -m 20 '^\[(ERROR|WARNING)\]' target/build.log || tail -n 20 target/build.log; } | sed 's/\x1b\[[0-9;]*m//g' >&2
    panal_fail "the build failed: see the messages above, or $PWD/target/build.log"
)
