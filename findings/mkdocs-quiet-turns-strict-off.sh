#!/usr/bin/env bash
# MkDocs 1.6.1 (Debian 13): with `--quiet`, a strict build with a dead link succeeds.
#
# `--strict` makes each warning fail the build. One would guess that `--quiet` only changes what is printed. But the build counts the
# warnings that its log lets through, so a pipeline that asks for both publishes its dead links. Version 1.4.2 (Debian 12) fails in both cases.
#
# Seen:
#   --strict:          status 1
#   --strict --quiet:  status 0
#
# Needs: apt-get (Debian 12), dpkg, Debian's python3. Nothing is installed.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
mkdir -p lists/partial cache/archives/partial
mirror=$(apt-get indextargets --format '$(REPO_URI)' | awk '/debian\/?$/ && !seen++')
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >sources
newer() {
    apt-get -qq -o Dir::Etc::SourceList="$folder/sources" -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists="$folder/lists" \
        -o Dir::Cache="$folder/cache" -o APT::Sandbox::User=root "$@"
}
newer update
newer download 'mkdocs=1.6.1*' mkdocs-get-deps ghp-import python3-{click,colorama,dateutil,jinja2,markdown,markupsafe,mergedeep,packaging} \
    python3-{pathspec,platformdirs,pyyaml-env-tag,six,watchdog,yaml}
for package in ./*.deb; do dpkg -x "$package" .; done

mkdir docs theme
printf 'site_name: Example\nplugins: []\ntheme: {name: null, custom_dir: theme}\n' >mkdocs.yml
echo '{{ page.content }}' >theme/main.html
echo '[A link](absent.md)' >docs/index.md

status() { PYTHONPATH=usr/lib/python3/dist-packages /usr/bin/python3 -S -m mkdocs build "$@" >log 2>&1 && echo 0 || echo $?; }
strict=$(status --strict)
grep -q 'absent.md' log || { cat log; exit 1; }
quiet=$(status --strict --quiet)
echo "--strict:          status $strict"
echo "--strict --quiet:  status $quiet"
[ "$strict $quiet" = '1 0' ] || { echo "this has changed"; exit 1; }
