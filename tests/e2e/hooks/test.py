#!/usr/bin/env python3
"""Follows the advice of a failed commit hook, with git alone and with pre-commit. `.ci/test-reports` runs this."""

import os
import pathlib
import re
import subprocess
import tempfile
import unittest

PROTOWARD = pathlib.Path(os.environ.get("PROTOWARD", "target/debug/protoward")).resolve()
HOOKS = pathlib.Path(".pre-commit-hooks.yaml").resolve()

INSTALLATIONS = {
    "git": r"printf '#!/bin/sh\nexec protoward check --staged\n' > .git/hooks/pre-commit && chmod +x .git/hooks/pre-commit",
    "pre-commit": f"""
        git init -q ../hooks && cp '{HOOKS}' ../hooks && git -C ../hooks add . && git -C ../hooks commit -qm hooks
        echo "repos: [{{repo: $HOME/hooks, rev: '$(git -C ../hooks rev-parse HEAD)', hooks: [id: protoward-system]}}]" > .pre-commit-config.yaml
        git add . && git commit -qm hooks && pre-commit install""",
}
COMMITS = [
    "git add order.proto && git commit -m retype",
    "git commit -a -m retype",
    "git commit -m retype order.proto",
    "git add order.proto && git commit --amend -m retype",
    "git commit -a --amend -m retype",
]


class Hooks(unittest.TestCase):
    def shell(self, script, status=0):
        env = {"PATH": f"{PROTOWARD.parent}:{os.environ['PATH']}", "HOME": str(self.folder.parent)}
        env |= {f"GIT_{role}_{key}": "a" for role in ["AUTHOR", "COMMITTER"] for key in ["NAME", "EMAIL"]}
        done = subprocess.run(["bash", "-ec", script], cwd=self.folder, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, f"{script}\n{done.stdout}")
        return done.stdout

    def follow_advice(self, installation, commit):
        schema = self.folder / "order.proto"
        schema.write_text('syntax = "proto3"; message Order { int32 id = 1; }')
        self.shell("git init -qb main && git add . && git commit -qm first")
        self.shell(installation)
        self.shell("git switch -qc topic && git commit -qm start --allow-empty --no-verify")
        schema.write_text('syntax = "proto3"; message Order { string id = 1; }')

        rejection = self.shell(commit, status=1)
        accepted = self.shell(re.search("`(protoward accept .*?)`", rejection)[1])
        self.shell(re.search("`(git add .*?)`", accepted)[1])
        self.shell(" ".join([commit, *re.findall("also name `(.*?)`", rejection)]))
        self.assertEqual(self.shell("git status --short"), "")

    def test_the_next_commit_succeeds(self):
        for name, installation in INSTALLATIONS.items():
            for commit in COMMITS:
                with self.subTest(hook=name, commit=commit), tempfile.TemporaryDirectory() as home:
                    self.folder = pathlib.Path(home, "shop")
                    self.folder.mkdir()
                    self.follow_advice(installation, commit)

    def test_no_hook_offers_to_check_a_push(self):
        # pre-commit only passes the first pushed ref, so `git push origin safe broken` would push the break.
        self.assertNotRegex(HOOKS.read_text(), "stages: .*push")

    def test_all_files_needs_the_history_or_a_skip(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "shop")
        self.folder.mkdir()
        (self.folder / "order.proto").write_text('syntax = "proto3"; message Order { int32 id = 1; }')
        self.shell("git init -qb main" + INSTALLATIONS["pre-commit"])
        self.shell("git branch topic && git clone -q --depth 1 -b topic file://$PWD ../shallow && git clone -q -b topic . ../full")

        self.shell("cd ../full && CI=true pre-commit run --all-files")
        self.shell("cd ../shallow && CI=true pre-commit run --all-files", status=1)
        self.shell("cd ../shallow && CI=true SKIP=protoward-system pre-commit run --all-files")


if __name__ == "__main__":
    unittest.main()
