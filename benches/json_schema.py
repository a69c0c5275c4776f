#!/usr/bin/env python3
"""Measures the CPU time of whole checks of JSON Schemas: how it grows, and how it compares with Sentry's json-schema-diff.

    cargo build --profile dist
    cargo install json-schema-diff --features build-binary
    python3 benches/json_schema.py [--program PATH] [REPOSITORY DIRECTORY]

With a clone, such as that of getsentry/sentry-kafka-schemas and its directory `schemas`, both programs get the last edits
to the `.json` files there. Inputs are written to a temporary directory, because inside a repository,
a check also asks git whether the branch edits its baseline. Needs Python 3.9 or later.
"""

import argparse
import json
import os
import resource
import statistics
import subprocess
import tempfile
from pathlib import Path

import measure

SIZES = [1_000, 10_000]
PAIRS = 100
RUNS = 5
# json-schema-diff needs minutes for some pairs. Those are left out, like the pairs that a program refuses.
MAX_CPU_SECONDS = 5
# What changes in the property with this index.
EDITS = {
    "one property is added": lambda index: {},
    "1 in 100 accepts more": lambda index: {"maxLength": 99} if index % 100 == 0 else {},
    "all accept more": lambda index: {"maxLength": 99},
}


def limit_cpu_time() -> None:
    resource.setrlimit(resource.RLIMIT_CPU, (MAX_CPU_SECONDS, MAX_CPU_SECONDS))


def cpu_milliseconds(command, exits):
    """Returns the least CPU time of several runs, or None if the program fails."""
    times = []
    for _ in range(RUNS):
        process = subprocess.Popen(
            command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=measure.environment(), preexec_fn=limit_cpu_time
        )
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode not in exits:
            return None
        times.append(1000 * (usage.ru_utime + usage.ru_stime))
    return min(times)


def check(program):
    return cpu_milliseconds([program, "check", "new.json", "--against", "old.json", "--strategy", "BACKWARD", "--no-config"], (0, 1, 3))


def growth(program):
    for title, edit in EDITS.items():
        times = []
        for size in SIZES:
            old = {f"p{index}": {"type": "string", "maxLength": 1 + index % 50} for index in range(size)}
            new = {name: schema | edit(index) for index, (name, schema) in enumerate(old.items())} | {"added": {"type": "integer"}}
            for name, properties in (("old.json", old), ("new.json", new)):
                Path(name).write_text(json.dumps({"type": "object", "properties": properties}, indent=2))
            times.append(check(program))
        sizes = ", ".join(f"{time:.1f} ms for {size:,} properties" for size, time in zip(SIZES, times))
        print(f"{title}: {sizes}, {times[1] / times[0]:.1f} times as long")


def comparison(program, repository, directory):
    def git(*words):
        return subprocess.run(["git", "-C", repository, *words], capture_output=True, check=True).stdout

    log = git("log", "--format=", "--raw", "--no-abbrev", "--diff-filter=M", "--", f"{directory}/*.json").decode()
    times = []
    for line in [line for line in log.splitlines() if line.startswith(":")][:PAIRS]:
        for name, blob in zip(("old.json", "new.json"), line.split()[2:4]):
            Path(name).write_bytes(git("cat-file", "blob", blob))
        pair = (check(program), cpu_milliseconds(["json-schema-diff", "old.json", "new.json"], (0,)))
        if None not in pair:
            times.append(pair)
    ours, theirs = (statistics.median(column) for column in zip(*times))
    print(f"median of {len(times)} pairs: protoward {ours:.2f} ms, json-schema-diff {theirs:.2f} ms, ratio {ours / theirs:.2f}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", type=os.path.abspath, default=measure.PROTOWARD)
    parser.add_argument("clone", nargs="*", metavar="REPOSITORY DIRECTORY")
    arguments = parser.parse_args()
    clone = arguments.clone and [os.path.abspath(arguments.clone[0]), arguments.clone[1]]
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        growth(arguments.program)
        if clone:
            comparison(arguments.program, *clone)
        os.chdir(measure.HERE)


if __name__ == "__main__":
    main()
