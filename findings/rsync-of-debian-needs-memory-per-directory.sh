#!/usr/bin/env bash
# rsync 3.2.7-1+deb12u6 (Debian 12): a copy of 2,000 small directories takes more than ten times the memory that upstream's 3.2.7 takes.
#
# One would expect the same version to behave alike, and incremental recursion to save memory. Here it is the other way round.
# With glibc's mmap threshold pinned at its initial value, the difference is gone.
#
# Seen (peak resident memory of the largest process):
#   Debian: 255 MB
#   upstream: 11 MB
#   Debian, --no-inc-recursive: 11 MB
#   Debian, pinned threshold: 12 MB
#
# Needs: apt-get (Debian 12), dpkg, micromamba, python3. Nothing is installed.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
apt-get download -qq rsync=3.2.7-1+deb12u6 libpopt0=1.19+dfsg-1 2>/dev/null
for package in ./*.deb; do dpkg -x "$package" debian; done
micromamba create -qy -p "$folder/upstream" -c conda-forge rsync=3.2.7=h70740c4_0 >/dev/null
LD_LIBRARY_PATH=$folder/debian/usr/lib/x86_64-linux-gnu python3 - <<'EOF'
import os, pathlib, shutil, sys

for number in range(2000):
    os.makedirs(f"source/{number}")
    pathlib.Path(f"source/{number}/file").write_text("x")


def measure(title, *command):
    _, status, usage = os.wait4(os.spawnvp(os.P_NOWAIT, command[0], [*command, "-a", "source/", "copy/"]), 0)
    assert status == 0 and len(os.listdir("copy")) == 2000
    shutil.rmtree("copy")
    print(f"{title}: {usage.ru_maxrss // 1024} MB")
    return usage.ru_maxrss


debian = measure("Debian", "debian/usr/bin/rsync")
others = [measure("upstream", "upstream/bin/rsync"),
          measure("Debian, --no-inc-recursive", "debian/usr/bin/rsync", "--no-inc-recursive"),
          measure("Debian, pinned threshold", "env", "MALLOC_MMAP_THRESHOLD_=131072", "debian/usr/bin/rsync")]
sys.exit(0 if debian > 10 * max(others) else "this has changed")
EOF
