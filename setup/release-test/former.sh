#!/bin/sh
# Makes the package of the former release from its commit, with that commit's own scripts, and prints where it is kept. As root.
#
#   former.sh CACHE DIRECTORY     builds in DIRECTORY, unless CACHE has the package
set -eu

# 0.4.0 has no tag. A tag may stand here too.
FORMER=b1a2da01fa34aa3551118503d4d366c4e18cc3f3

tree=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
. "$tree/setup/host.sh"
package=$1/panal_${FORMER}_amd64.deb

if [ ! -e "$package" ]; then
    git -C "$tree" cat-file -e "$FORMER^{commit}" || panal_fail "this clone lacks $FORMER, the former release: git fetch --unshallow --tags"
    panal_jdk
    panal_needs mvn:maven
    mkdir "$2"
    # Outside a clone, the package gets the plain version.
    git -C "$tree" archive "$FORMER" | tar -x -C "$2"
    "$2/panal" package "$2/made" >&2
    mv "$2"/made/panal_*_amd64.deb "$package.new"
    mv "$package.new" "$package"
fi
echo "$package"
