# shellcheck shell=sh
# Runs Maven for the launcher and for ./test, so that neither compiles what the other has compiled. Sourced after host.sh;
# its functions run in the root of the source tree.

# The folders of the modules, as patterns.
PANAL_MODULES='api program base/* daemon/* clients/* tools/*'

# panal_in_modules PATH: prints this path in each module.
panal_in_modules() {
    for module in $PANAL_MODULES; do [ ! -e "$module/$1" ] || echo "./$module/$1"; done
}

# panal_sources PATH...: prints a checksum of the names, sizes and modification times of these sources and of the build's settings. The
# checksum includes the tree's path, because a build contains absolute paths.
panal_sources() {
    { pwd -P; find pom.xml .mvn ./*/pom.xml ./*/*/pom.xml base/protocols/*/pom.xml tools/tidy/*/pom.xml base/protocols/*/src "$@" -type f -printf '%p %s %T@\n' 2>/dev/null || :; } | sort | cksum
}

# panal_compile program|tests: compiles the program, or also its tests, if a source has changed. Both give the same jars.
panal_compile() (
    export JAVA_HOME
    { mkdir -p target && true >>target/compile.lock; } 2>/dev/null ||
        panal_fail "cannot write to $PWD/target: build as its owner or root, or in a copy of the source tree"
    exec 8>target/compile.lock
    ! command -v flock >/dev/null 2>&1 || flock -n 8 || { panal_say "waiting for another build in this tree ..."; flock 8; }
    # Compute the checksums before Maven runs, so that the next call detects edits made during the build.
    # shellcheck disable=SC2046 # paths without spaces
    main=$(panal_sources $(panal_in_modules src/main)) all=$(panal_sources $(panal_in_modules src))
    if [ "$main" = "$(cat target/compiled-program 2>/dev/null)" ] && [ -s program/target/jars/panal-program.jar ]; then
        [ "$1" = tests ] || exit 0
        [ "$all" != "$(cat target/compiled 2>/dev/null)" ] || [ ! -s tools/tidy/target/class-path ] || exit 0
    fi
    panal_use_maven
    rm -rf target/compiled target/compiled-program program/target/jars
    if [ "$1" = tests ]; then
        panal_say "building the program and its tests; the first time fetches libraries (log: target/build.log)"
        panal_drop_stale_tests
        panal_maven -DskipTests
        echo "$all" >target/compiled
    else
        panal_say "building; the first time takes about a minute, and fetches libraries (log: target/build.log)"
        panal_maven -Dmaven.test.skip -pl program
    fi
    echo "$main" >target/compiled-program
)

# panal_compile_and_install program|tests COMMAND:PACKAGE...: compiles and installs in parallel, because apt leaves the CPUs mostly
# idle. Unlike a background job, both sides of a pipe get Ctrl-C. The pipe loses apt's status, so the packages are checked again.
panal_compile_and_install() {
    wanted=$1
    shift
    panal_needs "$@" | panal_compile "$wanted" && panal_needs "$@"
}

# Removes stale test classes. Maven recompiles unchanged tests only if the same run has compiled main code, and so would miss the
# launcher's builds.
panal_drop_stale_tests() {
    for compiled in $(panal_in_modules target/test-classes); do
        classes=${compiled%/*}/classes
        [ "$compiled" != ./tools/tidy/target/test-classes ] || classes=program/target/classes
        sample=$(find "$compiled" -name '*.class' -print -quit 2>/dev/null) || continue
        [ -z "$sample" ] || [ -z "$(find "$classes" -name '*.class' -newer "$sample" -print -quit 2>/dev/null)" ] || rm -rf "$compiled"
    done
}

# panal_maven OPTION...: packages the modules, and prints a line for each.
panal_maven() {
    began=$(date +%s)
    : >target/build.failed
    {
        MAVEN_OPTS="-Xms512m -XX:+UseTransparentHugePages ${MAVEN_OPTS:-}" mvn -B -T 1C "$@" package 2>&1 8>&- </dev/null && rm target/build.failed || :
    } | tee target/build.log | sed -u -n -E 's,^\[INFO\] Building Panal ([a-z]+) .*\[([0-9]+)/([0-9]+)\]$,\2 \3 \1,p' |
        while read -r number count module; do
            printf 'panal: %4d s  module %2d of %d: %s\n' $(($(date +%s) - began)) $((number - 1)) $((count - 1)) "$module" >&2
        done
    [ -e target/build.failed ] || return 0
    # Debian's Maven writes colour codes also in batch mode.
    { grep -E -A 2 -m 20 '^\[(ERROR|WARNING)\]' target/build.log || tail -n 20 target/build.log; } | sed 's/\x1b\[[0-9;]*m//g' >&2
    panal_fail "the build failed: see the messages above, or $PWD/target/build.log"
}
