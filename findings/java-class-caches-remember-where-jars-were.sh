#!/usr/bin/env bash
# JDK 25.0: in a copy of a program, a class from a cache made by -XX:AOTCacheOutput names the original's jar as its code source, or none.
#
# Java accepts a cache when jars and cache were copied together, and a program commonly finds its own directory by
# getProtectionDomain().getCodeSource().getLocation(). One would guess that this names the jar on the class path, as it does without a cache. With the
# cache it names the place where the cache was made, and is null once that is gone. The property java.class.path is right in all cases.
#
# Seen, in a copy of the directory "original":
#   without the cache: code source in copy, class path in copy
#   with the cache: code source in original, class path in copy
#   with the cache, original removed: code source in null, class path in copy
#
# Needs: a JDK 25.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
"${bin}java" -version 2>&1 | grep -q '"25' || { echo "needs a JDK 25" >&2; exit 1; }
cat >Where.java <<'JAVA'
import java.nio.file.Path;

class Where {
    public static void main(String[] none) throws Exception {
        var source = Where.class.getProtectionDomain().getCodeSource().getLocation();
        Path directory = source == null ? null : Path.of(source.toURI()).getParent().getFileName();
        Path given = Path.of(System.getProperty("java.class.path"));
        System.out.println("code source in " + directory + ", class path in " + given.getParent().getFileName());
    }
}
JAVA
"${bin}javac" Where.java
mkdir original
"${bin}jar" -c -f original/where.jar Where.class
"${bin}java" -XX:AOTCacheOutput=original/where.aot -cp "$folder/original/where.jar" Where >/dev/null 2>&1
cp -a original copy

look() { echo "$1: $("${bin}java" "${@:2}" -cp "$folder/copy/where.jar" Where)" | tee -a seen; }
look "without the cache"
look "with the cache" -XX:AOTMode=on -XX:AOTCache=copy/where.aot
rm -r original
look "with the cache, original removed" -XX:AOTMode=on -XX:AOTCache=copy/where.aot

expected="without the cache: code source in copy, class path in copy
with the cache: code source in original, class path in copy
with the cache, original removed: code source in null, class path in copy"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
