"""Compares VALIDATION_TIGHTENED with protovalidate itself, on random pairs of rules. `.ci/test-reports` installs what it needs.

usage: test.py [PROGRAM [SEED]]

- If protovalidate accepts a value with the old rules and refuses it with the new ones, there is a finding.
- If a finding shows a value, protovalidate confirms it. Few findings have none.
- Sources and descriptor sets give the same findings.
"""

import ast
import json
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import protovalidate
from google.protobuf import descriptor_pb2, descriptor_pool, duration_pb2, field_mask_pb2, message_factory, timestamp_pb2
from protovalidate._gen.buf.validate import validate_pb

PROGRAM = Path(sys.argv[1] if sys.argv[1:] else Path(__file__).parents[2] / "target/debug/protoward").resolve()
random.seed(sys.argv[2] if sys.argv[2:] else 1)
COUNT = 3000
WORDS = ["", "a", "b", "ab", "ba", "abc", "€", "a@example.com"]
TEXTS = {start + letter * count + end for start in WORDS for end in WORDS[:6] for letter in "ac€😀" for count in range(9)}
TEXTS |= {"192.0.2.1", "::1", "example.com", "123e4567-e89b-12d3-a456-426614174000", "%"}
NUMBERS = range(-7, 8)
VALUES = {
    "int32": NUMBERS,
    "sint64": NUMBERS,
    "sfixed32": NUMBERS,
    "uint64": range(8),
    "double": [it / 8 for it in range(-56, 57)] + [float("inf"), float("-inf")],
    "float": [it / 8 for it in range(-56, 57)] + [float("inf"), float("-inf")],
    "bool": [False, True],
    "string": sorted(TEXTS),
    "bytes": sorted(it.encode() for it in TEXTS),
}


def some(choices):
    return random.sample(choices, random.choice([0, 1, 1, 2, 2, 3]) % (len(choices) + 1))


def rules_for(kind):
    """Random rules for a value of a type, in text format."""
    if kind == "bool":
        return some([f"const: {random.choice(['true', 'false'])}"])
    if kind in ("string", "bytes"):
        word, size = lambda: json.dumps(random.choice(WORDS), ensure_ascii=False), lambda: random.randrange(7)
        sizes = ["min_len", "max_len", "len"] + ["min_bytes", "max_bytes"] * (kind == "string")
        words = ["prefix", "suffix", "contains", "const"] + ["not_contains"] * (kind == "string")
        choices = [f"{it}: {size()}" for it in sizes] + [f"{it}: {word()}" for it in words]
        others = [f"{random.choice(['email', 'uuid', 'ip', 'ipv4', 'address'])}: true", 'pattern: "^[ab]*$"']
        return some(choices + [f"{it}: [{word()}, {word()}]" for it in ("in", "not_in")] + others * (kind == "string"))
    number = lambda: random.choice([it for it in VALUES[kind] if abs(it) < 5 and it * 2 % 1 == 0])
    choices = [f"{random.choice(names)}: {number()}" for names in (["gt", "gte"], ["lt", "lte"], ["const"])]
    return some(choices + [f"{it}: [{number()}, {number()}]" for it in ("in", "not_in")] + ["finite: true"] * (kind in ("float", "double")))


def field(kind, label):
    """A field with random rules, in one of two spellings."""
    general = random.choice([[]] * 5 + [["required: true"], ["ignore: IGNORE_IF_ZERO_VALUE"], ["ignore: IGNORE_ALWAYS"]])
    own = rules_for(kind)
    typed = [f"{kind} {{ {' '.join(own)} }}"] * bool(own)
    if label == "repeated":
        sizes = some([f"min_items: {random.randrange(3)}", f"max_items: {random.randrange(4)}"])
        typed = [f"repeated {{ {' '.join(sizes)} items {{ {' '.join(typed)} }} }}"]
    options = [f"(buf.validate.field) = {{ {' '.join(general + typed)} }}"]
    if random.random() < 0.5 and general and typed:
        name, value = typed[0].split(" ", 1)
        options = [f"(buf.validate.field).{name} = {value}", "(buf.validate.field)." + general[0].replace(":", " =")]
    return f"{label} {kind} it = 1 [{', '.join(options)}];"


def compile_source(folder, name, messages):
    """Writes a source and its descriptor set, and returns the descriptors."""
    text = 'syntax = "proto3"; import "buf/validate/validate.proto";\n'
    (folder / f"{name}.proto").write_text(text + "".join(f"message M{at} {{ {it} }}\n" for at, it in enumerate(messages)))
    protoc = [sys.executable, "-m", "grpc_tools.protoc", "-I.", "--descriptor_set_in=imports", f"-o{name}.binpb", f"{name}.proto"]
    subprocess.run(protoc, cwd=folder, check=True)
    pool = descriptor_pool.DescriptorPool()
    for path in ("imports", f"{name}.binpb"):
        for file in descriptor_pb2.FileDescriptorSet.FromString((folder / path).read_bytes()).file:
            pool.Add(file)
    return pool


