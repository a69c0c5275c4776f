#!/usr/bin/env python3
"""Compares the speed and memory of `protoward check` with those of `buf breaking`, `protoc`, `git grep` and `diff`.

    cargo build --profile dist
    npm install --prefix benches/out @bufbuild/buf google-proto-files
    python3 benches/compare.py [--case NAME]... [--runs N] [--tree DIR] [--write]
    python3 benches/compare.py --previous 'OLD/protoward --every-message'

Prints one row for each case and program: the medians of wall time and peak memory, and their ratios.
`--write` updates docs/speed.md. Needs Python 3.9 or later and GNU time. If a program or its sources are missing, the row says so.
"""

import argparse
import pathlib
import shlex
import statistics
import sys
from functools import partial
from typing import Callable, NamedTuple

import inputs
import measure

HEAD = ["work", "protoward", "other program", "time ratio", "memory ratio"]
SAME, CHANGED = (0,), (100,)  # exit codes of buf
GREP = "git grep -l import"  # reads every file once
PROTOBUF = "the same in Protobuf"
DIFF = "diff -rq"  # reads every file of both sides once


class Case(NamedTuple):
    """Inputs, the expected exit codes, and the programs to compare with."""

    title: str
    pair: Callable  # creates the inputs, from a directory of sources if the case needs one
    exits: tuple
    peers: tuple  # the programs to compare with
    buf: tuple = SAME
    big: bool = False


CASES = {
    "tiny": Case("two files of four messages", inputs.tiny, (0,), ("buf breaking",)),
    "sources": Case(
        "5,000 messages × 10 fields, from sources", inputs.wide, (1,), ("buf breaking", "protoc, both sides"), CHANGED
    ),
    "images": Case("the same from descriptor sets", inputs.images, (1,), ("buf breaking",), CHANGED),
    "images-gzip": Case("the same from gzipped images", partial(inputs.images, "binpb.gz"), (1,), ("buf breaking",), CHANGED),
    "images-json": Case("the same from images in JSON", partial(inputs.images, "json"), (1,), ("buf breaking",), CHANGED),
    "images-text": Case("the same from images in text format", partial(inputs.images, "txtpb"), (1,), ("buf breaking",), CHANGED),
    "images-yaml": Case("the same from images in YAML", partial(inputs.images, "yaml"), (1,), ("buf breaking",), CHANGED),
    "tree": Case(
        "a public tree of thousands of files against itself",
        inputs.tree,
        (0,),
        ("buf breaking", "protoc, one side"),
        big=True,
    ),
    "changed-tree": Case(
        "the same tree with a new field in each file and a new type for a widely used field",
        inputs.changed_tree,
        (1,),
        ("buf breaking",),
        CHANGED,
        big=True,
    ),
    "directories": Case("the same tree and a copy with a new field in four files", inputs.edited_copy, (0,), (DIFF,), big=True),
    "git": Case("the same tree in git with a new field in four files", inputs.git_tree, (0,), (GREP,), big=True),
    "git-type": Case("the same with a new type for a field", inputs.git_new_type, (1,), (GREP,), big=True),
    "git-removal": Case("the same with a field that is removed and reserved", inputs.git_removal, (0,), (GREP,), big=True),
    "avro": Case("one edit among 3,000 Avro files in git", inputs.one_avro_edit, (0,), (PROTOBUF,)),
}


def part(ratio):
    """Formats a ratio."""
    return f"1/{1 / ratio:.3g}" if ratio < 0.45 else f"{ratio:.2g}"


PREVIOUS = "the previous version"


def peer_command(name, pair, options):
    """The command of another program for the same inputs."""
    if name == PREVIOUS:
        program, *more = shlex.split(options.previous)
        # Additional options are for comparisons of all messages, so they are omitted if there is a root message.
        return [program, *check(pair), *(() if "--root" in pair.options else more)]
    if name == PROTOBUF:
        return [measure.PROTOWARD, *check(inputs.one_proto_edit())]
    old, new = pair.peers
    if name == "buf breaking":
        return [measure.native_buf(), "breaking", new, "--against", old]
    if name == DIFF:
        return ["diff", "-rq", old, new]
    if name == GREP:
        return ["git", "-C", new, "grep", "-l", "import"]
    return ["sh", "-c", " && ".join(shlex.join(compile_all(folder)) for folder in dict.fromkeys(pair.peers))]


def check(pair):
    """The arguments of protoward."""
    return ["check", pair.new, "--against", pair.old, "--strategy", "BACKWARD", "--no-config", *pair.options]


