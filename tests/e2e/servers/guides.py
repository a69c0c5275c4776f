#!/usr/bin/env python3
"""Follows the Pulsar and Kafka guides against real servers, as a team that keeps its settings. `.ci/test-servers` runs this.

The settings and the commands come from the text of each page. Each command can work alone, and still fail beside the subjects of an
earlier section: an option such as `--root` applies to all of them, and an audit inherits the settings of one.
"""

import base64
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

import servers

PROTOWARD = Path(os.environ.get("PROTOWARD", "target/debug/protoward")).resolve()
CODE_BLOCK = re.compile(r"```(\w+)[^\n]*\n(.*?)```", re.S)
# The comment that marks a command for teams without the page's settings.
WITHOUT_SUBJECTS = "# without subjects"


class Guide:
    """The settings of a page, and the commands that it offers from the heading `first` up to the heading `end`."""

    def __init__(self, name, first, end=None):
        page = Path(f"docs/guides/{name}.md").read_text()
        self.settings = "\n".join(text for language, text in CODE_BLOCK.findall(page) if language == "toml")
        self.subjects = tomllib.loads(self.settings)["subject"]

        part = page[page.index(f"\n## {first}\n"):page.index(f"\n## {end}\n") if end else None]
        blocks = "".join(text for _, text in CODE_BLOCK.findall(part))
        inline = re.findall(r"`(protoward [^`]+)`", CODE_BLOCK.sub("", part))
        self.commands = re.findall(r"protoward [a-z]+\b.*", blocks) + inline

    def is_checked_by(self, subject, command):
        """Whether `command` checks `subject`. A check that names no subject, schema or root checks them all."""
        words = command.split()
        named = [other for other in self.subjects if {other["name"], other["proposed"], other.get("root")} & set(words)]
        return words[1] == "check" and (subject in named or not named)


def schema(subject, id_type="int"):
    """The schema of a subject, whose `id` is an `int` or a `string`. A second message keeps the root from being guessed."""
    path = Path(subject["proposed"])
    name = path.stem.title()
    if path.suffix == ".avsc":
        return json.dumps({"type": "record", "name": f"shop.{name}", "fields": [{"name": "id", "type": id_type}]}) + "\n"
    id_type = id_type.replace("int", "int32")
    return f'syntax = "proto3";\npackage shop;\nmessage {name} {{ {id_type} id = 1; }}\nmessage {name}Batch {{}}\n'


class Team(unittest.TestCase):
    def clone(self, guide, settings):
        """Checks out a new branch of a repository with the `settings`, and with the schemas and histories that they name."""
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = home / "origin"
        self.env = {"PATH": os.environ["PATH"], "HOME": str(home), "PROTOWARD": str(PROTOWARD)}
        self.env |= {f"GIT_{role}_{key}": "a" for role in ["AUTHOR", "COMMITTER"] for key in ["NAME", "EMAIL"]}

        self.write("protoward.toml", settings)
        for subject in tomllib.loads(settings)["subject"]:
            self.write(subject["proposed"], schema(subject))
            if ":" not in subject["against"]:
                for version in ["v1", "v2"]:
                    self.write(f"{subject['against']}/{version}.proto", schema(subject))
        self.shell("git init -qb main && git add . && git commit -qm schemas && git clone -q . ../clone")
        self.folder = home / "clone"
        self.shell("git switch -qc my-change")

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def shell(self, script, status=0):
        # A page offers a comparison with git to teams that cannot reach the server.
        env = self.env if "--against origin/" in script or "--staged" in script else self.env | self.addresses
        script = f'protoward() {{ "$PROTOWARD" "$@"; }}\n{script}'
        done = subprocess.run(["bash", "-ec", script], cwd=self.folder, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, f"{script}\n{done.stdout}")

    def follow(self, guide, commands):
        """Runs the `commands` on unchanged schemas, and then with a break in each subject."""
        for broken in [None, *guide.subjects]:
            for subject in guide.subjects:
                # The blank line gives a hook something to check.
                self.write(subject["proposed"], schema(subject, "string" if subject == broken else "int") + "\n")

            for command in commands:
                self.shell("git checkout -q HEAD protoward.toml && git add .")
                if command.endswith(WITHOUT_SUBJECTS):
                    self.shell("git rm -q protoward.toml")
                fails = broken is not None and guide.is_checked_by(broken, command)
                with self.subTest(command, broken=broken and broken["name"]):
                    self.shell(command, int(fails))

        # A new layout of the page must not leave out commands unnoticed.
        for kind in ["protoward check", "--against origin/", "protoward audit"]:
            self.assertIn(kind, "\n".join(commands))


