#!/bin/sh
# What `panal package` does: a Debian package of the program that was built, with a Java runtime of its own, and the same
# files as an archive for other distributions. As root, since the class caches learn from a daemon that runs.
#
#   setup/package.sh BUILT JDK DIRECTORY     writes panal_VERSION_ARCHITECTURE.deb and .tar.gz into DIRECTORY
set -eu

fail() { echo "panal package: $1" >&2; exit 1; }

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
built=$1
jdk=$2
mkdir -p "$3" 2>/dev/null && [ -w "$3" ] || fail "cannot write to $3"
output=$(cd "$3" && pwd)
[ "$(id -u)" -eq 0 ] || fail "the class caches learn from a daemon, which only root may run: sudo ./panal package"
. "$tree/setup/host.sh"
panal_needs dpkg-deb:dpkg unshare:util-linux gzip:gzip tar:tar zip:zip strip:binutils
[ -x "$jdk/bin/jlink" ] || fail "the JDK in $jdk has no jlink: install all of a JDK 25 (on Debian openjdk-25-jdk-headless)"

# A version grows with each commit; that of a tag is the tag's.
version=$(sed -n 's|.*<version>\(.*\)</version>.*|\1|p' "$tree/pom.xml" | head -n 1)
moment=$(git -C "$tree" log -1 --format=%ct 2>/dev/null) || moment=$(stat -c %Y "$tree/pom.xml")
if commit=$(git -C "$tree" rev-parse --short HEAD 2>/dev/null) && ! git -C "$tree" describe --exact-match --tags >/dev/null 2>&1; then
    version=$version+$(date -u -d "@$moment" +%Y%m%d.%H%M%S).$commit
fi
architecture=$(dpkg --print-architecture)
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

echo "panal package: $name" >&2
cp -R "$built/lib" "$built/examples" "$built/panal" "$built/host.sh" "$home/"
rm -rf "$home"/examples/*/*/target
cp -RL "$built/page" "$home/page"
ln -s panal "$home/docker-machine"
[ ! -e "$built/commit" ] || cp "$built/commit" "$home/"
cp "$tree/setup/package/docker-socket" "$tree/setup/package/docker" "$tree/setup/package/pack" "$home/"
# Natives of other systems and processors, which nobody here can load, and Netty's OpenSSL, for Java's own TLS is used.
case $architecture in
    amd64) foreign='*aarch_64*.so' ;;
    *) foreign='*x86_64*.so' ;;
esac
for jar in "$home"/lib/*.jar; do
    zip -q -d "$jar" '*.dll' '*.jnilib' '*.dylib' '*netty_tcnative*' '*.proto' 'META-INF/maven/*' "$foreign" >/dev/null || [ $? -eq 12 ] || fail "cannot rewrite $jar"
done

# Of Google's common messages gRPC has use for its own errors alone.
zip -q -d "$home/lib/proto-google-common-protos.jar" 'com/google/a*' 'com/google/c*' 'com/google/g*' 'com/google/l*' 'com/google/s*' \
    'com/google/t*' >/dev/null || fail "cannot rewrite Google's common messages"

"$jdk/bin/jlink" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --output "$home/runtime" --strip-java-debug-attributes --no-header-files --no-man-pages --compress zip-9 \
    --add-modules java.base,java.logging,java.management,java.naming,java.net.http,java.xml,jdk.management,jdk.unsupported \
    || fail "jlink could not make the Java runtime"
# Names of its inner functions, for those who debug the virtual machine itself.
strip --strip-unneeded "$home/runtime/lib/server/libjvm.so"
# Panal trusts the authorities of the server that it runs on; the builder's may include private ones.
rm -f "$home/runtime/lib/security/cacerts" "$home/runtime/lib/security/jssecacerts"

ln -s ../lib/panal/panal "$root/usr/bin/panal"
cp "$tree/setup/package/panal.service" "$tree/setup/package/panal.socket" "$root/usr/lib/systemd/system/"
cp "$tree/setup/package/panal.default" "$root/etc/default/panal"
# As it is delivered, for the packages that this host makes for others.
mkdir -p "$home/delivered/etc" && cp -R "$root/etc/default" "$home/delivered/etc/"
cp "$tree/setup/package/copyright" "$root/usr/share/doc/panal/copyright"
cp "$tree"/docs/*.md "$root/usr/share/doc/panal/"
gzip -9 -n -c "$tree/CHANGELOG.md" >"$root/usr/share/doc/panal/changelog.gz"
gzip -9 -n -c "$tree/setup/package/panal.1" >"$root/usr/share/man/man1/panal.1.gz"

# Java takes a cache only for files of the very times that it was made for, and archives keep whole seconds.
find "$root" -exec touch -h -d "@$moment" {} +

# Where it will lie, as nobody else sees it.
[ -d /usr/lib/panal ] || { mkdir /usr/lib/panal && made=/usr/lib/panal; }
echo "panal package: making the class caches" >&2
unshare --mount --propagation private -- sh -c 'mount --bind "$1" /usr/lib/panal && /usr/lib/panal/panal caches' sh "$home" \
    && [ -e "$home/cli.aot" ] && [ -e "$home/machine.jsa" ] && [ -e "$home/daemon.aot" ] && [ -e "$home/manager.jsa" ] \
    || { tail -n 20 "$home/cache.log" >&2; fail "the class caches could not be made"; }
# The cache for machines, TLS and stacks has 22 MB, and saves these commands 0.15 s of processor time.
rm -f "$home/cache.log" "$home/machine.jsa"
"$home/panal" completion bash >"$root/usr/share/bash-completion/completions/panal"
find "$root" -newermt "@$moment" -exec touch -h -d "@$moment" {} +

sed -e "s/@VERSION@/$version/" -e "s/@ARCHITECTURE@/$architecture/" \
    -e "s/@SIZE@/$(du -sk --exclude=DEBIAN "$root" | cut -f 1)/" "$tree/setup/package/control" >"$root/DEBIAN/control"
echo /etc/default/panal >"$root/DEBIAN/conffiles"
for script in postinst prerm postrm; do install -m 755 "$tree/setup/package/$script" "$root/DEBIAN/$script"; done

tar -C "$root" --exclude=./DEBIAN --owner=0 --group=0 --numeric-owner --sort=name -cf - . | gzip -6 -n >"$work/$name.tar.gz"
dpkg-deb --root-owner-group -Zzstd -z12 --build "$root" "$work/$name.deb" >&2
mv "$work/$name.tar.gz" "$work/$name.deb" "$output/"
echo "$output/$name.deb"
