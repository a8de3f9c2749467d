#!/bin/sh
# Implements `panal package`: creates a Debian package of the built program with a bundled Java runtime, and the same files as an
# archive for other distributions. Needs root, because the class caches are trained on a running daemon.
#
#   setup/package.sh BUILT JDK DIRECTORY     writes panal_VERSION_ARCHITECTURE.deb and .tar.gz into DIRECTORY
#   setup/package.sh BUILT JDK DIRECTORY [--arch amd64|arm64] [--jdk DIRECTORY] [--release]
#   setup/package.sh BUILT JDK DIRECTORY --unpacked ...     writes only the program, as DIRECTORY/panal; it runs in /usr/lib
#
# --jdk names the JDK from which the runtime is linked, for any architecture. The default is JDK, or Debian 13's JDK when packaging for
# another architecture.
set -eu
umask 022

say() { echo "panal package: $1" >&2; }
fail() { say "$1"; exit 1; }

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
built=$1
jdk=$2
mkdir -p "$3" 2>/dev/null && [ -w "$3" ] || fail "cannot write to $3"
output=$(cd "$3" && pwd)
shift 3
architecture=
source=
release=
unpacked=
while [ $# -gt 0 ]; do
    case $1 in
        --arch) architecture=$2; shift ;;
        --jdk) source=$(readlink -m "$2"); shift ;;
        --release) release=yes ;;
        --unpacked) unpacked=yes ;;
        *) fail "unknown option $1" ;;
    esac
    shift
done
[ "$(id -u)" -eq 0 ] || fail "the class caches learn from a daemon, which only root may run: sudo ./panal package"
. "$tree/setup/host.sh"
panal_needs dpkg-deb:dpkg unshare:util-linux gzip:gzip tar:tar strip:binutils

own=$(dpkg --print-architecture)
if [ -n "$source" ]; then
    grep -qs '^JAVA_VERSION="25' "$source/release" || fail "$source is no JDK 25: name the directory that has bin and release"
    named=$(sed -n 's/x86_64/amd64/; s/aarch64/arm64/; s/^OS_ARCH="\(.*\)"/\1/p' "$source/release")
    [ "${architecture:=$named}" = "$named" ] || fail "the JDK in $source is for $named, not for $architecture"
fi
case ${architecture:=$own} in
    amd64) processor=x86_64 foreign='*aarch_64*.so' ;;
    arm64) processor=aarch64 foreign='*x86_64*.so' ;;
    *) fail "there are packages for amd64 and arm64, not for $architecture" ;;
esac

# newer NAME PACKAGE...: provides a directory with these packages of Debian 13. The cache expires after a day, to pick up fixes.
newer() {
    place=${PANAL_CACHE:-/var/cache/panal}/$1
    shift
    if [ -z "$(find "$place/whole" -mtime -1 2>/dev/null)" ]; then
        say "unpacking Debian 13's $* in $place"
        rm -rf --one-file-system "$place"
        panal_unpack_newer "$place" "$@" && : >"$place/whole" || fail "could not get these packages"
    fi
    echo "$place"
}

if [ "$architecture" = "$own" ]; then
    # shellcheck disable=SC2086 # one word a need
    panal_needs $PANAL_NEEDS
    : "${source:=$jdk}"
else
    panal_needs "$processor-linux-gnu-strip:binutils-$(echo "$processor" | tr _ -)-linux-gnu"
    system=$(newer "emulator-$architecture" qemu-user "libc6:$architecture" "libstdc++6:$architecture" "libgcc-s1:$architecture" "zlib1g:$architecture")
    ln -sfn usr/lib "$system/lib"
    [ ! -d "$system/usr/lib64" ] || ln -sfn usr/lib64 "$system/lib64"
    [ -n "$source" ] || source=$(newer "jdk-$architecture" "openjdk-25-jdk-headless:$architecture" \
        "openjdk-25-jre-headless:$architecture")/usr/lib/jvm/java-25-openjdk-$architecture
fi
[ -x "$source/bin/jlink" ] || fail "the JDK in $source has no jlink: install all of a JDK 25 (on Debian openjdk-25-jdk-headless)"

