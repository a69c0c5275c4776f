#!/usr/bin/env python3
"""Times `protoward check` of real pull requests, beside `buf breaking` and the time that git needs to read the same data.

    cargo build --profile dist
    npm install --prefix benches/out @bufbuild/buf
    git clone --bare https://github.com/OWNER/NAME CLONES/OWNER+NAME    # for each repository in PULL_REQUESTS
    python3 benches/pull_requests.py target/dist/protoward CLONES [--only TEXT]... [--runs N] [--write]

Each commit is checked out in a temporary clone, as a branch whose parent is `main`. CLONES is only read.
Prints one row for each: the medians of wall time, and their ratios. `--write` updates docs/speed.md.
Needs Python 3.9 or later and GNU time, but no network. If buf or a repository is missing, the row says so.
"""

import argparse
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple, Optional

import measure
from compare import part

HEAD = ["pull request", "protoward check", "buf breaking", "ratio to buf", "git alone", "ratio to git"]
PROTOWARD_EXITS = (0, 1, 3)  # compatible, breaking, undecided
BUF_EXITS = (0, 100)
SCHEMAS = "*.proto"


class PullRequest(NamedTuple):
    """A commit on GitHub that changes a buf module."""

    repository: str
    commit: str

    def __str__(self) -> str:
        return f"{self.repository} {self.commit[:7]}"


PULL_REQUESTS = [
    PullRequest("cadence-workflow/cadence-idl", "54e283c719b7d2a63e1091282fee3d74f375b4e9"),
    PullRequest("meshtastic/protobufs", "0832a2581d6d0e56cad93edb589ce085c17e24df"),
    PullRequest("syncthing/syncthing", "95187bcc644ef6d0bb467729b31a83f7882956a2"),
    PullRequest("syncthing/syncthing", "b39c56f82d111797fa42b0bf39651a7f862a9975"),
    PullRequest("wundergraph/cosmo", "38a4b5fc8f1690affef68fd852f8825738ec1203"),
    PullRequest("wundergraph/cosmo", "38e1102f4a2ae76eb6a37a96cc9ad84b809c472d"),
    PullRequest("cosmos/cosmos-sdk", "a9f2a4ea703904479f1457b164427605b35b67e9"),
    PullRequest("percona/pmm", "22e4425987cf3c5d8064bd020f6dd48278702ffd"),
]


def git(*words: str) -> list[str]:
    """Runs git in the working directory, and returns the lines of its output."""
    done = subprocess.run(["git", *words], capture_output=True, text=True, env=measure.environment(), check=False)
    if done.returncode:
        sys.exit(f"git {words[0]} failed:\n{done.stderr}")
    return done.stdout.splitlines()


def find_clone(clones: pathlib.Path, request: PullRequest) -> Optional[pathlib.Path]:
    """The clone is the directory OWNER+NAME, or a directory `repo` in it."""
    folder = clones / request.repository.replace("/", "+")
    return next((path for path in (folder / "repo", folder) if (path / "HEAD").is_file() or (path / ".git").exists()), None)


def check_out(clone: pathlib.Path, commit: str) -> None:
    """Makes the empty working directory a checkout of the pull request, with the tags that existed at its time."""
    git("clone", "--quiet", "--shared", "--no-checkout", str(clone), ".")
    git("checkout", "--quiet", "-B", "pull-request", commit)

    # Later releases and branches would be searched for reused numbers, which the author's check could not do.
    [date] = git("log", "-1", "--format=%ct")
    tags = map(str.split, git("for-each-ref", "--no-contains=HEAD", "--format=%(refname) %(creatordate:unix)", "refs/tags"))
    kept = {name for name, created in tags if int(created) <= int(date)} | {"refs/heads/pull-request"}
    deletions = "".join(f"delete {name}\n" for name in git("for-each-ref", "--format=%(refname)") if name not in kept)
    subprocess.run(["git", "update-ref", "--no-deref", "--stdin"], input=deletions, text=True, check=True)

    git("update-ref", "refs/heads/main", "HEAD^")
    git("update-ref", "refs/remotes/origin/main", "HEAD^")
    git("remote", "set-head", "origin", "main")

    # Git reads a file again in every command for as long as the file is as new as the index.
    time.sleep(1)
    git("update-index", "--refresh", "--force-write-index")


