#!/usr/bin/env python3
"""Checks the tables in docs/guides/buf.md: runs `buf breaking` and `protoward check --profile api` on an example for each rule of buf.

    cargo build --profile dist
    npm install --prefix benches/out @bufbuild/buf
    python3 benches/buf_rules.py

Prints what protoward reports for each. Exits with code 1 if that differs from the page or from src/settings/buf/rules.txt.
Needs Python 3.9 or later.
"""

import fnmatch
import json
import re
import shutil
import subprocess
import sys

import measure

PAGE = measure.HERE.parent / "docs" / "guides" / "buf.md"
TABLE = measure.HERE.parent / "src" / "settings" / "buf" / "rules.txt"
WORK = measure.OUT / "buf_rules"

ITEM = "message Item { string key = 1; int32 value = 2; }"
SERVICE = "service Orders { rpc Get(Order) returns (Order); }"
# `[A|B]` is A in the old version and B in the new one. Files are in proto3 unless they say otherwise.
EXAMPLES = {
    "FIELD_SAME_TYPE FIELD_WIRE_COMPATIBLE_TYPE": "message Order { [int32|string] id = 1; }",
    "FIELD_WIRE_JSON_COMPATIBLE_TYPE": "message Order { [State|int32] state = 1; } enum State { NEW = 0; PAID = 1; }",
    "FIELD_SAME_CARDINALITY FIELD_WIRE_JSON_COMPATIBLE_CARDINALITY":
        "message Order { [|repeated] int32 id = 1; [repeated Item|map<string, int32>] items = 2; }" + ITEM,
    "FIELD_WIRE_COMPATIBLE_CARDINALITY": "message Order { [|repeated] int32 id = 1; }",
    "FIELD_NO_DELETE": "message Order { int32 id = 1; [string card = 2;|] string note = [3|4]; }",
    "FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED FIELD_NO_DELETE_UNLESS_NAME_RESERVED":
        "message Order { int32 id = 1; [string card = 2;|] }",
    "RESERVED_MESSAGE_NO_DELETE": "message Order { int32 id = 1; [reserved 2;|] }",
    "MESSAGE_SAME_REQUIRED_FIELDS": 'syntax = "proto2"; message Order { [optional|required] int32 id = 1; }',
    "FIELD_SAME_DEFAULT": 'syntax = "proto2"; message Order { optional int32 days = 1 [default = [3|5]]; }',
    "FIELD_SAME_ONEOF ONEOF_NO_DELETE": "message Order { [oneof payment {|] string card = 1; string voucher = 2; [}|] }",
    "FIELD_SAME_UTF8_VALIDATION FIELD_SAME_JAVA_UTF8_VALIDATION":
        'edition = "2023"; message Order { string note = 1 [features.utf8_validation = [NONE|VERIFY]]; }',
    "FIELD_SAME_NAME FIELD_SAME_JSON_NAME": "message Order { int32 [days|hours] = 1; }",
    "ENUM_VALUE_NO_DELETE":
        'syntax = "proto2"; message Order { optional State state = 1; } enum State { NEW = 0; [PAID = 1;|] }',
    "ENUM_VALUE_NO_DELETE_UNLESS_NUMBER_RESERVED ENUM_VALUE_NO_DELETE_UNLESS_NAME_RESERVED":
        "enum State { NEW = 0; [PAID = 1;|] }",
    "RESERVED_ENUM_NO_DELETE": "enum State { NEW = 0; [reserved 1;|] }",
    "ENUM_SAME_TYPE":
        'edition = "2023"; message Order { State state = 1; } enum State { option features.enum_type = [OPEN|CLOSED]; NEW = 0; }',
    "ENUM_VALUE_SAME_NAME": "message Order { State state = 1; } enum State { NEW = 0; [PAID|SETTLED] = 1; }",
    "ENUM_VALUE_SAME_JSON_NAME":
        'edition = "2026"; import option "google/protobuf/json_enumvalue_options.proto"; message Order { State state = 1; } '
        'enum State { NEW = 0; PAID = 1 [(pb.enumvalue.json).string = "[paid|settled]"]; }',
    "ENUM_NO_DELETE PACKAGE_ENUM_NO_DELETE": "message Order {} enum [State|Status] { NEW = 0; }",
    "SERVICE_NO_DELETE PACKAGE_SERVICE_NO_DELETE": f"message Order {{}} [{SERVICE}|]",
    "RPC_NO_DELETE": "message Order {} service Orders { [rpc Get(Order) returns (Order);|] }",
    "RPC_SAME_CLIENT_STREAMING RPC_SAME_SERVER_STREAMING":
        "message Order {} service Orders { rpc Add([|stream] Order) returns ([|stream] Order); }",
    "RPC_SAME_REQUEST_TYPE RPC_SAME_RESPONSE_TYPE":
        "message Order { int32 id = 1; } service Orders { rpc Add([Order|Item]) returns ([Order|Item]); }" + ITEM,
    "RPC_SAME_IDEMPOTENCY_LEVEL":
        "message Order {} service Orders { rpc Get(Order) returns (Order) { [option idempotency_level = IDEMPOTENT;|] } }",
    "MESSAGE_NO_DELETE PACKAGE_MESSAGE_NO_DELETE": f"message Order {{}} [{ITEM}|]",
    "FILE_NO_DELETE PACKAGE_NO_DELETE": f"[message Order {{}} {SERVICE}|]",
    "FILE_SAME_PACKAGE": f'syntax = "proto3"; package [shop.v1|shop.v2]; message Order {{}} {SERVICE}',
    "FILE_SAME_SYNTAX": 'syntax = "[proto2|proto3]"; message Order { optional string note = 1; }',
    "EXTENSION_NO_DELETE PACKAGE_EXTENSION_NO_DELETE":
        'syntax = "proto2"; message Order { extensions 8, 9; } extend Order { [optional int32 id = 8;|optional int32 key = 9;] }',
    "EXTENSION_MESSAGE_NO_DELETE": 'syntax = "proto2"; message Order { extensions 8; [extensions 9;|] }',
    "MESSAGE_SAME_JSON_FORMAT ENUM_SAME_JSON_FORMAT":
        'edition = "2023"; option features.json_format = [ALLOW|LEGACY_BEST_EFFORT]; message Order {} enum State { NEW = 0; }',
    "FIELD_SAME_JSTYPE": "message Order { int64 id = 1 [jstype = [JS_NORMAL|JS_STRING]]; }",
    "FIELD_SAME_CPP_STRING_TYPE": "message Order { string note = 1 [ctype = [STRING|STRING_PIECE]]; }",
    "MESSAGE_NO_REMOVE_STANDARD_DESCRIPTOR_ACCESSOR": "message Order { [|option no_standard_descriptor_accessor = true;] }",
}
FILE_OPTIONS = {
    **dict.fromkeys(["csharp_namespace", "go_package", "java_outer_classname", "java_package", "objc_class_prefix"], '"[A|B]"'),
    **dict.fromkeys(["php_class_prefix", "php_metadata_namespace", "php_namespace", "ruby_package", "swift_prefix"], '"[A|B]"'),
    **dict.fromkeys(["cc_enable_arenas", "java_multiple_files"], "[true|false]"),
    **dict.fromkeys(["cc_generic_services", "java_generic_services", "py_generic_services"], "[true|false]"),
    "optimize_for": "[SPEED|LITE_RUNTIME]",
}
EXAMPLES.update({f"FILE_SAME_{name.upper()}": f"option {name} = {value}; {ITEM}" for name, value in FILE_OPTIONS.items()})


