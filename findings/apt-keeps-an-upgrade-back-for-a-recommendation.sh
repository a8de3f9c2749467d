#!/usr/bin/env bash
# apt 2.6.1 (Debian 12): an upgrade is kept back if its new dependency recommends a package that no source has.
#
# A recommendation is optional, and `install` passes over a missing one. One would guess that `upgrade --with-new-pkgs` does so too. It
# keeps the old version, with status 0. That hits servers with a partial mirror. apt 3.0.4 (Debian 13) does the same.
#
# Seen:
#   upgrade --with-new-pkgs: 0 upgraded
#   upgrade --with-new-pkgs --no-install-recommends: 1 upgraded
#   install --only-upgrade app: 1 upgraded
#
# Needs: apt-get (Debian 12), dpkg. Nothing is installed.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
apt-get -qq -o APT::Sandbox::User=root download apt=2.6.1 libapt-pkg6.0=2.6.1
for package in ./*.deb; do dpkg -x "$package" .; done

mkdir -p lists/partial
entry() { printf '%s\n' "Package: $1" "Version: $2" "$3" 'Architecture: all' "Filename: $1.deb" 'Size: 1' ''; }
entry app 1 'Status: install ok installed' >status
{ entry app 2 'Depends: helper'; entry helper 1 'Recommends: extra'; } >Packages
echo "deb [trusted=yes] file:$folder ./" >sources.list
pinned() {
    LC_ALL=C LD_LIBRARY_PATH=$(echo "$folder"/usr/lib/*-linux-gnu) usr/bin/apt-get -o APT::Install-Recommends=1 -o Dir::Cache="$folder" \
        -o Dir::Etc::SourceList="$folder/sources.list" -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists="$folder/lists" \
        -o Dir::State::Status="$folder/status" "$@"
}
pinned -qq update

seen=
try() {
    count=$(pinned --simulate "$@" | awk '$2 == "upgraded," { print $1 }')
    echo "$*: $count upgraded"
    seen+=$count
}
try upgrade --with-new-pkgs
try upgrade --with-new-pkgs --no-install-recommends
try install --only-upgrade app
[ "$seen" = 011 ] || { echo "this has changed"; exit 1; }
