#!/bin/sh
# Maven's wrapper: runs one fixed Maven on a JDK 25, whichever Java is this host's default.
# The first call fetches it from MVNW_REPOURL, or else with this host's own Maven, which knows the repository and its mirrors.
set -eu
tree=$(dirname "$(readlink -f "$0")")
. "$tree/setup/host.sh"

maven=apache-maven-3.9.11
checksum=4b7195b6a4f5c81af4c0212677a32ee8143643401bc6e1e8412e6b06ea82beac
cache=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/panal

fetch() (
    panal_say "fetching $maven into $cache"
    mkdir -p "$cache"
    download=$(mktemp -d "$cache/download.XXXXXX")
    trap 'rm -rf "$download"' EXIT
    archive=$download/$maven-bin.tar.gz
    if [ -n "${MVNW_REPOURL:-}" ]; then
        curl -fsSL -o "$archive" "$MVNW_REPOURL/org/apache/maven/apache-maven/${maven##*-}/${archive##*/}"
    else
        panal_needs mvn:maven
        mvn -B -q -N -f "$tree" dependency:copy "-Dartifact=org.apache.maven:apache-maven:${maven##*-}:tar.gz:bin" "-DoutputDirectory=$download" >&2
    fi
    echo "$checksum  $archive" | sha256sum --check --status || panal_fail "$maven was not installed, because its SHA-256 is not $checksum"
    tar -xzf "$archive" -C "$download"
    # Another call may have been quicker.
    mv -T "$download/$maven" "$cache/$maven" 2>/dev/null || [ -d "$cache/$maven" ]
)

panal_jdk
[ -d "$cache/$maven" ] || fetch
exec "$cache/$maven/bin/mvn" "$@"
