#!/bin/sh
# Implements `panal image`: builds an OCI image of the playground, as an archive for `docker load`. Needs root, but no registry or
# daemon. The first layer is Debian 13; the second has the program, and the images that the lab and the lessons pull.
#
#   setup/image.sh BUILT JDK DIRECTORY [--arch amd64|arm64] [--jdk DIRECTORY]     writes panal-play_ARCHITECTURE.tar into DIRECTORY
set -eu
umask 022

say() { echo "panal image: $1" >&2; }
fail() { say "$1"; exit 1; }

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
built=$1
jdk=$2
mkdir -p "$3" 2>/dev/null && [ -w "$3" ] || fail "cannot write to $3"
output=$(cd "$3" && pwd)
shift 3
command -v apt-get >/dev/null 2>&1 || fail "the image consists of Debian's packages: create it on a Debian"
. "$tree/setup/host.sh"

# The packages that machines need besides PANAL_NEEDS, and the tools that students expect.
packages='bash-completion ca-certificates curl debianutils diffutils docker-buildx docker-cli docker-compose e2fsprogs git gzip
iputils-ping jq less mawk nano ncurses-base ncurses-bin netbase openssl tar vim-tiny wget'
for need in $PANAL_NEEDS; do packages="$packages ${need##*:}"; done

work=$(mktemp -d /var/tmp/panal-image.XXXXXX)
trap 'rm -rf --one-file-system "$work"' EXIT
trap 'exit 130' INT TERM
root=$work/root
layout=$work/layout
mkdir -p "$root/usr/lib" "$root/usr/bin" "$root/var/cache/panal/images" "$root/var/lib/panal-play" "$layout/blobs/sha256"

"$tree/setup/package.sh" "$built" "$jdk" "$root/usr/lib" --unpacked "$@"
case $(readelf -h "$root/usr/lib/panal/runtime/bin/java") in
    *AArch64*) architecture=arm64 ;;
    *) architecture=amd64 ;;
esac

# The cache of packages and of their build products expires after a week, to pick up fixes.
cache=${PANAL_CACHE:-/var/cache/panal}/play-image-$architecture
mkdir -p "$cache"
exec 9>"$cache.lock"
flock 9
export APT_CONFIG="$cache/apt.conf"
if [ -z "$(find "$cache/listed" -mtime -7 2>/dev/null)" ]; then
    say "fetching the list of Debian 13's packages for $architecture into $cache"
    rm -rf --one-file-system "$cache"
    mkdir -p "$cache/lists/partial" "$cache/none"
    panal_newer_source >"$cache/sources.list"
    cat >"$APT_CONFIG" <<SETTINGS
APT { Architecture "$architecture"; Architectures { "$architecture"; }; Sandbox::User "root"; };
Dir { Cache "$cache"; State::lists "$cache/lists"; };
Dir::Etc { sourcelist "$cache/sources.list"; sourceparts "$cache/none"; preferences "/dev/null"; preferencesparts "$cache/none"; };
SETTINGS
    apt-get -qq -o APT::Update::Error-Mode=any update || fail "apt-get could not fetch the list"
    : >"$cache/listed"
