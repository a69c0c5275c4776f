"""Compares the findings about validation with protovalidate itself, on random pairs of rules.

usage: test.py [PROGRAM [SEED]]

`.ci/test-reports` installs what it needs.

- VALIDATION_TIGHTENED has an example that the old rules accept and the new ones refuse.
- If protovalidate knows such a value, there is a warning: that one, or else OPTION_CHANGED.
- Few pairs without CEL are undecided.
- Sources and descriptor sets give the same findings.
"""

import ast
import json
import math
import random
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path

import protovalidate
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf import duration_pb2, field_mask_pb2, timestamp_pb2
from protovalidate._gen.buf.validate import validate_pb

DEFAULT_PROGRAM = Path(__file__).parents[3] / "target/debug/protoward"
PROGRAM = Path(sys.argv[1] if sys.argv[1:] else DEFAULT_PROGRAM).resolve()
random.seed(sys.argv[2] if sys.argv[2:] else 1)
COUNT = 3000

# What a pair gives instead of an example if it has the warning OPTION_CHANGED.
UNDECIDED = object()

WORDS = ["", "a", "b", "ab", "ba", "abc", "€", "a@example.com"]
TEXTS = {
    start + letter * count + end
    for start in WORDS
    for end in WORDS[:4]
    for letter in "ac€😀"
    for count in (0, 1, 2, 3, 5, 7)
}
TEXTS |= {start + end for start in ["", *"abA0_- \n\vé٣"] for end in ["", *"abA0_- \n"]}
TEXTS |= {"192.0.2.1", "::1", "fe80::1%a", "example.com", "a.", "a:1", "[::1]:1", "a://b", "%"}
TEXTS |= {"123e4567-e89b-12d3-a456-426614174000", "0" * 32, "0" * 26, "10.0.0.0/8", "::1/64"}
FORMATS = """email hostname address host_and_port uri uri_ref uuid tuuid ulid ip ipv4 ipv6 ip_prefix
    ipv4_prefix ipv6_prefix ip_with_prefixlen ipv4_with_prefixlen ipv6_with_prefixlen protobuf_fqn
    protobuf_dot_fqn""".split()
ATOMS = r"a b 0 - € . \d \w \s \W [ab] [a-z] [^a] [\w-] \pL (a|bc) (?i:a)".split()
PATHS = ["a", "a.b", "a.b.c", "b", "ab"]
NUMBERS = range(-7, 8)
FLOATS = [eighths / 8 for eighths in range(-56, 57)]
FLOATS += [math.inf, -math.inf, math.nan, 1e-11, 1.5e-11, 2e-11, 0.1]
TYPES = {
    "enum": "E",
    "duration": "google.protobuf.Duration",
    "timestamp": "google.protobuf.Timestamp",
    "field_mask": "google.protobuf.FieldMask",
}


def duration(seconds):
    whole = int(seconds)
    return {"seconds": whole, "nanos": int((seconds - whole) * 10**9)}


def values_of(kind):
    """The values that are tried where there is no finding."""
    if kind == "timestamp":
        offsets = [-99999, -5000, -2000, -500, 500, 2000, 5000, 99999]
        return [duration(0), *(duration(int(time.time()) + offset) for offset in offsets)]
    return VALUES[kind]


VALUES = {
    "int32": NUMBERS,
    "sint64": NUMBERS,
    "sfixed32": NUMBERS,
    "uint64": range(8),
    "enum": NUMBERS,
    "double": FLOATS,
    "float": FLOATS,
    "bool": [False, True],
    "string": sorted(TEXTS),
    "bytes": sorted(text.encode() for text in TEXTS),
    "duration": [duration(quarters / 4) for quarters in range(-20, 21)],
    "field_mask": [{"paths": paths} for paths in ([], ["z"], ["a", "b"], *([p] for p in PATHS))],
}


def some(choices):
    return random.sample(choices, random.choice([0, 1, 1, 2, 2, 3]) % (len(choices) + 1))


def quoted(text):
    return json.dumps(text, ensure_ascii=False)


def pattern():
    repetitions = ["", "", "*", "+", "?", "{2}", "{1,3}"]
    parts = [random.choice(ATOMS) + random.choice(repetitions) for _ in range(random.randint(1, 3))]
    start, end = random.choice(["^", "^", "^", "", r"\b"]), random.choice(["$", "$", ""])
    return start + "".join(parts) + end


