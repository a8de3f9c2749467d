#!/bin/sh
# Writes the archive of the client alone, which needs a Java runtime, but neither Linux nor root.
#
#   setup/client.sh BUILT FILE.tar.gz
set -eu
umask 022
here=$(dirname "$(readlink -f "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/panal-client/lib"
# Copy the jars that the launcher lists in the class path of the commands.
for jar in $(grep '^ *cli_path=' "$1/panal" | grep -o '[a-z0-9-]*\.jar'); do
    cp "$1/lib/$jar" "$work/panal-client/lib/"
done
install -m 755 "$here/package/client" "$work/panal-client/panal"
cp "$here/package/copyright" "$work/panal-client/"
tar --owner=0 --group=0 --numeric-owner --sort=name -C "$work" -czf "$2" panal-client
