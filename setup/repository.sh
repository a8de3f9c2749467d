#!/bin/sh
# Makes a signed apt repository of a directory with packages. It is flat, so any web server can serve it, also as the files of a release.
#
#   setup/repository.sh KEY DIRECTORY PACKAGE...     writes Packages, InRelease and the public key panal.gpg beside these files of DIRECTORY
#   setup/repository.sh KEY                          only checks that gpg can sign with KEY
set -eu
umask 022

. "$(dirname "$(readlink -f "$0")")/host.sh"
panal_needs gpg:gpg gpg-agent:gpg-agent gpgv:gpgv apt-ftparchive:apt-utils

key=$1
sign() { gpg --local-user "$key" --digest-algo SHA512 --clearsign; }

echo trial | sign >/dev/null ||
    panal_fail "gpg cannot sign with the key $key: name one of \`gpg --list-secret-keys\`; under sudo, set GNUPGHOME to the directory that has it"
[ $# -gt 1 ] || exit 0

cd "$2"
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Other packages in the directory are not signed.
for package in "$@"; do
    [ -f "$package" ] || panal_fail "$PWD has no file $package"
    apt-ftparchive packages "$package"
done >"$work/Packages"
release=$(apt-ftparchive -o APT::FTPArchive::Release::Origin=Panal -o APT::FTPArchive::Release::Label=Panal release "$work")
printf '%s\n' "$release" | sign >"$work/InRelease"
gpg --export --export-options export-minimal -- "$key" >"$work/panal.gpg"
gpgv --quiet --keyring "$work/panal.gpg" "$work/InRelease" 2>/dev/null || panal_fail "the public key of $key does not verify its signature: name the key by its fingerprint"
mv "$work/Packages" "$work/panal.gpg" "$work/InRelease" .