def text_rules(kind):
    def word():
        return quoted(random.choice(WORDS))

    sizes = ["min_len", "max_len", "len"]
    parts = ["prefix", "suffix", "contains", "const"]
    if kind == "string":
        sizes += ["min_bytes", "max_bytes"]
        parts += ["not_contains"]
    choices = [f"{name}: {random.choice([*range(7), 30, 70])}" for name in sizes]
    choices += [f"{name}: {word()}" for name in parts]
    choices += [f"{name}: [{word()}, {word()}]" for name in ("in", "not_in")]

    rules = some(choices)
    if random.random() < 0.35:
        rules = [*rules[:1], f"pattern: {quoted(pattern())}"]
    elif random.random() < 0.3:
        formats = FORMATS if kind == "string" else ["ip", "ipv4", "ipv6", "uuid"]
        rules = [*rules[:1], f"{random.choice(formats)}: true"]
    return rules


def number_rules(kind):
    def number():
        if kind == "duration":
            return "{{ seconds: {seconds} nanos: {nanos} }}".format(**random.choice(VALUES[kind]))
        if kind in ("float", "double"):
            return random.choice([1e-11, 2e-11, 0.1, *(halves / 2 for halves in range(-8, 9))])
        return random.choice([value for value in VALUES[kind] if abs(value) < 5])

    choices = [f"const: {number()}"]
    choices += [f"{name}: [{number()}, {number()}]" for name in ("in", "not_in")]
    if kind == "enum":
        return some(choices)[:1] + ["defined_only: true"] * (random.random() < 0.7)
    choices += [f"{random.choice(names)}: {number()}" for names in (["gt", "gte"], ["lt", "lte"])]
    return some(choices + ["finite: true"] * (kind in ("float", "double")))


def rules_for(kind):
    """Random rules for a value of a type, in text format."""
    if kind == "bool":
        return some([f"const: {random.choice(['true', 'false'])}"])
    if kind in ("string", "bytes"):
        return text_rules(kind)
    if kind == "timestamp":
        within = f"within {{ seconds: {random.choice([1000, 3000, 9000])} }}"
        return some([within, random.choice(["lt_now: true", "gt_now: true"])])
    if kind == "field_mask":
        lists = [f"{name}: {quoted(random.sample(PATHS, 2))}" for name in ("in", "not_in")]
        return some([*lists, f"const {{ paths: {quoted(random.choice(PATHS))} }}"])
    return number_rules(kind)


def field(kind, label, rules, cel):
    """A field with these rules and some general ones, in one of two spellings."""
    general = ["required: true", "ignore: IGNORE_IF_ZERO_VALUE", "ignore: IGNORE_ALWAYS"]
    general = random.sample(general, random.random() < 0.35)
    typed = f"{kind} {{ {' '.join(rules)} }}" if rules else ""
    if label == "repeated":
        limits = [f"min_items: {random.randrange(3)}", f"max_items: {random.randrange(4)}"]
        limits += ["unique: true"] * (kind in ("int32", "string", "enum", "bool"))
        typed = f"repeated {{ {' '.join(some(limits))} items {{ {typed} }} }}"

    options = [f"(buf.validate.field) = {{ {' '.join(general)} {typed} }}"]
    if random.random() < 0.5 and general and typed:
        name, value = typed.split(" ", 1)
        options = [f"(buf.validate.field).{name} = {value}"]
        options.append("(buf.validate.field)." + general[0].replace(":", " ="))
    if cel:
        options.append(f"(buf.validate.field).cel_expression = {quoted(cel)}")
    return f"{label} {TYPES.get(kind, kind)} f = 1 [{', '.join(options)}];"


@dataclass
class Pair:
    """The old and the new body of a message. The old one may lack the field."""

    kind: str
    is_list: bool
    has_cel: bool
    old: str
    new: str


