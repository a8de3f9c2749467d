#!/bin/sh
# Implements `panal release`: creates this commit's packages for amd64 and arm64, their bill of materials, a signed apt repository and
# checksums. PANAL_SIGNING_KEY names the key for gpg.
#
#   setup/release.sh --check                              only whether this commit can be released
#   setup/release.sh BUILT JDK DIRECTORY [--jdk JDK]      --jdk is for the architecture that this host does not have
set -eu

fail() { echo "panal release: $1" >&2; exit 1; }

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
git() { command git -C "$tree" "$@"; }

git rev-parse HEAD >/dev/null || fail "a release is made of a commit: run this in a clone of Panal"
changed=$(git status --porcelain)
[ -z "$changed" ] || fail "these files differ from the commit; commit or remove them:
$changed"

version=$(sed -n 's|.*<version>\(.*\)</version>.*|\1|p' "$tree/pom.xml" | head -n 1)
source=api/src/main/java/io/panal/api/codec/Release.java
grep -q -F " = \"$version\";" "$tree/$source" || fail "pom.xml has the version $version, and $source has another"
heading=$(grep -m 1 '^## ' "$tree/CHANGELOG.md")
case $heading in
    "## $version ("2[0-9][0-9][0-9]-[01][0-9]-[0-3][0-9]")") ;;
    *) fail "CHANGELOG.md must begin with \"## $version (YEAR-MONTH-DAY)\", not with \"$heading\"" ;;
esac
# The tag may be made afterwards.
for tag in $(git tag --points-at HEAD --list 'v[0-9]*'); do
    [ "$tag" = "v$version" ] || fail "this commit has the tag $tag, but the version $version"
done
if tagged=$(git rev-parse --quiet --verify "refs/tags/v$version^{commit}") && [ "$tagged" != "$(git rev-parse HEAD)" ]; then
    fail "v$version is another commit: check that out, or give this one a new version"
fi
[ -e "$tree/program/src/test/resources/data-of-$version.tar.xz" ] ||
    fail "the data of $version is not recorded: run setup/record-release.sh, and commit its file"
[ -n "${PANAL_SIGNING_KEY:-}" ] ||
    fail "the apt repository must be signed: name your key for gpg with --key FINGERPRINT, or in PANAL_SIGNING_KEY"
"$tree/setup/repository.sh" "$PANAL_SIGNING_KEY"
. "$tree/setup/host.sh"
panal_needs python3:python3
[ "${1:-}" != --check ] || exit 0

built=$1
jdk=$2
output=$3
shift 3
case $(dpkg --print-architecture) in
    amd64) other=arm64 ;;
    *) other=amd64 ;;
esac
# SHA256SUMS marks a complete release, so remove the file first.
rm -f "$output/SHA256SUMS"
"$tree/setup/package.sh" "$built" "$jdk" "$output" --release --arch "$other" "$@" >/dev/null
"$tree/setup/package.sh" "$built" "$jdk" "$output" --release >/dev/null
cd "$output"
name=panal_$version
JAVA_HOME=$jdk "$tree/setup/bill.py" "$built" "${name}_amd64.tar.gz" "${name}_arm64.tar.gz" >"$name.cdx.json"
"$tree/setup/repository.sh" "$PANAL_SIGNING_KEY" . "${name}_amd64.deb" "${name}_arm64.deb"
sums=$(sha256sum "${name}_amd64.deb" "${name}_amd64.tar.gz" "${name}_arm64.deb" "${name}_arm64.tar.gz" "panal-client_$version"_*.tar.gz "$name.cdx.json")
echo "$sums" | tee SHA256SUMS
echo "panal release: $version is in $PWD" >&2
