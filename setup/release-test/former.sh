#!/bin/sh
# Makes the package of the former release from its commit, with that commit's own scripts, and prints where it is kept. As root.
#
#   former.sh CACHE DIRECTORY     builds in DIRECTORY, unless CACHE has the package
set -eu

# 0.2.0 has no tag. Later commits still have its number, but already changes of the next release. A tag may stand here too.
FORMER=20645b03740a0e6493b7a439ea02d5b0e84d9d14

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