def random_pair():
    kind = random.choice([*VALUES, "timestamp", *["string"] * 6])
    labels = [("", ""), ("", ""), ("optional", "optional"), ("optional", ""), ("", "optional")]
    labels = random.choice([*labels, ("repeated", "repeated")])
    is_list = labels[0] == "repeated"

    # Real changes keep most rules.
    rules = [rules_for(kind), rules_for(kind)]
    if random.random() < 0.25:
        rules[1] = random.sample(rules[0], max(0, len(rules[0]) - random.randrange(2)))
    expressions = [None, None]
    if kind == "int32" and not is_list and random.random() < 0.5:
        expressions = random.choices([None, "this > 1", "this > 1", "this != 3"], k=2)

    bodies = [field(kind, *version) for version in zip(labels, rules, expressions)]
    if kind == "enum":
        for side in (0, 1):
            values = "".join(f" V{number} = {number};" for number in some([1, 2, 3]))
            bodies[side] += f" enum E {{ V0 = 0;{values} }}"
    if random.random() < 0.1:
        bodies[0] = ""
    return Pair(kind, is_list, any(expressions), *bodies)


def write_imports(path):
    """The package has the descriptor of `validate.proto` as a constant."""
    nodes = ast.walk(ast.parse(Path(validate_pb.__file__).read_text()))
    constants = [node.value for node in nodes if isinstance(node, ast.Constant)]
    modules = (descriptor_pb2, duration_pb2, field_mask_pb2, timestamp_pb2)
    files = [module.DESCRIPTOR.serialized_pb for module in modules]
    files.append(max((value for value in constants if isinstance(value, bytes)), key=len))
    files = map(descriptor_pb2.FileDescriptorProto.FromString, files)
    path.write_bytes(descriptor_pb2.FileDescriptorSet(file=files).SerializeToString())


def compile_source(folder, name, bodies):
    """Writes a source and its descriptor set, and returns the descriptors."""
    lines = ['syntax = "proto3"; import "buf/validate/validate.proto";']
    lines += [f'import "google/protobuf/{kind}.proto";' for kind in TYPES if kind != "enum"]
    lines += [f"message M{index} {{ {body} }}" for index, body in enumerate(bodies)]
    (folder / f"{name}.proto").write_text("\n".join(lines))

    protoc = [sys.executable, "-m", "grpc_tools.protoc", "-I.", "--descriptor_set_in=imports"]
    protoc += ["--include_imports", f"-o{name}.binpb", f"{name}.proto"]
    subprocess.run(protoc, cwd=folder, check=True)
    pool = descriptor_pool.DescriptorPool()
    encoded = (folder / f"{name}.binpb").read_bytes()
    for file in descriptor_pb2.FileDescriptorSet.FromString(encoded).file:
        pool.Add(file)
    return pool


def findings(folder, old, new):
    """For each message with a warning about validation, by its number: an example, or UNDECIDED."""
    command = [PROGRAM, "check", new, "--against", old, "--no-config", "--format", "sarif"]
    output = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, check=False).stdout
    [run] = json.loads(output)["runs"]

    found = {}
    for result in run["results"]:
        if result["ruleId"] not in ("VALIDATION_TIGHTENED", "OPTION_CHANGED"):
            continue
        text = result["message"]["text"]
        index = int(re.search(r"`M(\d+)", text)[1])
        if result["ruleId"] == "VALIDATION_TIGHTENED":
            found[index] = re.search("impact[^:]*: (.*) is valid ", text)[1]
        else:
            found.setdefault(index, UNDECIDED)
    return found


def parse_text(example):
    """The bytes of `"ab" + 30 × "c"`. Strings have the escapes of Rust."""
    result = b""
    for count, literal in re.findall(r'(?:(\d+) × )?"((?:[^"\\]|\\.)*)"', example):
        literal = re.sub(r"\\u\{(\w+)\}", lambda code: rf"\U{code[1]:0>8}", literal)
        text = ast.literal_eval('"' + literal.replace(r"\0", r"\x00") + '"')
        result += text.encode("latin-1" if r"\x" in literal else "utf-8") * int(count or 1)
    return result


def parse_value(example, kind):
    """The one value that an example stands for."""
    if example == "an empty value":
        return {}
    if kind in ("string", "bytes"):
        size = re.fullmatch(r"a \w+ of (\d+) \w+", example)
        value = b"a" * int(size[1]) if size else parse_text(example)
        return value.decode() if kind == "string" else value
    if kind == "field_mask":
        return {"paths": json.loads(example.removeprefix("the mask "))}
    if relative := re.fullmatch(r"a time (.*)s (ago|from now)", example):
        offset = float(relative[1]) * (-1 if relative[2] == "ago" else 1)
        return duration(time.time() + offset)
    if kind in ("duration", "timestamp"):
        return duration(Decimal(example.removeprefix("the timestamp ").removesuffix("s")))
    return float(example) if kind in ("float", "double") else json.loads(example.split()[0])


