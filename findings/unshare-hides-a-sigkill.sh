#!/usr/bin/env bash
# util-linux 2.38.1 (Debian 12): if the child of `unshare --fork` gets SIGKILL, unshare reports an error of its own and ends with 1.
#
# One would expect 137, as SIGTERM gives 143. A supervisor therefore cannot tell the OOM killer from an ordinary failure by the status,
# and the last line of the log blames a system call.
#
# Seen:
#   TERM 143 []
#   KILL 1 [unshare: sigprocmask unblock failed: Invalid argument]
#
# Needs: apt-get (Debian 12), dpkg. Creates no namespace; nothing is installed.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
apt-get download -qq util-linux=2.38.1-5+deb12u3 2>/dev/null
dpkg -x ./*.deb .
for signal in TERM KILL; do
    status=0
    output=$(LC_ALL=C exec usr/bin/unshare --fork sh -c "kill -$signal \$\$" 2>&1) || status=$?
    echo "$signal $status [$output]"
done | tee seen
expected="TERM 143 []
KILL 1 [unshare: sigprocmask unblock failed: Invalid argument]"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