class Pulsar(Team):
    @classmethod
    def setUpClass(cls):
        cls.guide = Guide("pulsar", "Check several topics", "Enable PIP-246")
        broker = cls.enterClassContext(servers.pulsar())
        cls.addresses = {"PULSAR_ADMIN_URL": broker.url}
        servers.create_namespace(broker, "prod")
        broker.call("PUT", "/namespaces/shop/prod/schemaCompatibilityStrategy", "FULL")
        for subject in cls.guide.subjects:
            servers.create_topic(broker, f"shop/prod/{subject['name']}", [cls.compiled(subject)], "FULL")

    @staticmethod
    def compiled(subject):
        """The schema that a client sends for a subject."""
        name = Path(subject["proposed"]).name
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, name).write_text(schema(subject))
            subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "-oset", name], cwd=folder, check=True)
            files = base64.b64encode(Path(folder, "set").read_bytes()).decode()
        data = {"fileDescriptorSet": files, "rootMessageTypeName": subject["root"], "rootFileDescriptorName": name}
        return {"type": "PROTOBUF_NATIVE", "schema": json.dumps(data)}

    def test_live_topics(self):
        self.clone(self.guide, self.guide.settings)
        self.follow(self.guide, self.guide.commands)

    def test_finding_out_whether_pip_246_is_on(self):
        self.clone(self.guide, self.guide.settings)
        [command] = re.findall(r"^curl .*", Path("docs/guides/pulsar.md").read_text(), re.M)
        self.shell(f"PULSAR_TOKEN=any\n{command} | grep Advanced")

    def test_directories_of_versions(self):
        # The page shows the alternative once, in a comment.
        namespace, directory = re.search(r'against = "(pulsar:\S+/)\w+" +# or "(\S+/)\w+"', self.guide.settings).groups()
        self.clone(self.guide, self.guide.settings.replace(f'against = "{namespace}', f'against = "{directory}'))
        self.follow(self.guide, self.guide.commands)


class Kafka(Team):
    @classmethod
    def setUpClass(cls):
        cls.guide = Guide("kafka", "Ask the registry")
        cls.registry = cls.enterClassContext(servers.apicurio())
        cls.addresses = {"SCHEMA_REGISTRY_URL": cls.registry.url}

    def register(self, subject):
        name = subject["against"].removeprefix("confluent:")
        language = "AVRO" if subject["proposed"].endswith(".avsc") else "PROTOBUF"
        self.registry.call("POST", f"/subjects/{name}/versions", {"schemaType": language, "schema": schema(subject)})
        self.registry.call("PUT", f"/config/{name}", {"compatibility": "BACKWARD"})

    def test_live_subjects(self):
        self.clone(self.guide, self.guide.settings)

        # One subject is not registered yet, and the page says to accept that until it is.
        [accept] = [command for command in self.guide.commands if command.startswith("protoward accept")]
        [new] = [subject for subject in self.guide.subjects if subject["against"] in accept]
        for subject in self.guide.subjects:
            if subject != new:
                self.register(subject)
        self.shell("protoward check", 3)
        self.shell(f"{accept} && protoward check")
        self.register(new)
        shutil.rmtree(self.folder / ".protoward")

        self.follow(self.guide, [command for command in self.guide.commands if command != accept])


if __name__ == "__main__":
    unittest.main()
