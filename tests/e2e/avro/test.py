#!/usr/bin/env python3
"""Generates edits of Avro schemas, and lets Avro for Java write and read the example of each finding.

usage: test.py [SEED]
"""

import collections
import itertools
import json
import pathlib
import random
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
TARGET = HERE.parents[2] / "target"
EDITS = 450
MIN_CONFIRMED_EDITS = 300
PRIMITIVES = ["boolean", "int", "long", "float", "double", "bytes", "string"]
NAMES = (f"N{number}" for number in itertools.count())


def field(name, type, **more):
    return {"name": name, "type": type, **more}


def record(name, *fields):
    return {"type": "record", "name": name, "fields": list(fields)}


def enum(name, symbols, **more):
    return {"type": "enum", "name": name, "symbols": list(symbols), **more}


def fixed(name, size):
    return {"type": "fixed", "name": name, "size": size}


def array(items):
    return {"type": "array", "items": items}


def mapping(values):
    return {"type": "map", "values": values}


def decimal(base, scale):
    return base | {"logicalType": "decimal", "precision": 9, "scale": scale}


def timestamp(unit):
    return {"type": "long", "logicalType": f"timestamp-{unit}"}


def any_type():
    """Returns a type and a default for it."""
    name = next(NAMES)
    return random.choice([
        ("int", 1), ("double", 2), ("string", "x"), ("bytes", ""), ("boolean", False), (timestamp("millis"), 0),
        (["null", "string"], None), (["long", "string"], 3), (array("int"), [1, 2]), (mapping(["int", "null"]), {"a": 1}),
        (enum(name, "AB"), "B"), (fixed(name, 2), "xy"),
        (record(name, field("a", "int"), field("b", "string", default="")), {"a": 1}),
        (record(name, field("value", "int"), field("next", ["null", name])), {"value": 1, "next": None}),
    ])


def edit():
    """Returns the kind of an edit, and the two versions of a type."""
    name, key = next(NAMES), field("id", "long")
    type, default = any_type()
    members = random.sample(PRIMITIVES + ["null"], 3)
    base = random.choice([{"type": "bytes"}, fixed(name, 8)])
    payment = record("Payment", key)
    edits = {
        "primitive": random.sample(PRIMITIVES, 2),
        "promotion": random.choice([("int", "float"), ("long", "float"), ("long", "double"), ("bytes", "string")]),
        "type": (type, random.choice(PRIMITIVES)),
        "union": (members, members[1:]),
        "nullable": (["null", "string"], "string"),
        "items": (["int", array("int")], ["int", array("string")]),
        "size": (fixed(name, 4), fixed(name, 8)),
        "symbol": (enum(name, "ABC"), enum(name, random.sample("ABC", 2))),
        "default symbol": (enum(name, "ABC", default="A"), enum(name, "AB", default="A")),
        "enum name": (enum(name, "AB"), enum("Other", "AB")),
        "scale": (decimal(base, 2), decimal(base, 4)),
        "unit": (timestamp("millis"), timestamp("micros")),
        "field": (record(name, key), record(name, key, field("added", type))),
        "field name": [record(name, key, field(label, type, default=default)) for label in ("note", "remark")],
        "alias": (record(name, field("a", "string", aliases=["b"])), record(name, field("b", "int", aliases=["a"]))),
        "member": ([payment, record("Refund", key, field("reason", type))], [payment]),
        "record name": (record(name, key), record("Other", key)),
    }
    kind = random.choice(list(edits))
    return kind, random.sample(edits[kind], 2)


def in_record(versions, name):
    before, after = ([field(next(NAMES), any_type()[0]) for _ in range(random.randrange(3))] for _ in range(2))
    if random.random() < 0.3:
        after.append(field("parent", [name, "null"]))
    return [record(name, *before, field("edited", type), *after) for type in versions]


def nest(versions):
    choices = [in_record(versions, next(NAMES)), list(map(array, versions)), list(map(mapping, versions))]
    if not any(isinstance(type, list) for type in versions):
        choices.append([["null", type] for type in versions])
    return random.choice(choices)


def examples(directory, old, new):
    (directory / "old.avsc").write_text(json.dumps(old))
    (directory / "new.avsc").write_text(json.dumps(new))
    arguments = "check new.avsc --against old.avsc --strategy FULL --format json".split()
    result = subprocess.run([TARGET / "debug" / "protoward", *arguments], cwd=directory, capture_output=True)
    assert result.returncode in (0, 1), (result, old, new)

    for finding in json.loads(result.stdout)["findings"]:
        for occurrence in finding["occurrences"]:
            if occurrence["direction"] and occurrence["impact"] not in (None, "none"):
                assert occurrence["example"], f"no example: {finding['message']}\n{json.dumps(old)}\n{json.dumps(new)}"
                writer, reader = (old, new) if occurrence["direction"].lower() == "backward" else (new, old)
                yield occurrence["example"] | {"writer": writer, "reader": reader, "impact": occurrence["impact"]}


def generate(directory):
    for number in range(EDITS):
        kind, versions = edit()
        for _ in range(random.randrange(4)):
            versions = nest(versions)
        if random.random() < 0.9:
            versions = in_record(versions, "shop.Root")
        for example in examples(directory, *versions):
            yield {"edit": number, "kind": kind} | example


def main():
    random.seed(sys.argv[1] if len(sys.argv) > 1 else 0)
    with tempfile.TemporaryDirectory() as directory:
        cases = list(generate(pathlib.Path(directory)))
    java = ["java", "-XX:TieredStopAtLevel=1", "-Dslf4j.internal.verbosity=ERROR", "-cp", TARGET / "avro" / "*", HERE / "Confirm.java"]
    verdicts = subprocess.check_output(java, input=json.dumps(cases), text=True).splitlines()

    confirmed, failures = [], []
    for case, verdict in zip(cases, verdicts, strict=True):
        # Java's reader ignores record names, but its compatibility check follows the specification.
        expected = "readable but incompatible" if case["kind"] == "record name" else "confirmed"
        if verdict != expected:
            failures.append(f"{verdict}: {json.dumps(case)}")
        elif verdict == "confirmed":
            confirmed.append(case)

    edits = len({case["edit"] for case in confirmed})
    impacts = dict(collections.Counter(case["impact"] for case in confirmed))
    print(f"Avro for Java confirmed {len(confirmed)} examples of {edits} edits {impacts}; {len(failures)} failed", *failures, sep="\n")
    sys.exit(bool(failures) or edits < MIN_CONFIRMED_EDITS)


if __name__ == "__main__":
    main()