fi
# PATH includes the emulator that package.sh has unpacked for another architecture, which runs busybox to list its commands.
# shellcheck disable=SC2086 # one word a package
PATH=$PATH:/usr/sbin:/sbin:${PANAL_CACHE:-/var/cache/panal}/emulator-$architecture/usr/bin \
    "$jdk/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED -cp "$built/lib/*" \
    io.panal.program.PlayImageParts "$work/parts" "$cache/images" $packages

{
    read -r system
    while read -r image; do cp -R "$image" "$root/var/cache/panal/images/"; done
} <"$work/parts"
chmod -R go+rX "$root/var/cache/panal"
chmod 700 "$root/var/lib/panal-play"
install -m 755 "$tree/setup/image/start" "$root/usr/bin/panal-play"
install -m 755 "$tree/setup/image/panal" "$root/usr/bin/panal"
install -D -m 644 "$tree/setup/package/copyright" "$root/usr/share/doc/panal/copyright"

# blob FILE TYPE: moves a file into the layout, and sets its `digest` and `descriptor`, without the braces.
blob() {
    digest=$(sha256sum <"$1" | cut -d ' ' -f 1)
    descriptor="\"mediaType\":\"application/vnd.oci.image.$2\",\"digest\":\"sha256:$digest\",\"size\":$(stat -c %s "$1")"
    mv "$1" "$layout/blobs/sha256/$digest"
}

say "packing the image"
# The largest blob of an image is its only layer; the others are its manifest and its configuration.
# shellcheck disable=SC2012 # the names are digests
cp "$system/blobs/sha256/$(ls -S "$system/blobs/sha256" | head -n 1)" "$work/first"
first_content=$(find "$system/blobs" -type f -size -1000k -exec sed -n 's/.*"diff_ids":\["\([^"]*\)".*/\1/p' {} +)
blob "$work/first" layer.v1.tar+gzip
first=$digest first_descriptor=$descriptor
# Not compressed: jars, the runtime and the images already are. The times stay, since the class caches depend on them.
tar -C "$root" --owner=0 --group=0 --numeric-owner --sort=name -cf "$work/second" usr var
blob "$work/second" layer.v1.tar
second=$digest second_descriptor=$descriptor

version=$(sed -n 's|.*<version>\(.*\)</version>.*|\1|p' "$tree/pom.xml" | head -n 1)
created=$(date -u -r "$root/usr/lib/panal/panal" +%Y-%m-%dT%H:%M:%SZ)
cat >"$work/config" <<JSON
{"created":"$created","architecture":"$architecture","os":"linux",
"config":{"Entrypoint":["/usr/bin/panal-play"],"WorkingDir":"/root","Volumes":{"/var/lib/panal-play":{}},"ExposedPorts":{"8880/tcp":{}},
"Env":["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin","LANG=C.UTF-8"],
"Labels":{"org.opencontainers.image.title":"panal-play","org.opencontainers.image.version":"$version",
"org.opencontainers.image.revision":"$(cat "$root/usr/lib/panal/commit" 2>/dev/null || :)",
"org.opencontainers.image.description":"Panal's playground: machines to learn Swarm, in the browser"}},
"rootfs":{"type":"layers","diff_ids":["$first_content","sha256:$second"]},
"history":[{"created":"$created","created_by":"panal image: packages of Debian 13"},{"created":"$created","created_by":"panal image: Panal $version"}]}
JSON
blob "$work/config" config.v1+json
config=$digest
cat >"$work/manifest" <<JSON
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{$descriptor},"layers":[{$first_descriptor},{$second_descriptor}]}
JSON
blob "$work/manifest" manifest.v1+json
cat >"$layout/index.json" <<JSON
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[{$descriptor,
"annotations":{"io.containerd.image.name":"docker.io/library/panal-play:latest","org.opencontainers.image.ref.name":"latest"}}]}
JSON
echo '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
# Docker reads this instead of the index, unless containerd stores its images.
cat >"$layout/manifest.json" <<JSON
[{"Config":"blobs/sha256/$config","RepoTags":["panal-play:latest"],"Layers":["blobs/sha256/$first","blobs/sha256/$second"]}]
JSON
chmod -R go+rX "$layout"
file=$output/panal-play_$architecture.tar
tar -C "$layout" --owner=0 --group=0 --numeric-owner --sort=name -cf "$work/image.tar" oci-layout index.json manifest.json blobs
mv "$work/image.tar" "$file"

say "on a computer with Docker and an $architecture processor, run:"
echo "    docker load -i ${file##*/}" >&2
echo "    $("$tree/setup/image/start" --line)" >&2
echo "$file"