def compile_all(folder):
    """The protoc command for all sources in a directory."""
    names = measure.OUT / (pathlib.Path(folder).name + ".files")
    names.write_text("\n".join(inputs.sources(pathlib.Path(folder))) + "\n")
    out = measure.OUT / "protoc.binpb"
    return [measure.native_protoc(), "-I", folder, "--include_imports", "-o", str(out), f"@{names}"]


def rows(case, options):
    """Runs all programs of a case alternately. Returns a row for each comparison."""
    tree = options.tree
    program = {"buf breaking": measure.native_buf(), "protoc, both sides": measure.native_protoc(), GREP: "git", DIFF: "diff"}
    program["protoc, one side"] = program["protoc, both sides"]
    if case.big and not tree.is_dir():
        return absent(case, f"left out: {tree.name} is not installed")
    if getattr(case.pair, "func", case.pair) is inputs.images and not program["buf breaking"]:
        return absent(case, "left out: buf, which builds the images, is not installed")
    needed = inputs.NEEDED_FILES.get(case.pair)
    if needed and not (tree / needed).is_file():
        return absent(case, f"left out: the tree has no {needed}")
    pair = case.pair(tree) if case.big else case.pair()
    if case.buf == CHANGED and program["buf breaking"]:
        # Sources that do not compile have the same exit code as a breaking change.
        measure.run([measure.native_buf(), "build", pair.peers[1], "-o", "/dev/null"])
    peers = (PREVIOUS,) if options.previous else case.peers
    program[PROTOBUF] = measure.PROTOWARD
    program[PREVIOUS] = options.previous
    exits = {"buf breaking": case.buf, DIFF: (1,), PREVIOUS: case.exits}
    commands = {None: ([measure.PROTOWARD, *check(pair)], case.exits)}
    for peer in filter(program.get, peers):
        commands[peer] = peer_command(peer, pair, options), exits.get(peer, (0,))
    turns = [{name: measure.run(*command) for name, command in commands.items()} for _ in range(runs_of(case, options) + 1)]
    del turns[0]  # warm-up
    return [
        row(case, peer, turns) if peer in commands else [case.title, "", f"{peer}: not installed", "", ""] for peer in peers
    ]


def row(case, peer, turns):
    """A row that compares protoward with another program."""
    ours, theirs = (measure.combined([turn[name] for turn in turns]) for name in (None, peer))
    ratio = lambda what: statistics.median(getattr(turn[None], what) / getattr(turn[peer], what) for turn in turns)
    time, memory = ratio("seconds"), ratio("memory")
    return [case.title, figures(ours), f"{peer}: {figures(theirs)}", part(time), part(memory)]


def figures(sample):
    """Formats time and memory."""
    milliseconds = sample.seconds * 1000
    return f"{milliseconds:,.{1 if milliseconds < 10 else 0}f} ms, {sample.memory:,.0f} MiB"


def absent(case, why):
    """Rows for a case that was skipped, with the reason."""
    return [[case.title, why, "", "", ""]]


def runs_of(case, options):
    return min(options.runs, 3) if case.big else options.runs


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=7, help="number of measured runs, at most 3 for trees (default: 7)")
    parser.add_argument("--case", choices=CASES, action="append", help="only this case; repeatable")
    parser.add_argument("--tree", type=pathlib.Path, default=inputs.PACKAGE, help="use these sources instead of google-proto-files")
    parser.add_argument("--previous", metavar="COMMAND", help="compare with an older protoward; may contain options")
    parser.add_argument("--write", action="store_true", help="put the table into docs/speed.md")
    options = parser.parse_args()
    if options.write and options.previous:
        parser.error("docs/speed.md compares with other programs")
    if options.write and options.tree != inputs.PACKAGE:
        parser.error("docs/speed.md has the public tree")
    measure.need_tools()
    others = measure.Others()
    table_rows = []
    for name, case in CASES.items():
        chosen = not options.case or name in options.case
        found = rows(case, options) if chosen else absent(case, "not measured")
        for cells in found if chosen else ():
            print("  ".join(cells), flush=True)
        table_rows += found
    text = f"{about(others, options)}\n\n{measure.table(HEAD, table_rows)}"
    measure.keep("comparison", text) if options.write else print(f"\n{text}")


def about(others, options):
    """The text before the table."""
    big = min(options.runs, 3)
    runs = f"Medians of {options.runs} runs" + (f" ({big} of the trees)" if big < options.runs else "")
    runs = "One run of each program" if options.runs == 1 else runs
    versions = [f"{name} {measure.version(program)}" for name, program in (
        ("protoward", measure.PROTOWARD), ("buf", measure.native_buf()), ("protoc", measure.native_protoc())
    ) if program]
    if options.tree.is_dir():
        versions.append(inputs.about_tree(options.tree))
    return f"{measure.circumstances(others, runs)} {'; '.join(versions)}."


if __name__ == "__main__":
    main()
