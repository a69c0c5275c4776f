#!/usr/bin/env python3
"""Measures how time and memory grow with the size of an input.

    cargo build --profile dist
    python3 benches/growth.py [--curve NAME]... [--size N]... [--runs N] [--write]

Prints one row for each curve and size: wall time, CPU time, peak memory, and the time per unit, which is constant if growth is
linear. `--write` updates docs/speed.md. Inputs are generated in benches/out/. Needs Python 3.9 or later and GNU time.
"""

import argparse
from typing import Callable, NamedTuple

import histories
import measure

HEAD = ["what grows", "how many", "time, ms", "for each, µs", "peak memory, MiB"]
COMPATIBLE, INCOMPATIBLE, ERROR, UNDECIDED = 0, 1, 2, 3  # exit codes
MARK = "†"  # marks sizes that exceed the broker's work limit


class Curve(NamedTuple):
    """What grows, its sizes, and the command to measure."""

    title: str
    sizes: tuple
    make: Callable
    command: Callable  # creates the arguments from the inputs
    units: Callable = lambda size: size
    exits: tuple = (COMPATIBLE,)
    without_git: bool = False  # whether the time is protoward's own CPU time instead of the wall time


def pairs(versions):
    return versions * (versions - 1) // 2


def backward(*more):
    return lambda old, new: ["check", new, "--against", old, "--strategy", "BACKWARD", "--no-config", *more]


FULL = ["--strategy", "FULL_TRANSITIVE"]
CURVES = {
    "check": Curve(
        "versions of 200 fields, `check` against all",
        (250, 500, 1000, 2000),
        histories.history,
        lambda history, proposed: ["check", proposed, "--against", history, "--no-config", *FULL],
    ),
    "audit": Curve(
        "pairs of versions, transitive `audit` of 250, 500 and 1,000 versions",
        (250, 500, 1000),
        histories.history,
        lambda history, _: ["audit", history, "--no-config", *FULL],
        pairs,
    ),
    "breaks": Curve(
        "versions of 200 fields with a break in every 50th, default `audit`",
        (250, 500, 1000),
        histories.occasional_breaks,
        lambda history: ["audit", history, "--no-config"],
        exits=(INCOMPATIBLE,),
    ),
    "releases": Curve(
        "releases that add messages, rename fields and reuse numbers, `check` against all tags",
        (250, 500, 1000, 2000),
        histories.releases,
        lambda repository: ["check", repository, "--against", "git:v*", "--no-config", *FULL],
        exits=(COMPATIBLE, INCOMPATIBLE),
    ),
    "old-breaks": Curve(
        "releases of 30 files that each break another field, `check` against all tags",
        (100, 200, 400),
        histories.old_breaks,
        lambda repository: ["check", repository, "--against", "git:v*", "--no-config", *FULL],
        exits=(INCOMPATIBLE,),
    ),
    "commits": Curve(
        "commits to other schemas, transitive `check` of one edit among 1,000 files; CPU time without git's",
        (100, 1000),
        histories.commits_to_other_files,
        lambda repository: ["check", repository, "--no-config", *FULL],
        without_git=True,
    ),
    "retyped": Curve(
        "commits to other messages in the file, transitive `check` of 1,500 retyped fields",
        (100, 300, 900),
        histories.retyped_fields,
        lambda repository: ["check", repository, "--no-config", *FULL],
        exits=(INCOMPATIBLE,),
    ),
    "moved": Curve("histories that move", (100, 200, 400), histories.moved_histories, backward()),
    "copies": Curve("identical copies that move", (500, 1000, 2000), histories.moved_copies, backward()),
    "links": Curve(
        "symlinks among 10, 20 and 40 directories, `check` of one edit",
        (10, 20, 40),
        histories.linked_directories,
        lambda repository: ["check", repository, "--no-config"],
        lambda directories: directories * (directories - 1),
    ),
    "imports": Curve(
        "versions that import 5,000 messages; `audit` stops at the size limit",
        (50, 100, 1000),
        histories.shared_import,
        lambda history: ["audit", history, "--no-config"],
        exits=(COMPATIBLE, ERROR),
    ),
    "avro": Curve(
        "pairs of commits that each move 50 Avro files, `audit`",
        (25, 50, 100),
        histories.moving_avro_files,
        lambda commits: ["audit", commits, "--no-config"],
        pairs,
    ),
    "fields": Curve(
        "fields of one message",
        (1_000, 10_000, 30_000, 100_000),
        histories.one_message,
        backward(),
        exits=(COMPATIBLE, UNDECIDED),
    ),
    "messages": Curve(
        "messages of 5 fields",
        (1_000, 10_000, 30_000, 100_000),
        histories.many_messages,
        backward(),
    ),
    "reached": Curve(
        "messages of 5 fields, all reached from one root",
        (300, 1_000, 10_000, 100_000),
        histories.one_root,
        backward("--profile", "pulsar", "--root", "growth.M0"),
        exits=(COMPATIBLE, UNDECIDED),
    ),
    "roots": Curve(
        "groups of 3 messages, in one file",
        (1_000, 5_000, 20_000),
        histories.roots_of_a_file,
        backward(),
    ),
    "files": Curve(
        "the same, a file for each group",
        (1_000, 3_000, 9_000),  # a directory may contain 10,000 files
        histories.roots_of_files,
        backward(),
    ),
}