def write_imports(path):
    """The package has the descriptor of `validate.proto` as a constant."""
    constants = [it.value for it in ast.walk(ast.parse(Path(validate_pb.__file__).read_text())) if isinstance(it, ast.Constant)]
    files = [it.DESCRIPTOR.serialized_pb for it in (descriptor_pb2, duration_pb2, field_mask_pb2, timestamp_pb2)]
    files.append(max((it for it in constants if isinstance(it, bytes)), key=len))
    path.write_bytes(descriptor_pb2.FileDescriptorSet(file=map(descriptor_pb2.FileDescriptorProto.FromString, files)).SerializeToString())


def findings(folder, old, new):
    """For each message with a finding, by its number: the example, or None."""
    command = [PROGRAM, "check", new, "--against", old, "--no-config", "--format", "sarif"]
    [run] = json.loads(subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, check=False).stdout)["runs"]
    texts = [it["message"]["text"] for it in run["results"] if it["ruleId"] == "VALIDATION_TIGHTENED"]
    shown = lambda text: next(iter(re.findall("impact: (.*) is valid ", text)), None)
    return {int(re.search(r"`M(\d+)", text)[1]): shown(text) for text in texts}


def meaning(example, kind, label):
    """The values that an example stands for. One of them must prove it. `None` is a field that is not set."""
    if example.startswith("a message without"):
        return [None]
    if example.startswith("a size of"):
        return [[it] * int(example.split()[-1]) for it in VALUES[kind]]
    example, is_item, _ = example.partition(" among its items")
    if size := re.fullmatch(r"a \w+ of (\d+) \w+", example):
        values = [json.dumps("a" * int(size[1]))]
    else:
        zero = "[]" if label == "repeated" and not is_item else {"string": '""', "bytes": '""', "bool": "false"}.get(kind, "0")
        values = {"infinity": ["Infinity", "-Infinity"], "a zero or empty value": [zero]}.get(example, [example])
    values = [it.encode() if kind == "bytes" and it != [] else it for it in map(json.loads, values)]
    return [[it] * count for it in values for count in (1, 2, 3)] if is_item else values


def main(folder):
    kinds = random.choices([*VALUES, "string", "string"], k=COUNT)
    labels = [random.choice([("", ""), ("", ""), ("optional", "optional"), ("optional", ""), ("", "optional"), ("repeated",) * 2]) for _ in kinds]
    old, new = ([field(kind, label[side]) for kind, label in zip(kinds, labels)] for side in (0, 1))
    old = ["" if random.random() < 0.1 else it for it in old]
    write_imports(folder / "imports")
    pools = [compile_source(folder, "old", old), compile_source(folder, "new", new)]
    found = findings(folder, "old.proto", "new.proto")
    assert found == findings(folder, "old.binpb", "new.binpb") == findings(folder, "old.binpb", "new.proto")
    assert not findings(folder, "new.binpb", "new.proto")
    validators, wrong, unconfirmed = [protovalidate.Validator() for _ in pools], [], []
    for at, kind in enumerate(kinds):
        types = [message_factory.GetMessageClass(pool.FindMessageTypeByName(f"M{at}")) for pool in pools]

        def answers(value):
            was = types[0](it=value) if value is not None else types[0]()
            both = (was, types[1].FromString(was.SerializeToString()))
            return [not validator.collect_violations(it) for validator, it in zip(validators, both)]

        is_proof = lambda value: answers(value) == [True, False]
        values = VALUES[kind] if labels[at][0] != "repeated" else [[it] * count for it in VALUES[kind] for count in range(1, 5)]
        example = found.get(at)
        case = f"{old[at]}\n{new[at]}\n"
        if at not in found:
            wrong += [f"{case}  missed: {it!r}" for it in [None, *(values if old[at] else [])] if is_proof(it)][:1]
        # Random rules often contradict each other. Then no value can prove anything.
        elif old[at] and not any(it and answers(it)[0] for it in values):
            continue
        elif example and not any(map(is_proof, meaning(example, kind, labels[at][0]))):
            wrong.append(f"{case}  not an example: {example}")
        elif not example and not any(map(is_proof, [None, *values])):
            unconfirmed.append(f"{case}  no value shows it")
    examples = sum(bool(example) for example in found.values())
    print(*wrong, *unconfirmed[: 20 * bool(sys.argv[1:])], sep="\n")
    print(f"{COUNT} pairs, {len(found)} findings, {examples} examples, {len(wrong)} wrong, {len(unconfirmed)} not confirmed")
    # Formats, patterns and parts of strings may limit a length in ways that are not known.
    return bool(wrong) or examples < COUNT / 4 or len(unconfirmed) > COUNT / 100


with tempfile.TemporaryDirectory() as temporary:
    sys.exit(main(Path(temporary)))
