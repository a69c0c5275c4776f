#!/usr/bin/env python3
"""Compares the verdicts on updates of `buf.lock` with those of the real buf. `.ci/test-reports` runs this.

The tests build buf's cache by hand. buf verifies each digest, and would have to download a missing entry from a registry
that does not exist. So a buf that runs also confirms the layout that protoward reads.
"""

import hashlib
import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

PROTOWARD = Path(os.environ.get("PROTOWARD", "target/debug/protoward")).resolve()
REGISTRY = "registry.invalid"
# The exit code of `buf breaking` for a break. Its other errors have 1.
BUF_BREAKS = 100

BEFORE = "message Weight { int64 grams = 1; int64 tare = 2; } message Volume { int64 litres = 1; }"
UPDATES = [
    ("adds a field", BEFORE.replace("tare = 2;", "tare = 2; bool is_net = 3;"), 0, 0),
    ("retypes a field", BEFORE.replace("int64 grams", "string grams"), BUF_BREAKS, 1),
    ("renumbers a field", BEFORE.replace("tare = 2", "tare = 3"), BUF_BREAKS, 1),
    ("renames a field", BEFORE.replace("tare", "packaging"), BUF_BREAKS, 1),
    ("removes a field", BEFORE.replace("int64 tare = 2;", ""), BUF_BREAKS, 1),
    ("breaks an unused type", BEFORE.replace("int64 litres", "string litres"), BUF_BREAKS, 0),
]


def shake(text):
    return hashlib.shake_256(text.encode()).hexdigest(64)


class Locks(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.cache = self.home / ".cache/buf/v3"
        self.repository = self.home / "repository"
        self.repository.mkdir()
        self.shell("git init -qb main")

    def write(self, name, text):
        path = self.repository / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def shell(self, script, status=0, **variables):
        env = {"PATH": f"{PROTOWARD.parent}:{os.environ['PATH']}", "HOME": str(self.home), **variables}
        env |= {f"GIT_{role}_{key}": "a" for role in ["AUTHOR", "COMMITTER"] for key in ["NAME", "EMAIL"]}
        done = subprocess.run(["bash", "-ec", script], cwd=self.repository, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, f"{script}\n{done.stdout}")
        return done.stdout

    def download(self, version, types, year=2024):
        """Puts a commit of the module `units` into the cache, and returns a lock that pins it."""
        text = f'syntax = "proto3"; package units.v1; {types}\n'
        commit = shake(text)[:32]
        kind, digest = "shake256", "shake256:" + shake(f"shake256:{shake(text)}  units/v1/units.proto\n")
        name = f"remote: {REGISTRY}\n    owner: orchard\n    repository: units"
        if version == "v2":
            kind, digest, name = "b5", "b5:" + shake(digest), f"name: {REGISTRY}/orchard/units"

        entry = self.cache / f"modules/{kind}/{REGISTRY}/orchard/units/{commit}"
        self.write(entry / "files/units/v1/units.proto", text)
        self.write(entry / "module.yaml", "version: v1\nfiles_dir: files\n")
        facts = {"version": "v1", "owner": "orchard", "module": "units", "create_time": f"{year}-01-01T00:00:00Z", "digest": digest}
        self.write(self.cache / f"commits/{kind}/{REGISTRY}/{commit}.json", json.dumps(facts))
        return f"version: {version}\ndeps:\n  - {name}\n    commit: {commit}\n    digest: {digest}\n"

    def start(self, version, directory):
        """Commits a module that uses `Weight`, and starts a branch."""
        self.write(f"{directory}/buf.yaml", f"version: {version}\ndeps: [{REGISTRY}/orchard/units]\n")
        self.write(f"{directory}/buf.lock", self.download(version, BEFORE))
        crate = 'syntax = "proto3"; package cider.v1; import "units/v1/units.proto"; message Crate { units.v1.Weight load = 1; }\n'
        self.write(f"{directory}/cider/v1/crate.proto", crate)
        self.shell("protoward init && git add . && git commit -qm start && git switch -qc topic")

    def compare_verdicts(self, version, directory):
        self.start(version, directory)
        for name, types, in_buf, in_protoward in UPDATES:
            with self.subTest(name):
                self.write(f"{directory}/buf.lock", self.download(version, types))
                self.shell(f"buf breaking {directory} --against '.git#branch=main,subdir={directory}'", in_buf)
                self.shell("protoward check", in_protoward)

    def test_version_1(self):
        self.compare_verdicts("v1", "proto")

    def test_version_2(self):
        self.compare_verdicts("v2", ".")

    def test_the_newer_of_two_commits_serves_a_workspace(self):
        self.write("buf.work.yaml", "version: v1\ndirectories: [proto, other]\n")
        self.write("other/buf.yaml", "version: v1\n")
        self.write("other/buf.lock", self.download("v1", BEFORE))
        self.write("other/other.proto", 'syntax = "proto3"; package other;\n')
        self.start("v1", "proto")
        for year, in_buf, in_protoward in [(2023, 0, 0), (2025, BUF_BREAKS, 1)]:
            self.write("other/buf.lock", self.download("v1", BEFORE.replace("int64 grams", "string grams"), year))
            self.shell("buf breaking --against '.git#branch=main'", in_buf)
            self.shell("protoward check", in_protoward)

    def test_buf_runs_the_commands_of_the_help(self):
        self.start("v1", "my proto")
        self.write("my proto/buf.lock", self.download("v1", UPDATES[0][1]))
        report = self.shell("protoward check", 3, BUF_CACHE_DIR=str(self.home / "empty"))
        commands = re.findall("`(buf build.*?)`", report)
        self.assertEqual(len(commands), 2, report)
        self.shell("\n".join(commands))

    def test_the_recipe_for_ci(self):
        self.start("v2", ".")
        self.write("buf.lock", self.download("v2", UPDATES[1][1]))
        self.shell("git commit -qam update && git update-ref refs/remotes/origin/main main")
        section = Path("docs/guides/ci.md").read_text().split("\n## Dependencies and submodules\n")[1]
        self.assertIn("TYPE_CHANGED", self.shell(re.search("```sh e2e\n(.*?)```", section, re.S)[1], 1))


if __name__ == "__main__":
    unittest.main()
