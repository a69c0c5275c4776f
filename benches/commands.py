#!/usr/bin/env python3
"""Times every command and output format on a small and a large repository, in both languages.

    cargo build --profile dist
    python3 benches/commands.py [--only TEXT] [--program FILE] [--write]

Prints the CPU time of each, including that of git. A format only renders a report, so one that takes much longer than
its neighbors has a slow spot. `--write` also times the library, and updates benches/commands.md.
Needs Python 3.9 or later.
"""

import argparse
import json
import os
import pathlib
import shlex
import subprocess

import histories
import measure

PAGE = measure.HERE / "commands.md"
HEAD = ["command", "Protobuf, small", "Protobuf, large", "Avro, small", "Avro, large"]
SMALL, LARGE = 4, 1000  # files
TYPES_PER_FILE, RELEASES = 5, 10
FINISHED = (0, 1)  # exit codes

CHECK_FORMATS = ["text", "short", "markdown", "json", "github", "gitlab", "sarif", "junit"]
COMMANDS = [
    *(f"check --format {name}" for name in CHECK_FORMATS),
    "check --verbose",
    "check --strategy FULL_TRANSITIVE",
    "check --against git:v* --strategy FULL_TRANSITIVE",
    "check --fix",
    "accept --reason agreed",
    *(f"diff v1.0 v1.{RELEASES - 1} --format {name}" for name in ["text", "markdown", "json"]),
    *(f"audit git:v* --format {name}" for name in ["text", "short", "markdown", "json", "html"]),
    "init",
]
ONLY_PROTOBUF = [
    "check team0x/item0x.proto --root shop.team0x.Item0x0 --profile pulsar --format broker",
    *(f"inspect team0x/item0x.proto --root shop.team0x.Item0x0 --format {name}" for name in ["text", "json"]),
    "explain TYPE_CHANGED",
    "man",
    "completions bash",
]


def fields(file, release):
    """The numbers and types of the fields of each type in a file. The releases take turns among the files.

    Each edit adds a field, changes the type of one, and removes another. The working tree edits every other file.
    """
    edits = (release > file % RELEASES > 0) + (release > RELEASES and file % 2 == 0)
    kept = [(number, "long") for number in range(1 + edits, 9 + edits)]
    return [*kept, (15, ["long", "string", "boolean"][edits])]


def protobuf(file, release):
    names = {"long": "int64", "string": "string", "boolean": "bool"}
    text = f'syntax = "proto3";\npackage shop.team{file // 20}x;\n'
    for at in range(TYPES_PER_FILE):
        members = "".join(f"  {names[kind]} f{number} = {number};\n" for number, kind in fields(file, release))
        inner = f"  Item{file}x{at + 1} inner = 16;\n" * (at + 1 < TYPES_PER_FILE)
        text += f"message Item{file}x{at} {{\n{members}{inner}}}\n"
    text += f"service Store{file}x {{ rpc Put(Item{file}x0) returns (Item{file}x1); }}\n"
    return f"team{file // 20}x/item{file}x.proto", text


def avro(file, release):
    inner = []
    for at in reversed(range(TYPES_PER_FILE)):
        members = [{"name": f"f{number}", "type": kind} for number, kind in fields(file, release)]
        record = {"type": "record", "name": f"Item{file}x{at}", "namespace": f"shop.team{file // 20}x", "fields": members + inner}
        inner = [{"name": "inner", "type": record}]
    return f"team{file // 20}x/item{file}x.avsc", json.dumps(record, indent=1)


def repository(language, files):
    """A repository with a tag on each commit, and staged edits that break half of its files."""
    states = [dict(language(file, release) for file in range(files)) for release in range(1, RELEASES + 2)]
    changes = [dict(new.items() - old.items()) for old, new in zip([{}, *states], states)]
    (directory,) = histories.tagged(*histories.repository(f"{language.__name__}-{files}-files", changes[:-1], changes[-1]))
    subprocess.run(["git", "-C", directory, "checkout", "-qb", "topic"], check=True)
    subprocess.run(["git", "-C", directory, "add", "-A"], check=True)
    return directory


def milliseconds(program, command, directory):
    """Runs a command, and undoes what it wrote. GNU time would round a small run to 10 ms."""
    quiet = subprocess.DEVNULL
    process = subprocess.Popen([program, *shlex.split(command)], cwd=directory, env=measure.environment(), stdout=quiet, stderr=quiet)
    _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in FINISHED:
        raise SystemExit(f"`{command}` failed in {directory}")
    for undo in (["checkout", "-q", "."], ["clean", "-qfd"]):
        subprocess.run(["git", "-C", directory, *undo], check=True)
    return 1000 * (usage.ru_utime + usage.ru_stime)


def library_rows():
    """Builds and runs benches/library.rs."""
    command = ["cargo", "bench", "--quiet", "--locked", "--bench", "library"]
    output = subprocess.run(command, cwd=measure.HERE, stdout=subprocess.PIPE, text=True, check=True).stdout
    return [line.split("\t") for line in output.splitlines()]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="", metavar="TEXT", help="only the commands that contain this")
    parser.add_argument("--program", type=pathlib.Path, default=measure.PROTOWARD, help="another build of protoward")
    parser.add_argument("--write", action="store_true", help="put the table into benches/commands.md")
    options = parser.parse_args()
    if options.write and options.only:
        parser.error("--write needs all commands")

    others = measure.Others()
    directories = [repository(language, files) for language in (protobuf, avro) for files in (SMALL, LARGE)]
    rows = []
    for command in (command for command in COMMANDS + ONLY_PROTOBUF if options.only in command):
        places = directories[:2] if command in ONLY_PROTOBUF else directories
        times = [f"{milliseconds(options.program.resolve(), command, place):,.0f}" for place in places]
        print(f"{command:52}", *(f"{time:>8}" for time in times), flush=True)
        rows.append([f"`{command}`", *times, *[""] * (len(directories) - len(places))])
    if options.write:
        text = f"{measure.circumstances(others, 'CPU time of one run, in milliseconds')}\n\n{measure.table(HEAD, rows)}"
        measure.keep("commands", text, PAGE)
        library = measure.table(["entry point", *HEAD[1:]], library_rows())
        measure.keep("library", f"Elapsed time of the fastest of three runs, in milliseconds.\n\n{library}", PAGE)


if __name__ == "__main__":
    main()