def read_page():
    """Patterns for the rules of buf, each with the rules that protoward may report, or with None if it gives a reason instead."""
    rows = []
    for line in PAGE.read_text(encoding="utf-8").partition("## Rules")[2].splitlines():
        patterns, *others = (re.findall("`([A-Z0-9_*]+)`", cell) for cell in line.strip("|").split("|"))
        if line.startswith("|"):
            rows += [(pattern, set(sum(others, [])) if others[1:] else None) for pattern in patterns]
    # Names come before patterns, and otherwise the first row counts.
    return sorted(rows, key=lambda row: "*" in row[0])


def write_versions(example):
    """Writes both versions of an example. An empty version has no file."""
    shutil.rmtree(WORK, ignore_errors=True)
    for side, name in enumerate(("old", "new"), start=1):
        text = re.sub(r"\[([^][|]*)\|([^][|]*)\]", lambda choice: choice[side], example)
        syntax = "" if text.startswith(("syntax", "edition")) else 'syntax = "proto3"; '
        package = "" if "package" in text else " package shop;"
        (WORK / name).mkdir(parents=True)
        (WORK / name / "other.proto").write_text('syntax = "proto3"; package other; message Other {}')
        if text:
            (WORK / name / "order.proto").write_text(syntax + text + package)


def lines(*command):
    """The output of a program. Its exit code does not matter, because breaking changes have one, too."""
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, env=measure.environment(), check=False).stdout.splitlines()


