#!/usr/bin/env python3
"""Checks the tables in docs/buf.md: runs `buf breaking` and `protoward check` on an example for each rule of buf.

    cargo build --release
    npm install --prefix benches/out @bufbuild/buf
    python3 benches/buf_rules.py

Prints the differences, and exits with code 1 if there are any. Needs Python 3.9 or later.
"""

import fnmatch
import json
import re
import shutil
import subprocess
import sys

import measure

PAGE = measure.HERE.parent / "docs" / "buf.md"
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
        'syntax = "proto2"; message Order { extensions 8; } extend Order { optional int32 [id|key] = 8; }',
    "EXTENSION_MESSAGE_NO_DELETE": 'syntax = "proto2"; message Order { extensions 8; [extensions 9;|] }',
    "MESSAGE_SAME_JSON_FORMAT ENUM_SAME_JSON_FORMAT":
        'edition = "2023"; option features.json_format = [ALLOW|LEGACY_BEST_EFFORT]; message Order {} enum State { NEW = 0; }',
    "FIELD_SAME_JSTYPE": "message Order { int64 id = 1 [jstype = [JS_NORMAL|JS_STRING]]; }",
    "FIELD_SAME_CPP_STRING_TYPE": "message Order { string note = 1 [ctype = [STRING|STRING_PIECE]]; }",
}


def read_page():
    """What protoward should report for each rule of buf, and the options that it needs."""
    rows = {}
    for line in PAGE.read_text(encoding="utf-8").splitlines():
        if line.startswith("| `"):
            rules, counterparts, remarks = line.strip("|").split("|")
            options = ["--profile", "json" if "--profile json" in remarks else "wire"]
            expected = set(re.findall(r"`[A-Z0-9_]+`(?: \(warning\))?", counterparts))
            rows.update({rule: (expected, options) for rule in re.findall("`([A-Z0-9_*]+)`", rules)})
    return rows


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


def run_protoward(options):
    """The errors and warnings that protoward reports, written as in the page."""
    command = [measure.PROTOWARD, "check", f"tree:{WORK}/new", "--against", f"tree:{WORK}/old", "--no-config", *options]
    [subject] = json.loads("".join(lines(*command, "--format", "json")))["subjects"]
    marks = {"error": "", "warning": " (warning)"}
    found = [f"`{it['rule']}`{marks[it['level']]}" for it in subject["findings"] if it["level"] in marks]
    return {*found, *(error["message"] for error in subject["errors"])}


def compare(buf):
    """Yields the differences between the page and the programs."""
    rows = read_page()
    for line in lines(buf, "config", "ls-breaking-rules", "--version", "v2", "--format", "json"):
        rule = json.loads(line)["id"]
        if not any(fnmatch.fnmatchcase(rule, row) for row in rows):
            yield f"{rule}: not in {PAGE.name}"
    examples = {rule: example for rules, example in EXAMPLES.items() for rule in rules.split()}
    for rule, (expected, options) in rows.items():
        if "*" not in rule:  # the others are about generated code
            write_versions(examples[rule])
            if run_buf(buf, rule) != {rule}:
                yield f"{rule}: buf does not report the example"
            found = run_protoward(options)
            if found != expected:
                found, expected = (", ".join(sorted(names)) or "nothing" for names in (found, expected))
                yield f"{rule}: protoward reports {found} instead of {expected}"


def main():
    buf = measure.native_buf()
    if not buf or not measure.PROTOWARD.exists():
        sys.exit("build protoward and install buf first: see the start of this script")
    differences = list(compare(buf))
    print(*differences or ["no differences"], sep="\n")
    sys.exit(bool(differences))


if __name__ == "__main__":
    main()