def lists_with(item, others):
    """Short lists with an item. Some repeat it, and some have other valid items."""
    others = [other for other in others if other != item]
    return [[item] * count for count in (1, 2, 3, 4)] + [[item, *others[:n]] for n in (1, 2, 3)]


class Oracle:
    """Asks protovalidate about one pair. `None` stands for a field that is not set."""

    def __init__(self, pair, types, validators):
        self.pair, self.types, self.validators = pair, types, validators

    def old_message(self, value):
        return self.types[0]() if value is None else self.types[0](f=value)

    def is_accepted(self, side, message):
        try:
            return not self.validators[side].collect_violations(message)
        except protovalidate.EvaluationError:
            # A pattern cannot be applied to bytes that are not UTF-8.
            return False

    def is_proof(self, value):
        old = self.old_message(value)
        new = self.types[1].FromString(old.SerializeToString())
        return self.is_accepted(0, old) and not self.is_accepted(1, new)

    def valid_items(self):
        def is_valid(item):
            violations = self.validators[0].collect_violations(self.old_message([item]))
            return all("_items" in violation.proto.rule_id for violation in violations)

        return list(filter(is_valid, values_of(self.pair.kind)))

    def missed(self):
        """Values that prove the new rules tighter."""
        values = values_of(self.pair.kind) if self.pair.old else []
        if self.pair.is_list and values:
            items = self.valid_items()
            values = [candidate for item in items for candidate in lists_with(item, items)]
        return filter(self.is_proof, [None, *values])

    def confirms(self, example):
        """Whether an example is right. `None` if that takes items which we cannot find."""
        if example.startswith("a message without"):
            return self.is_proof(None)
        if not self.pair.is_list:
            return self.is_proof(parse_value(example, self.pair.kind))

        items = self.valid_items()
        if size := re.fullmatch(r"a (?:size|list) of (\d+)( equal items)?", example):
            count = int(size[1])
            candidates = [items[:1] * count, items[:count]]
            candidates = [candidate for candidate in candidates if len(candidate) == count]
        else:
            item = parse_value(example.removesuffix(" among its items"), self.pair.kind)
            candidates = lists_with(item, items)
        if any(map(self.is_proof, candidates)):
            return True
        # Only for integers do we try all values that the rules tell apart.
        is_complete = isinstance(values_of(self.pair.kind)[0], int)
        return False if is_complete or len(items) >= 4 else None


def main(folder):
    pairs = [random_pair() for _ in range(COUNT)]
    write_imports(folder / "imports")
    pools = [
        compile_source(folder, "old", [pair.old for pair in pairs]),
        compile_source(folder, "new", [pair.new for pair in pairs]),
    ]
    found = findings(folder, "old.proto", "new.proto")
    assert found == findings(folder, "old.binpb", "new.binpb")
    assert found == findings(folder, "old.binpb", "new.proto")
    assert not findings(folder, "new.binpb", "new.proto")

    validators = [protovalidate.Validator() for _ in pools]
    counts = Counter()
    for index, pair in enumerate(pairs):
        descriptors = [pool.FindMessageTypeByName(f"M{index}") for pool in pools]
        oracle = Oracle(pair, list(map(message_factory.GetMessageClass, descriptors)), validators)
        example = found.get(index)
        if example is UNDECIDED:
            outcome = "with CEL" if pair.has_cel else "undecided"
        elif example:
            outcomes = {True: "confirmed", None: "not confirmed", False: "wrong"}
            outcome = outcomes[oracle.confirms(example)]
        else:
            example = [repr(value) for value in oracle.missed()][:1]
            outcome = "missed" if example else "not tighter"

        counts[outcome] += 1
        if outcome in ("wrong", "missed"):
            print(f"{pair.old}\n{pair.new}\n  {outcome}: {example}")

    print(f"{COUNT} pairs:", ", ".join(f"{count} {name}" for name, count in counts.most_common()))
    is_trivial = min(counts["confirmed"], counts["not tighter"]) < COUNT / 4
    is_vague = counts["undecided"] + counts["not confirmed"] > COUNT / 50
    return bool(counts["wrong"] or counts["missed"] or is_trivial or is_vague)


with tempfile.TemporaryDirectory() as temporary:
    sys.exit(main(Path(temporary)))
