"""Validates JSON reports, SARIF reports and settings files against their published JSON schemas.

usage: test.py [PROGRAM]

`.ci/test-reports` installs the dependencies, and downloads the SARIF schema.
"""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import textwrap
import threading
import tomllib
import unittest
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from jsonschema.validators import validator_for
from referencing import Registry, Resource

ROOT = Path(__file__).resolve().parents[3]
PROGRAM = Path(sys.argv[1] if sys.argv[1:] else ROOT / "target/debug/protoward").resolve()
# Other variables could select a baseline, as those of CI systems do.
ENVIRONMENT = {name: os.environ[name] for name in ("PATH", "HOME")}


def objects_in(schema):
    """Yields the parts of a schema that describe an object with known keys."""
    if isinstance(schema, dict):
        if schema.get("type") == "object" and "properties" in schema:
            yield schema
        for member in schema.values():
            yield from objects_in(member)


def validator(path, *referenced, refuse_unknown_keys=False):
    schema = json.loads((ROOT / path).read_text())
    if refuse_unknown_keys:
        for part in list(objects_in(schema)):
            part["additionalProperties"] = False
    dialect = validator_for(schema)
    dialect.check_schema(schema)
    resources = [Resource.from_contents(other.schema) for other in referenced]
    return dialect(schema, registry=resources @ Registry())


# The published schemas permit the keys of later releases, but this release must describe all of its own.
CHECK = validator("src/output/json.schema.json", refuse_unknown_keys=True)
INSPECT = validator("src/output/inspect/json.schema.json", CHECK, refuse_unknown_keys=True)
SARIF = validator("target/reports/sarif-2.1.0-rtm.5.json")
SETTINGS = validator("docs/protoward.schema.json")
BY_COMMAND = {"check": CHECK, "audit": CHECK, "inspect": INSPECT}


def run(directory, *args):
    return subprocess.run(
        [PROGRAM, *args], cwd=directory, env=ENVIRONMENT, input="", capture_output=True, text=True
    )


def first_error(result):
    return next(line for line in result.stderr.splitlines() if line.startswith("error: "))


def documented_commands():
    """Yields the directory and the arguments of each documented command, without output options."""
    for page in [*(ROOT / "tests/data/cmd").glob("*.md"), ROOT / "README.md"]:
        inputs = page.with_suffix(".in")
        for line in re.findall(r"^\$ protoward ([^|>\n]+)", page.read_text(), re.MULTILINE):
            args = shlex.split(re.sub(r"--(format|output) \S+", "", line))
            yield inputs if inputs.is_dir() else ROOT, args


def with_added_keys(report):
    """Returns a report in which every object has one more key."""
    if isinstance(report, dict):
        return {key: with_added_keys(value) for key, value in report.items()} | {"added_later": 1}
    if isinstance(report, list):
        return [with_added_keys(item) for item in report]
    return report


def documented_settings():
    """Yields the TOML blocks of all pages."""
    for page in [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("examples/**/*.md")]:
        for block in re.findall(r"```toml\b[^\n]*\n(.*?)```", page.read_text(), re.DOTALL):
            yield textwrap.dedent(block)


def audit_namespace(responses):
    """Audits a broker that answers by the end of a path, and is unavailable for all other paths."""

    class Broker(BaseHTTPRequestHandler):
        def do_GET(self):
            key = "/".join(self.path.split("?")[0].split("/")[-2:])
            is_scalable_topic = "/scalable/shop/old/" in self.path
            self.send_response(404 if is_scalable_topic else 200 if key in responses else 503)
            self.send_header("Retry-After", "0")
            self.end_headers()
            self.wfile.write(json.dumps(responses.get(key)).encode())

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Broker) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        options = ["--no-config", "--format=json", f"--registry=http://127.0.0.1:{server.server_port}"]
        result = run(ROOT, "audit", "pulsar:shop/old/*", *options)
        server.shutdown()
    return json.loads(result.stdout)


