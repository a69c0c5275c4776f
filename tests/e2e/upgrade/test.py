"""Checks the upgrade order in the summary against Python's protobuf runtime, on random edits.

usage: test.py [PROGRAM [SEED]]

`.ci/test-reports` installs the dependencies.

If the summary gives an order, every value must survive in that order, except that old readers skip
new fields. In the profile `json`, so must JSON with the default parser, or with one that ignores
unknown names if the summary states that condition.
"""

import copy
import random
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from google.protobuf import descriptor_pb2, json_format, message_factory
from google.protobuf.message import DecodeError, Message

DEFAULT_PROGRAM = Path(__file__).parents[3] / "target/debug/protoward"
PROGRAM = Path(sys.argv[1] if sys.argv[1:] else DEFAULT_PROGRAM).resolve()
random.seed(sys.argv[2] if sys.argv[2:] else 1)
COUNT = 400

CONDITION = ", if JSON parsers ignore unknown fields"
# The (writer, reader) pairs that meet during an upgrade.
ORDERS = {
    "any order": [("old", "new"), ("new", "old")],
    "readers first": [("old", "new")],
    "writers first": [("new", "old")],
}
SAMPLES = {
    "int32": [-(2**31), 2**31 - 1],
    "int64": [-(2**63), 2**63 - 1],
    "uint32": [2**32 - 1],
    "uint64": [2**64 - 1],
    "sint32": [-(2**31), 1],
    "fixed32": [2**32 - 1],
    "bool": [True],
    "double": [0.1],
    "string": ["€"],
    "bytes": [b"\xff"],
    "Part": [{"id": 1}],
}
TYPES = [*SAMPLES, "Size"]
LABELS = ["optional", "repeated"]


@dataclass
class Field:
    label: str
    type: str
    name: str
    number: int
    options: str = ""


@dataclass
class Schema:
    syntax: str
    # The keys identify a field across versions.
    fields: dict[int, Field]
    values: dict[int, str]
    reserved_fields: list[str] = field(default_factory=list)
    reserved_values: list[str] = field(default_factory=list)

    def source(self, package):
        fields = [
            f"{it.label} {it.type} {it.name} = {it.number}{it.options};"
            for it in self.fields.values()
        ]
        values = [f"{name} = {number};" for number, name in self.values.items()]
        return (
            f'syntax = "{self.syntax}"; package {package};\n'
            f"message Root {{ {' '.join(fields + self.reserved_fields)} }}\n"
            f"enum Size {{ {' '.join(values + self.reserved_values)} }}\n"
            "message Part { optional int32 id = 1; }\n"
        )


def random_field(number):
    return Field(random.choice(LABELS), random.choice(TYPES), f"field_{number}", number)


def random_versions():
    fields = {1: Field("optional", "Size", "size", 1), 2: random_field(2), 3: random_field(3)}
    old = Schema(random.choice(["proto2", "proto3"]), fields, {0: "NONE", 1: "SMALL", 2: "BIG"})
    new = copy.deepcopy(old)
    for unused in range(10, 10 + random.choice([1, 1, 2])):
        random.choice([edit_message, edit_message, edit_enum])(new, unused)
    return {"old": old, "new": new}


def edit_message(schema, unused):
    key, target = random.choice(list(schema.fields.items()))
    match random.choice("add add remove type type type label name number option".split()):
        case "add":
            schema.fields[unused] = random_field(unused)
        case "remove":
            del schema.fields[key]
            schema.reserved_fields.append(f'reserved {target.number}; reserved "{target.name}";')
        case "type":
            target.type = random.choice(TYPES)
        case "label":
            target.label = "optional" if target.label == "repeated" else "repeated"
        case "name":
            target.name = f"field_{unused}"
        case "number":
            target.number = unused
        case "option":
            target.options = random.choice([" [deprecated = true]", f' [json_name = "j{unused}"]'])


def edit_enum(schema, unused):
    number = max(schema.values)
    match random.choice(["add", "add", "remove", "name"]):
        case "add":
            schema.values[unused] = f"VALUE_{unused}"
        case "remove":
            name = schema.values.pop(number)
            schema.reserved_values.append(f'reserved {number}; reserved "{name}";')
        case "name":
            schema.values[number] = f"VALUE_{unused}"


