"""A user's computer, which runs the commands of a manual page. The conventions of the pages are those of the tests' class Guide."""
import re
import shlex
import shutil

from servers import WORK, run

UID = 54321
# Its arguments are the home directory and the user's script. Background processes end with the script.
ENTRY = f"""
cd "$0"
chown -R {UID}:{UID} .
mount -t tmpfs -o mode=755 tmpfs /home
mkdir /home/user
mount --no-canonicalize --bind . /home/user
mount --bind .passwd /etc/passwd
mount --bind .resolv.conf /etc/resolv.conf
setpriv --reuid {UID} --regid {UID} --clear-groups env -i -C /home/user HOME=/home/user PATH=/usr/bin:/bin bash -ec "$1"
"""
PRELUDE = """
exec 2>&1
export CURL_CA_BUNDLE=~/root.pem
mkdir -p shop && cd shop
fails() { if eval "$1"; then echo "has not failed: $1"; exit 1; fi; }
shows() {
    end=$((SECONDS + 300))
    until output=$(eval "$2" 2>&1); [[ $output = *"$1"* ]]; do
        [ $SECONDS -lt $end ] || { echo "$2 does not show $1: $output"; exit 1; }
        sleep 2
    done
    echo "$output"
}
"""


def translate(page: str) -> str:
    """Returns a script that writes the page's files, runs its `sh` blocks, and checks what the page expects of them."""
    script = []
    for comments, fence, body in re.findall(r"((?:<!-- test: [^\n]*\n+)*)```([^\n]*)\n(.*?)```", page, re.S):
        if " title=" in fence:
            script.append(f"cat >{fence.partition(' title=')[2]} <<'END_OF_FILE'\n{body}END_OF_FILE")
        elif fence == "sh":
            texts = dict(re.findall(r"line (\d+) shows (.*) -->", comments))
            for number, line in enumerate(body.splitlines(), 1):
                command, _, comment = line.partition(" # ")
                script.append(f'echo "$(date +%T) $" {shlex.quote(command)}')
                if str(number) in texts:
                    script.append(shlex.join(["shows", texts[str(number)], command]))
                else:
                    script.append(shlex.join(["fails", command]) if comment.startswith("fails:") else command)
    return "\n".join(script)


class Laptop:
    """The files of this host, seen by a user without root who has Panal's packages in ~/Downloads."""

    def __init__(self, name: str) -> None:
        self.name, self.home = name, WORK / name

    def create(self, resolver: str, root_certificate: str) -> None:
        shutil.copytree(WORK / "downloads", self.home / "Downloads")
        (self.home / ".passwd").write_text(f"{self.name}:x:{UID}:{UID}::/home/user:/bin/bash\n")
        (self.home / ".resolv.conf").write_text(f"nameserver {resolver}\n")
        (self.home / "root.pem").write_text(root_certificate)

    def sh(self, script: str) -> str:
        """Runs the script in the project's directory, ~/shop. Its output also goes to ~/log at once."""
        logged = f"set -o pipefail; bash -ec {shlex.quote(PRELUDE + script)} | tee -a log"
        return run("unshare", "--mount-proc", "--pid", "--kill-child", "sh", "-ec", ENTRY, self.home, logged,
                   description=f"the laptop of {self.name}", timeout=3600)
