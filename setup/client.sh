#!/bin/sh
# Implements `panal package --client`: writes the archive of the client alone, with a Java runtime. Needs no root.
#
#   setup/client.sh BUILT JDK DIRECTORY [--jdk JAVA] [--runtime DIRECTORY] [--version VERSION]
#
# --jdk names the Java 25 of the client's computer, for Linux or macOS: a JDK with jmods, or a JRE, which is copied whole.
# --runtime names a runtime that is already linked from that Java.
set -eu
umask 022

fail() { echo "panal package: $1" >&2; exit 1; }

here=$(dirname "$(readlink -f "$0")")
built=$1 jdk=$2 output=$3 source=$2 runtime=
version=$(sed -n 's|.*<version>\(.*\)</version>.*|\1|p' "$here/../pom.xml" | head -n 1)
shift 3
while [ $# -gt 0 ]; do
    case $1 in
        --jdk) source=$2 ;;
        --runtime) runtime=$2 ;;
        --version) version=$2 ;;
        *) fail "--client takes no $1: name the other computer's Java with --jdk DIRECTORY" ;;
    esac
    shift 2
done
mkdir -p "$output" 2>/dev/null && [ -w "$output" ] || fail "cannot write to $output"
[ ! -d "$source/Contents/Home" ] || source=$source/Contents/Home
grep -qs '^JAVA_VERSION="25' "$source/release" || fail "$source is no Java 25: name the directory that has bin and release"

# The platform as `uname -sm` prints it.
platform="$(sed -n 's/^OS_NAME="\(.*\)"/\1/p' "$source/release") $(sed -n 's/^OS_ARCH="\(.*\)"/\1/p' "$source/release")"
case $platform in
    "Linux x86_64") name=linux_amd64 ;;
    "Linux aarch64") name=linux_arm64 ;;
    "Darwin x86_64") name=macos_amd64 ;;
    "Darwin aarch64") name=macos_arm64 platform="Darwin arm64" ;;
    *) fail "there are clients for Linux and macOS on amd64 and arm64, not for $platform" ;;
esac

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
home=$work/panal-client
mkdir -p "$home/lib"
# Copy the jars that the launcher lists in the class path of the commands, and those of the dashboard without native code.
for jar in $(grep '^ *cli_path=' "$built/panal" | grep -o '[a-z0-9-]*\.jar') panal-web.jar; do
    cp "$built/lib/$jar" "$home/lib/"
done
cp "$built"/lib/netty-*.jar "$home/lib/"
rm "$home"/lib/netty-*-linux-*.jar
cp -RL "$built/page" "$home/page"
install -m 755 "$here/package/client" "$home/panal"
cp "$here/package/copyright" "$home/"
echo "$platform" >"$home/platform"

link() {
    "$@" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --output "$home/runtime" --no-header-files --no-man-pages \
        --add-modules "$(cat "$here/package/modules")" || fail "jlink could not make the Java runtime: name a JRE with --jdk"
}
if [ -n "$runtime" ]; then cp -R "$runtime" "$home/runtime"
elif [ ! -e "$source/bin/jlink" ]; then cp -RL "$source" "$home/runtime"
elif [ "$platform" = "$(uname -sm)" ]; then link "$source/bin/jlink"
elif [ -d "$source/jmods" ]; then link "$jdk/bin/jlink" --module-path "$source/jmods"
else fail "the JDK in $source is for another computer, and has no jmods: name its JRE instead"
fi
# The build host's trust store may include private CAs. A context has the CA of its swarm.
rm -f "$home/runtime/lib/security/cacerts" "$home/runtime/lib/security/jssecacerts"
find "$home/runtime" -name '*.debuginfo' -delete

# Only the client's own platform can create the class cache.
if [ "$platform" = "$(uname -sm)" ]; then
    "$home/panal" caches >"$work/log" 2>&1 && [ -s "$home/client.aot" ] || fail "the client's class cache could not be made: $(tail "$work/log")"
fi
file=panal-client_${version}_$name.tar.gz
tar --owner=0 --group=0 --numeric-owner --sort=name -C "$work" -czf "$work/$file" panal-client
mv "$work/$file" "$output/"
echo "$output/$file"
