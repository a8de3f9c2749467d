"""What git says about the newest work in the tree. Outside a repository, nothing has changed."""
import pathlib
import random
import re
import subprocess

TREE = pathlib.Path(__file__).resolve().parent.parent
# The period in which commits count as new. A fresh clone has no record of which commits were pushed together.
RECENT_SECONDS = 4 * 3600


def git(*words):
    """Returns git's stdout, or "" on failure. Sets safe.directory, because under sudo the tree belongs to another user."""
    try:
        done = subprocess.run(["git", "-c", f"safe.directory={TREE}", "-c", "core.quotePath=false", "--no-optional-locks", *words],
                              cwd=TREE, capture_output=True, text=True, errors="replace")
    except FileNotFoundError:
        return ""
    return "" if done.returncode else done.stdout


def newest_files():
    """Returns lists of changed paths, newest first: the uncommitted paths, then the paths of each new commit.

    A commit is new if the origin's main branch lacks it. Without such commits, it is new if it is at most four hours older than the last.
    """
    uncommitted = git("diff", "--name-only", "--no-renames", "HEAD") + git("ls-files", "--others", "--exclude-standard")
    # The oldest commit of a shallow clone seems to add every file.
    log = ["log", "--min-parents=1", "--name-only", "--no-renames", "--first-parent", "-m", "--format=%x00"]
    last = int(git("log", "-1", "--format=%ct") or RECENT_SECONDS)
    commits = git(*log, "origin/HEAD..") or git(*log, f"--max-age={last - RECENT_SECONDS}")
    return [list(filter(None, files.splitlines())) for files in (uncommitted + commits).split("\0")]


def place(path):
    """Shortens a path as ARCHITECTURE.md names packages: daemon/core/src/main/java/io/panal/core/route/Route.java is in core/route."""
    return re.sub(r"^(base|daemon|clients|tools)/|/src/main/\w+/io/panal/\w+", "", path)


def shuffled(items):
    """Returns the items in a random order, seeded by the last commit's id."""
    return random.Random(git("rev-parse", "HEAD")).sample(items, len(items))


def rotated(names):
    """Rotates the names by the number of commits, so that each name gets to be first. A shallow clone uses the last commit's id."""
    is_shallow = git("rev-parse", "--is-shallow-repository").strip() == "true"
    turn = int(git("rev-parse", "HEAD"), 16) if is_shallow else int(git("rev-list", "--count", "HEAD") or 0)
    first = turn % max(len(names), 1)
    return names[first:] + names[:first]