def compile_classes(directory, cases):
    """Returns the message classes by full name, such as `old7.Root`."""
    files = []
    for index, versions in enumerate(cases):
        for age, schema in versions.items():
            files.append(f"{age}{index}.proto")
            (directory / files[-1]).write_text(schema.source(f"{age}{index}"))
    protoc = [sys.executable, "-m", "grpc_tools.protoc", "-I.", "-oall.binpb", *files]
    subprocess.run(protoc, cwd=directory, check=True)
    descriptors = descriptor_pb2.FileDescriptorSet.FromString((directory / "all.binpb").read_bytes())
    return message_factory.GetMessages(descriptors.file)


def summarize(directory, versions, profile, strategy):
    for age, schema in versions.items():
        (directory / f"{age}.proto").write_text(schema.source("shop"))
    command = [PROGRAM, "check", "new.proto", "--against", "old.proto", "--no-config"]
    command += ["--profile", profile, "--strategy", strategy]
    result = subprocess.run(command, cwd=directory, capture_output=True, text=True)
    assert result.returncode in (0, 1), result
    return result.stdout.splitlines()[-1]


def transfer(message, reader, encoding):
    if encoding == "binary":
        return reader.FromString(message.SerializeToString())
    text = json_format.MessageToJson(message)
    return json_format.Parse(text, reader(), ignore_unknown_fields=encoding == "lenient JSON")


def values_of(message, declaration):
    """Returns the values of a field, with strings and messages as their bytes."""
    value = getattr(message, declaration.name)
    values = list(value) if declaration.label == "repeated" else [value]
    values = [it.SerializeToString() if isinstance(it, Message) else it for it in values]
    return [it.encode() if isinstance(it, str) else it for it in values]


def losses(versions, classes, writer, reader, encoding):
    """Describes each sample that does not survive."""
    for key, written in versions[writer].fields.items():
        read = versions[reader].fields.get(key)
        for sample in SAMPLES.get(written.type, versions[writer].values):
            value = [sample, sample] if written.label == "repeated" else sample
            message = classes[writer](**{written.name: value})
            try:
                received = transfer(message, classes[reader], encoding)
            except (DecodeError, json_format.ParseError) as error:
                yield f"{written.name} = {value} is rejected: {error}"
                continue

            is_unknown = written.type == "Size" and sample not in versions[reader].values
            if reader == "old" and (not read or is_unknown and encoding == "lenient JSON"):
                continue
            if not read or values_of(received, read) != values_of(message, written):
                yield f"{written.name} = {value} reads as {{{received}}}"


def check_case(directory, versions, classes, checked):
    """Describes each broken promise, and counts the promises in `checked`."""
    profile = random.choice(["wire", "standard", "json", "json"])
    strategy = random.choice(["FULL", "BACKWARD", "FORWARD"])
    summary = summarize(directory, versions, profile, strategy)
    order = next((order for order in ORDERS if order in summary), None)
    if not order:
        return

    encodings = ["binary"]
    if profile == "json":
        encodings.append("lenient JSON" if summary.endswith(CONDITION) else "JSON")
    for encoding in encodings:
        checked.update([order, encoding])
        for writer, reader in ORDERS[order]:
            for loss in losses(versions, classes, writer, reader, encoding):
                sources = "".join(schema.source(age) for age, schema in versions.items())
                yield f"{sources}{summary}\n{encoding}, {writer} to {reader}: {loss}\n"


def main():
    cases = [random_versions() for _ in range(COUNT)]
    checked = Counter()
    failures = []
    with tempfile.TemporaryDirectory() as compiled, tempfile.TemporaryDirectory() as directory:
        classes = compile_classes(Path(compiled), cases)
        for index, versions in enumerate(cases):
            roots = {age: classes[f"{age}{index}.Root"] for age in versions}
            failures += check_case(Path(directory), versions, roots, checked)

    print(*failures[:5], f"{COUNT} edits, {len(failures)} failures: {dict(checked)}", sep="\n")
    assert not failures
    # A reworded summary must not disable the test.
    for kind in [*ORDERS, "binary", "JSON", "lenient JSON"]:
        assert checked[kind] >= 10, f"too few promises: {kind}"


main()
