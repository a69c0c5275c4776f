"""Compares the verdicts on JSON Schemas with Python's `jsonschema`, on random pairs.

usage: test.py [PROGRAM [SEED [PAIRS]]]

`.ci/test-reports` installs what it needs.

- Each witness is valid for the writer and invalid for the reader.
- If a direction passes, no sampled document is.
- Few directions are undecided.
"""

import copy
import json
import random
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

from jsonschema import Draft202012Validator, FormatChecker

ROOT = Path(__file__).resolve().parents[3]
DRAFT = "https://json-schema.org/draft/2020-12/schema"
TYPES = ["null", "boolean", "integer", "number", "string", "array", "object"]
SCALARS = [None, True, False, -1, 0, 1, 2, 3, 4, 6, 0.5, 1.5, "", "a", "b", "ab", "ba", "abc", "x1", "2024-01-31", "10.0.0.1"]
PATTERNS = ["^a", "b$", "^[ab]*$", "^x", "[0-9]", "^..$"]
# The formats that `jsonschema` checks without further packages.
FORMATS = ["date", "ipv4", "uuid"]
# Every `properties` lists these, so the writer may always use them.
LISTED = ["a", "b"]
# Only some list this one. A writer does not use a name that only the reader lists, so no sample has it.
OPTIONAL = "c"
SAMPLES = 150
MOST_UNDECIDED = 0.05


def random_value(rng, depth=2):
    choice = rng.random()
    if depth == 0 or choice < 0.4:
        return rng.choice(SCALARS)
    if choice < 0.62:
        return [random_value(rng, depth - 1) for _ in range(rng.randrange(4))]
    return {name: random_value(rng, depth - 1) for name in rng.sample(LISTED + ["x1", "ab"], rng.randrange(4))}


def random_keyword(rng, depth):
    """Returns one keyword, or a few that belong together."""
    def inner():
        return random_schema(rng, depth - 1)

    def part():
        return {"$ref": "#"} if rng.random() < 0.1 else inner()

    def several(make):
        return [make() for _ in range(rng.randint(1, 3))]

    simple = [
        lambda: {"type": rng.choice(TYPES)},
        lambda: {"type": rng.sample(TYPES, rng.randint(1, 3))},
        lambda: {"enum": several(lambda: random_value(rng, 1))},
        lambda: {"const": rng.choice(SCALARS)},
        lambda: {rng.choice(["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"]): rng.choice([0, 1, 1.5, 3])},
        lambda: {"multipleOf": rng.choice([0.5, 1, 2, 3])},
        lambda: {rng.choice(["min", "max"]) + rng.choice(["Length", "Items", "Properties"]): rng.randrange(4)},
        lambda: {"pattern": rng.choice(PATTERNS)},
        lambda: {"format": rng.choice(FORMATS)},
        lambda: {"uniqueItems": True},
        lambda: {"required": rng.sample(LISTED, rng.randint(1, 2))},
        lambda: {"dependentRequired": {rng.choice(LISTED): [rng.choice(LISTED)]}},
    ]
    nested = [
        lambda: {"properties": {name: part() for name in LISTED}},
        lambda: {"type": "object", "properties": {name: part() for name in LISTED + [OPTIONAL]}},
        lambda: {"patternProperties": {rng.choice(PATTERNS): part()}},
        lambda: {rng.choice(["additionalProperties"] * 3 + ["unevaluatedProperties"]): rng.choice([False, part()])},
        lambda: {"propertyNames": inner()},
        lambda: {"dependentSchemas": {rng.choice(LISTED): inner()}},
        lambda: {rng.choice(["items", "contains"]): part()},
        lambda: {"prefixItems": several(part)},
        lambda: {rng.choice(["allOf", "anyOf", "oneOf"]): several(inner)},
        lambda: {rng.choice(["anyOf", "oneOf"]): several(inner)},
        lambda: {"not": inner()},
        lambda: {"if": inner(), "then": inner(), "else": inner()},
    ]
    return rng.choice(simple + nested * 2 if depth > 0 else simple)()