def why_without_buf(buf: Optional[str]) -> Optional[str]:
    """The reason why buf cannot check the working directory, if there is one."""
    if not buf:
        return "not installed"
    if git("ls-files", "buf.lock", "*/buf.lock"):
        return "needs the network"
    # Sources that do not compile have the same exit code as a breaking change.
    measure.run([buf, "build", "-o", os.devnull])
    return None


def git_seconds() -> float:
    """Times what any checker must read: the changed files, the imports, and the earlier versions of the changed schemas."""
    changed = git("diff", "--name-only", "--no-renames", "main", "--", SCHEMAS)
    commands = [
        ["status", "--porcelain"],
        ["grep", "-l", "import", "--", SCHEMAS],
        ["log", "--first-parent", "-p", "main", "--", *changed],
    ]
    return sum(measure.run(["git", *words]).seconds for words in commands)


def cells(options: argparse.Namespace) -> list[str]:
    """Runs the programs alternately in the working directory. Returns the figures of a row."""
    obstacle = why_without_buf(options.buf)
    ours, bufs, gits = [], [], []
    for _ in range(options.runs + 1):
        ours.append(measure.run([options.protoward, "check"], PROTOWARD_EXITS).seconds)
        gits.append(git_seconds())
        if not obstacle:
            bufs.append(measure.run([options.buf, "breaking", "--against", ".git#branch=main"], BUF_EXITS).seconds)

    def median(seconds: list[float]) -> float:
        return statistics.median(seconds[1:])  # without the warm-up

    def beside(seconds: list[float]) -> list[str]:
        return [milliseconds(median(seconds)), part(median(ours) / median(seconds))]

    return [milliseconds(median(ours)), *([obstacle, ""] if obstacle else beside(bufs)), *beside(gits)]


def milliseconds(seconds: float) -> str:
    return f"{seconds * 1000:,.0f} ms"


def row(request: PullRequest, options: argparse.Namespace) -> list[str]:
    clone = find_clone(options.clones, request)
    if not clone:
        return [str(request), "left out: not cloned", "", "", "", ""]
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        check_out(clone, request.commit)
        figures = cells(options)
        os.chdir(measure.HERE)
    return [str(request), *figures]


def about(others: measure.Others, options: argparse.Namespace) -> str:
    """The text before the table."""
    runs = "One run of each program" if options.runs == 1 else f"Medians of {options.runs} runs"
    programs = {"protoward": options.protoward, "buf": options.buf, "git": "git"}
    versions = [f"{name} {measure.version(program)}" for name, program in programs.items() if program]
    return f"{measure.circumstances(others, runs)} {'; '.join(versions)}."


def absolute(path: str) -> pathlib.Path:
    """The programs run in another directory, where a relative path would mean something else."""
    return pathlib.Path(path).resolve()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("protoward", type=absolute, help="the program to measure")
    parser.add_argument("clones", type=absolute, help="a directory with a clone OWNER+NAME of each repository")
    parser.add_argument("--buf", type=absolute, default=measure.native_buf(), help="use this buf")
    parser.add_argument("--runs", type=int, default=7, help="number of measured runs (default: 7)")
    parser.add_argument("--only", metavar="TEXT", action="append", help="only the rows with this in their name; repeatable")
    parser.add_argument("--write", action="store_true", help="put the table into docs/speed.md")
    options = parser.parse_args()
    if options.write and options.only:
        parser.error("docs/speed.md has all pull requests")
    measure.need_tools(options.protoward)

    others = measure.Others()
    rows = []
    for request in PULL_REQUESTS:
        if not options.only or any(text in str(request) for text in options.only):
            rows.append(row(request, options))
            print("  ".join(rows[-1]), flush=True)
    text = f"{about(others, options)}\n\n{measure.table(HEAD, rows)}"
    measure.keep("pull requests", text) if options.write else print(f"\n{text}")


if __name__ == "__main__":
    main()