def run_buf(buf, rule):
    """What buf reports if only one rule is enabled."""
    config = json.dumps({"version": "v2", "breaking": {"use": [rule]}})
    command = [buf, "breaking", WORK / "new", "--against", WORK / "old", "--config", config, "--error-format", "json"]
    return {json.loads(line)["type"] for line in lines(*command)}


def run_protoward():
    """The rules that fail the check."""
    command = [measure.PROTOWARD, "check", f"tree:{WORK}/new", "--against", f"tree:{WORK}/old", "--no-config", "--profile", "api"]
    report = json.loads("".join(lines(*command, "--format", "json")))
    [subject] = report["subjects"]
    return {it["rule"] for it in report["findings"] if it["level"] == "error"} | {it["message"] for it in subject["input_errors"]}


def compare(buf):
    """Yields the differences between the page, the table in the program, and what the programs do."""
    rows = read_page()
    examples = {rule: example for rules, example in EXAMPLES.items() for rule in rules.split()}
    table = [[cell.split() for cell in line.split("|")] for line in TABLE.read_text().splitlines() if "|" in line]
    table = {rule: (categories, counterparts) for [rule], categories, counterparts in table}
    for listed in map(json.loads, lines(buf, "config", "ls-breaking-rules", "--version", "v2", "--format", "json")):
        rule = listed["id"]
        expected = [expected for pattern, expected in rows if fnmatch.fnmatchcase(rule, pattern)]
        categories, counterparts = table.get(rule, (None, []))
        if categories != (listed["categories"] or []):
            yield f"{rule}: other categories than in {TABLE.name}"
        if not categories:
            continue
        if not expected or rule not in examples:
            yield f"{rule}: not in {PAGE.name}, or without an example"
            continue
        write_versions(examples[rule])
        if run_buf(buf, rule) != {rule}:
            yield f"{rule}: buf does not report the example"
        found = run_protoward()
        print(f"{rule}: {', '.join(sorted(found)) or 'passes'}")
        if bool(found) != bool(counterparts) or bool(found) != bool(expected[0]) or found and not found & expected[0]:
            yield f"{rule}: protoward reports {sorted(found)}, but the page has {expected[0]}, and the table {counterparts}"


def main():
    buf = measure.native_buf()
    if not buf or not measure.PROTOWARD.exists():
        sys.exit("build protoward and install buf first: see the start of this script")
    differences = list(compare(buf))
    print(*differences or ["no differences"], sep="\n")
    sys.exit(bool(differences))


if __name__ == "__main__":
    main()