def random_schema(rng, depth):
    schema = {}
    for _ in range(rng.choice([0, 1, 1, 2, 2, 3])):
        schema.update(random_keyword(rng, depth))
    return schema


def subschemas(schema):
    """Yields the schemas in which any keyword can be edited."""
    if not isinstance(schema, dict) or "$ref" in schema:
        return
    yield schema
    for keyword, value in schema.items():
        if keyword in ("properties", "patternProperties", "dependentSchemas"):
            value = list(value.values())
        elif keyword in ("enum", "const", "dependentRequired"):
            continue
        for inner in value if isinstance(value, list) else [value]:
            yield from subschemas(inner)


def random_pair(rng):
    old = random_schema(rng, 2) | random_keyword(rng, 3)
    new = copy.deepcopy(old)
    for _ in range(rng.randint(1, 3)):
        schema = rng.choice(list(subschemas(new)))
        if schema and rng.random() < 0.5:
            del schema[rng.choice(list(schema))]
        else:
            schema.update(random_keyword(rng, 1))
    return {"$schema": DRAFT, **old}, {"$schema": DRAFT, **new}


def check(program, old, new):
    """Returns the witnesses of each direction. `None` stands for an undecided finding."""
    with tempfile.TemporaryDirectory() as directory:
        for name, schema in (("old.json", old), ("new.json", new)):
            Path(directory, name).write_text(json.dumps(schema))
        command = [program, "check", "new.json", "--against", "old.json", "--no-config", "--format", "json"]
        run = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)
    assert run.returncode in (0, 1, 3), (old, new, run.stdout, run.stderr)

    witnesses = {"backward": [], "forward": []}
    for finding in json.loads(run.stdout)["findings"]:
        if finding["rule"] not in ("JSON_SCHEMA_VALUE_REJECTED", "NOT_COMPARED"):
            continue
        for occurrence in finding["occurrences"]:
            example = occurrence["example"]
            assert example or finding["undecided"], (old, new, finding)
            witnesses[occurrence["direction"].lower()].append(example and [example["written"]])
    return witnesses


def judge(writer, reader, witnesses, samples):
    """Returns the verdict of one direction, and fails if `jsonschema` contradicts it."""
    validators = [Draft202012Validator(schema, format_checker=FormatChecker(FORMATS)) for schema in (writer, reader)]

    def breaks(document):
        return validators[0].is_valid(document) and not validators[1].is_valid(document)

    case = f"writer {json.dumps(writer)}\nreader {json.dumps(reader)}"
    for (document,) in filter(None, witnesses):
        assert breaks(document), f"{json.dumps(document)} is no witness\n{case}"
    if witnesses:
        return "break" if any(witnesses) else "undecided"
    for document in samples:
        assert not breaks(document), f"{json.dumps(document)} contradicts a pass\n{case}"
    return "pass"


def main():
    program = Path(sys.argv[1] if len(sys.argv) > 1 else ROOT / "target/debug/protoward").resolve()
    rng = random.Random(int(sys.argv[2]) if len(sys.argv) > 2 else 1)
    verdicts = Counter()
    for _ in range(int(sys.argv[3]) if len(sys.argv) > 3 else 150):
        old, new = random_pair(rng)
        witnesses = check(program, old, new)
        samples = SCALARS + [random_value(rng, 3) for _ in range(SAMPLES)]
        verdicts[judge(old, new, witnesses["backward"], samples)] += 1
        verdicts[judge(new, old, witnesses["forward"], samples)] += 1
    print(dict(verdicts))
    assert verdicts["pass"] and verdicts["break"]
    assert verdicts["undecided"] <= MOST_UNDECIDED * verdicts.total()


if __name__ == "__main__":
    main()
