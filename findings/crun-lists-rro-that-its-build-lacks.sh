#!/usr/bin/env bash
# crun 1.27 (conda-forge, build h528521a_0): `crun features` lists the mount option `rro`, and a container with it does not start.
#
# Guess: a runtime that lists an option can do it, on a kernel that has it (5.12 or later).
# Seen: "mount_setattr `/data`: Function not implemented", while runc runs the same bundle on the same kernel.
#
# Needs root, micromamba, runc, a static busybox and python3.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create -qy -p "$work/crun" -c conda-forge crun=1.27=h528521a_0 >/dev/null
mkdir rootfs data && cp "$(command -v busybox)" rootfs/
runc spec
python3 - <<'END'
import json, os
spec = json.load(open("config.json"))
spec["process"] |= {"terminal": False, "args": ["/busybox", "echo", "ran"]}
spec["mounts"].append({"destination": "/data", "type": "bind", "source": os.path.abspath("data"), "options": ["rbind", "rro"]})
json.dump(spec, open("config.json", "w"))
END
# crun refuses a host with both versions of control groups.
run() { unshare --mount sh -c 'umount /sys/fs/cgroup/unified 2>/dev/null; exec "$0" --root "$PWD/state" run "finding-$$"' "$1" 2>&1 </dev/null || :; }

crun/bin/crun features | grep '"rro"'
run runc | grep -x ran
run crun/bin/crun | grep 'mount_setattr `/data`: Function not implemented'