# Runs a program of the package's architecture, under QEMU if the host's architecture differs.
there() {
    if [ "$architecture" = "$own" ]; then "$@"; else "$system/usr/bin/qemu-$processor" -L "$system" "$@"; fi
}

# Runs jlink. This host's jlink can link a foreign JDK that has jmods; any other JDK must run its own jlink.
jlink() {
    if [ "$architecture" != "$own" ] && [ -d "$source/jmods" ]; then "$jdk/bin/jlink" --module-path "$source/jmods" "$@"
    else there "$source/bin/jlink" "$@"; fi
}

# Except for a release, the version gets the commit's time and id as a suffix, and so increases with each commit.
version=$(sed -n 's|.*<version>\(.*\)</version>.*|\1|p' "$tree/pom.xml" | head -n 1)
moment=$(git -C "$tree" log -1 --format=%ct 2>/dev/null) || moment=$(stat -c %Y "$tree/pom.xml")
# shellcheck disable=SC2031 # host.sh has another variable of this name
if commit=$(git -C "$tree" rev-parse --short HEAD 2>/dev/null) && [ -z "$release" ]; then
    version=$version+$(date -u -d "@$moment" +%Y%m%d.%H%M%S).$commit
fi
name=panal_${version}_$architecture

work=$(mktemp -d /var/tmp/panal-package.XXXXXX)
made=
clean() {
    rm -rf --one-file-system "$work"
    [ -z "$made" ] || rmdir "$made" 2>/dev/null || :
}
trap clean EXIT
trap 'exit 130' INT TERM
root=$work/root
home=$root/usr/lib/panal
mkdir -p "$home" "$root/usr/bin" "$root/usr/lib/systemd/system" "$root/etc/default" "$root/usr/share/doc/panal" \
    "$root/usr/share/bash-completion/completions" "$root/usr/share/man/man1" "$root/DEBIAN"

say "$name"
cp -R "$built/lib" "$built/examples" "$built/panal" "$built/host.sh" "$built/caches.sh" "$home/"
rm -rf "$home"/examples/*/*/target
cp -RL "$built/page" "$home/page"
ln -s panal "$home/docker-machine"
[ -z "$commit" ] || echo "$commit" >"$home/commit"
cp "$tree/setup/package/docker-socket" "$tree/setup/package/docker" "$tree/setup/package/pack" "$home/"

jlink -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --output "$home/runtime" --strip-java-debug-attributes --no-header-files --no-man-pages --compress zip-9 \
    --add-modules "$(cat "$tree/setup/package/modules")" \
    || fail "jlink could not make the Java runtime"
# Strip the internal symbols, which only serve to debug the JVM itself.
"$processor-linux-gnu-strip" --strip-unneeded "$home/runtime/lib/server/libjvm.so"
find "$home/runtime" -name '*.debuginfo' -delete
# Panal trusts the CAs of the server on which it runs. The build host's trust store may include private CAs.
rm -f "$home/runtime/lib/security/cacerts" "$home/runtime/lib/security/jssecacerts"