class Reports(unittest.TestCase):
    def test_examples(self):
        directory = self.enterContext(tempfile.TemporaryDirectory())
        shutil.copytree(ROOT / "tests/data/report", directory, dirs_exist_ok=True)
        subprocess.run(["git", "init", "-q", directory], env=ENVIRONMENT, check=True)
        for line in [
            "",
            "files --deny warnings",
            "topic --strategy ALWAYS_INCOMPATIBLE --as consume",
            "topic --strategy UNDEFINED",
            "history/v2.proto --against history/v2.proto --no-config",
            "--config missing.toml",
        ]:
            for name, schema in [("json", CHECK), ("sarif", SARIF)]:
                with self.subTest(line=line, format=name):
                    result = run(directory, "check", *line.split(), "--format", name)
                    schema.validate(json.loads(result.stdout))

    def test_documented_commands(self):
        seen = Counter()
        for directory, args in documented_commands():
            if args[0] not in BY_COMMAND or {"--help", "-h"} & set(args):
                continue
            with self.subTest(args=args):
                result = run(directory, *args, "--format", "json")
                if result.stdout:
                    BY_COMMAND[args[0]].validate(json.loads(result.stdout))
                    seen[args[0]] += 1
                else:
                    # Only a usage error has no report, and it must be the documented one.
                    self.assertEqual(result.returncode, 2)
                    self.assertEqual(first_error(result), first_error(run(directory, *args)))
        self.assertTrue(seen["check"] > 30 and seen["audit"] > 3 and seen["inspect"] > 3, seen)

    def test_audit_of_a_namespace(self):
        lines = (ROOT / "tests/data/conformance/topics.jsonl").read_text().splitlines()
        topics = {topic["topic"]: topic for topic in map(json.loads, lines)}
        listing = {"old/topics": [f"persistent://shop/old/{name}" for name in topics], "old/partitioned": [], "shop/old": []}

        responses = dict(listing)
        for name, topic in topics.items():
            versions = [
                {"version": number, "type": stored["type"], "data": stored["schema"]}
                for number, stored in enumerate(topic["schemas"])
            ]
            responses[f"{name}/schemas"] = {"getSchemaResponses": versions}
            responses[f"{name}/partitions"] = {"partitions": 0}
            responses[f"{name}/schemaCompatibilityStrategy"] = topic["strategy"]

        report = audit_namespace(responses)
        CHECK.validate(report)
        self.assertEqual(
            [subject["admission"]["blocked"] for subject in report["subjects"]],
            [topic["blocked"] for topic in topics.values()],
        )

        report = audit_namespace(listing)
        CHECK.validate(report)
        self.assertEqual(report["summary"]["input_errors"], len(topics))

    def test_schemas_require_every_key(self):
        for part in [*objects_in(CHECK.schema), *objects_in(INSPECT.schema)]:
            keys = part["properties"].items()
            always = [name for name, key in keys if not key["description"].startswith("In audits only")]
            self.assertCountEqual(part["required"], always)

    def test_published_schemas_permit_added_keys(self):
        check = validator("src/output/json.schema.json")
        inspect = validator("src/output/inspect/json.schema.json", check)
        for published, line in [
            (check, "check examples/grpc/new --against examples/grpc/old"),
            (check, "audit examples/pulsar/history --profile pulsar --root shop.Order"),
            (inspect, "inspect examples/pulsar/order.proto"),
        ]:
            with self.subTest(line):
                args = line.split()
                report = with_added_keys(json.loads(run(ROOT, *args, "--format", "json").stdout))
                published.validate(report)
                self.assertFalse(BY_COMMAND[args[0]].is_valid(report))


class Settings(unittest.TestCase):
    def test_documented_settings(self):
        blocks = list(documented_settings())
        self.assertGreater(len(blocks), 3)
        files = [ROOT / "tests/data/monorepo/protoward.toml", ROOT / "src/settings/new.toml"]
        for text in [*blocks, *map(Path.read_text, files)]:
            with self.subTest(text):
                SETTINGS.validate(tomllib.loads(text))

    def test_errors(self):
        for text in [
            "profil = 'api'",
            "profile = 'strict'",
            "root = 'shop.Order'",
            "rules.TYPE_CHANGE = 'off'",
            "rules.NOT_COMPARED = 'off'",
            "allow = [{ element = 'a' }]",
            "allow = [{ element = 'a', reason = ' ' }]",
            "subject = [{ proposed = 'a' }]",
            "subject = [{ name = 'a', subject = [] }]",
        ]:
            self.assertFalse(SETTINGS.is_valid(tomllib.loads(text)), text)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