def follow(name, curve, options):
    """Measures each size until one takes too long."""
    found = []
    for size in options.size or curve.sizes:
        command = [measure.PROTOWARD, *curve.command(*curve.make(size))]
        units, samples = curve.units(size), []
        while len(samples) < options.runs and None not in samples:
            samples.append(measure.run(command, curve.exits, options.patience))
        if None in samples:
            print(f"{name:10} {size:7,}  more than {options.patience:g} s", flush=True)
            found.append((units, None))
            break
        sample = measure.combined(samples, min)
        if curve.without_git:
            sample = sample._replace(seconds=min(measure.own_seconds(command) for _ in samples))
        print(
            f"{name:10} {size:7,}  {sample.seconds:8.3f} s  {sample.processors:8.2f} s CPU  {sample.memory:7.1f} MiB  "
            f"{sample.seconds / units * 1e6:8.2f} µs for each of {units:,}"
            f"{'  work limit exceeded' if sample.status == UNDECIDED else ''}",
            flush=True,
        )
        found.append((units, sample))
    return found


def row(curve, found, patience):
    """The row of a curve."""
    done = [(units, sample) for units, sample in found if sample]
    counts = [f"{units:,}{MARK * bool(sample and sample.status == UNDECIDED)}" for units, sample in found]
    times = [f"{sample.seconds * 1000:,.0f}" for _, sample in done]
    if len(done) < len(found):
        times.append(f"more than {patience * 1000:,.0f}")
    each = [f"{figure:,.0f}" if figure >= 100 else f"{figure:.3g}" for figure in (s.seconds / n * 1e6 for n, s in done)]
    memory = [f"{sample.memory:,.0f}" for _, sample in done]
    return [curve.title, *map(" → ".join, (counts, times, each, memory))]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--curve", choices=CURVES, action="append", help="only this curve; repeatable")
    parser.add_argument("--size", type=int, action="append", help="replaces the sizes of each curve; can be repeated")
    parser.add_argument("--runs", type=int, default=3, help="runs of each (3)")
    parser.add_argument("--patience", type=float, default=120, help="stop after a run that takes more seconds (default: 120)")
    parser.add_argument("--write", action="store_true", help="put the curves into docs/speed.md")
    options = parser.parse_args()
    if options.write and (options.curve or options.size):
        parser.error("--write needs all curves and sizes")
    measure.need_tools()
    others = measure.Others()
    chosen = {name: curve for name, curve in CURVES.items() if not options.curve or name in options.curve}
    rows = [row(curve, follow(name, curve, options), options.patience) for name, curve in chosen.items()]
    text = f"{measure.circumstances(others, 'One run' if options.runs == 1 else f'Best of {options.runs} runs')}\n\n{measure.table(HEAD, rows)}"
    if any(MARK in cells[1] for cells in rows):
        text += f"\n\n{MARK} The comparison exceeds the broker's limit of 100,000 work units."
    measure.keep("growth", text) if options.write else print(f"\n{text}")


if __name__ == "__main__":
    main()
