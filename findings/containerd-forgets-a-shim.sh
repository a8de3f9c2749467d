#!/usr/bin/env bash
# containerd 1.6.20 (Debian 12): if a client leaves while its task is being deleted, the task is deleted, but its shim keeps running.
#
# One would guess that a deletion either happens whole or can be repeated. The shim deletes the task although the call was cancelled, and containerd
# returns before it tells the shim to end. Afterwards the task is not listed, and the container can be deleted without a complaint, so no client
# learns of the process that is left. A program that may be killed has to look for such shims itself.
#
# Seen, after the container was deleted:
#   client waits:    0 tasks, 0 containers, 0 shims
#   client leaves:   0 tasks, 0 containers, 1 shims
#
# Needs: root, apt-get (Debian 12), dpkg, pgrep. Runs a containerd of its own in private namespaces; nothing is installed.
set -euo pipefail
containerd=1.6.20~ds1-1+deb12u3 runc=1.1.5+ds1-1+deb12u1 busybox=1:1.35.0-4+deb12u1+b1
[ "$(id -u)" -eq 0 ] || { echo "needs root: it starts containerd"; exit 2; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
apt-get download -qq "containerd=$containerd" "runc=$runc" "busybox-static=$busybox" 2>/dev/null
for package in *.deb; do dpkg -x "$package" .; done
export PATH="$folder/usr/bin:$folder/usr/sbin:$PATH"
mkdir -p image/bin && cp bin/busybox image/bin/true
printf 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n' >containerd.toml
# runc itself, but it tells when a deletion begins, and continues when it is told to.
mkfifo begun continue
cat >paused-runc <<SH
#!/bin/sh
case " \$* " in *" delete "*) [ ! -e $folder/pause ] || { rm $folder/pause; echo >$folder/begun; read -r _ <$folder/continue; } ;; esac
exec runc "\$@"
SH
chmod +x paused-runc

unshare --mount --pid --mount-proc --fork --kill-child bash -e <<'SH' | tee seen
mount -t tmpfs none /run
containerd --config containerd.toml --root "$PWD/root" --state "$PWD/state" --address "$PWD/socket" >log 2>&1 &
export CONTAINERD_ADDRESS=$PWD/socket
within_5s() { for _ in {1..50}; do ! eval "$1" >/dev/null 2>&1 || return 0; sleep 0.1; done; return 1; }
within_5s 'ctr version'
for client in waits leaves; do
    ctr run -d --cgroup '' --runc-binary "$PWD/paused-runc" --rootfs "$PWD/image" "$client" /bin/true </dev/null
    within_5s 'ctr tasks ls | grep STOPPED'
    touch pause
    ctr tasks delete "$client" </dev/null &
    read -r _ <begun
    [ "$client" = waits ] || { kill $!; wait $! || :; sleep 0.5; }
    echo >continue
    within_5s '[ -z "$(ctr tasks ls -q)" ]'
    within_5s "ctr containers delete $client"
    within_5s '! pgrep containerd-shim -r S,R' || :
    printf '%-16s %d tasks, %d containers, %d shims\n' "client $client:" "$(ctr tasks ls -q | wc -l)" "$(ctr containers ls -q | wc -l)" \
        "$(pgrep -c containerd-shim -r S,R || :)"
done
SH
expected="client waits:    0 tasks, 0 containers, 0 shims
client leaves:   0 tasks, 0 containers, 1 shims"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