mkdir "$work/natives"
(cd "$work/natives" && for jar in "$home"/lib/*.jar; do ! grep -q -a 'native/.*\.so' "$jar" || "$jdk/bin/jar" -xf "$jar" META-INF/native; done)
# The jars also contain native libraries for other architectures, which must not add dependencies.
find "$work/natives" -name "$foreign" -delete
libraries=$("$tree/setup/package/libraries" "$home/runtime" "$work/natives")
glibc=${libraries#libc6 (>= }
glibc=${glibc%%)*}

ln -s ../lib/panal/panal "$root/usr/bin/panal"
cp "$tree/setup/package/panal.service" "$tree/setup/package/panal.socket" "$root/usr/lib/systemd/system/"
cp "$tree/setup/package/panal.default" "$root/etc/default/panal"
install -D -m 644 -t "$root/usr/lib/udev/rules.d" "$tree/setup/package/85-panal.rules"
install -D -m 644 -t "$root/usr/lib/systemd/network" "$tree/setup/package/00-panal.network"
install -D -m 644 "$tree/setup/package/needrestart.conf" "$root/etc/needrestart/conf.d/panal.conf"
# Keep an unmodified copy of the settings, for the packages that an installed host builds for other hosts.
mkdir -p "$home/delivered" && cp -R "$root/etc" "$home/delivered/"
cp "$tree/setup/package/copyright" "$root/usr/share/doc/panal/copyright"
cp "$tree/setup/package/prometheus-rules.yml" "$root/usr/share/doc/panal/"
"$tree/setup/manual/build" "$root/usr/share/doc/panal/manual"
# A manual that is opened from disk reads the search index from the script beside this file.
rm "$root/usr/share/doc/panal/manual/search/search_index.json"
gzip -9 -n -c "$tree/CHANGELOG.md" >"$root/usr/share/doc/panal/changelog.gz"
gzip -9 -n -c "$tree/setup/package/panal.1" >"$root/usr/share/man/man1/panal.1.gz"

# Java accepts a cache only if the files' modification times match exactly, and archives store whole seconds.
find "$root" -exec touch -h -d "@$moment" {} +

if [ "$architecture" = "$own" ]; then
    # Create the caches at the installation path, in a private mount namespace.
    [ -d /usr/lib/panal ] || { mkdir /usr/lib/panal && made=/usr/lib/panal; }
    say "making the class caches"
    # shellcheck disable=SC2016 # for the inner shell
    unshare --mount --propagation private -- sh -c 'mount --bind "$1" /usr/lib/panal && /usr/lib/panal/panal caches' sh "$home" \
        && [ -e "$home/cli.aot" ] && [ -e "$home/stack.aot" ] && [ -e "$home/daemon.aot" ] && [ -e "$home/manager.jsa" ] \
        || { tail -n 20 "$home/cache.log" >&2; fail "the class caches could not be made"; }
else
    # An emulator cannot run the daemon that trains the caches; `panal caches` creates the caches on the server.
    started=$(there "$home/runtime/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp "$home/lib/*" io.panal.program.Main --version) \
        || fail "the program for $architecture does not start under emulation"
    say "started under emulation: $started"
fi
rm -f "$home/cache.log"
if [ -n "$unpacked" ]; then
    # The playground's image does without the cache for stacks, which has 47 MB.
    rm -f "$home/stack.aot"
    mv "$home" "$output/panal"
    exit
fi
JAVA_HOME=$jdk "$built/panal" completion bash >"$root/usr/share/bash-completion/completions/panal"
find "$root" -newermt "@$moment" -exec touch -h -d "@$moment" {} +

sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@LIBRARIES@/$libraries/" \
    -e "s/@SIZE@/$(du -sk --exclude=DEBIAN "$root" | cut -f 1)/" "$tree/setup/package/control" >"$root/DEBIAN/control"
(cd "$root" && find etc -type f -printf '/%p\n' | sort) >"$root/DEBIAN/conffiles"
for script in preinst postinst prerm postrm; do install -m 755 "$tree/setup/package/$script" "$root/DEBIAN/$script"; done

dpkg-deb --root-owner-group -Zzstd -z12 --build "$root" "$work/$name.deb" >&2

# No package manager checks an archive's dependencies, so the launcher checks this glibc version.
echo "$glibc" >"$home/glibc"
touch -d "@$moment" "$home/glibc" "$home"
# Omit the system's directories and the settings, because unpacking the archive must change neither.
(cd "$root" && tar --owner=0 --group=0 --numeric-owner --sort=name -cf - usr/bin/* usr/lib/panal usr/lib/systemd/system/* \
    usr/share/doc/panal usr/share/man/man1/* usr/share/bash-completion/completions/*) >"$work/$name.tar"
gzip -6 -n "$work/$name.tar"
mv "$work/$name.tar.gz" "$work/$name.deb" "$output/"
"$tree/setup/client.sh" "$built" "$jdk" "$output" --jdk "$source" --runtime "$home/runtime" --version "$version" >&2

say "it needs $libraries"
if dpkg --compare-versions "$glibc" gt 2.36; then
    say "WARNING: it will not run on Debian 12, whose glibc is 2.36, because the JDK in $source needs $glibc."
    say "  For a package that does, unpack Eclipse Temurin 25 for Linux on $processor, and name it: --jdk DIRECTORY"
fi
echo "$output/$name.deb"
