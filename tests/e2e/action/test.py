"""Runs the scripts of `action.yml` with stand-ins for `curl` and `gh`. `.ci/test-reports` runs this."""
import hashlib
import json
import os
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
ACTION = yaml.safe_load((ROOT / "action.yml").read_text())
FETCH, *STEPS = ACTION["runs"]["steps"]
BREAKS = "check order.proto --against history --format github"
PASSES = "check safe.proto --against history --format github"

# Keeps the comments of pull request 7 in a file, as `gh pr view --json comments` prints them.
GH = f"""#!{sys.executable}
import json, os, subprocess, sys
assert os.environ["GH_HOST"] == "github.com" and os.environ["GH_REPO"] == "shop/schemas"
path = os.environ["COMMENTS"]
comments = json.load(open(path))
match sys.argv[1:]:
    case ["pr", "view", "7", "--json", "comments", "--jq", query]:
        sys.exit(subprocess.run(["jq", "-r", query], input=json.dumps({{"comments": comments}}).encode()).returncode)
    case _ if os.environ["GH_TOKEN"] == "read-only":
        sys.exit("gh: Resource not accessible by integration (HTTP 403)")
    case ["api", "--silent", "--method", method, url, "--field", field]:
        body = open(field.removeprefix("body=@")).read()
        if (method, url) == ("POST", "repos/shop/schemas/issues/7/comments"):
            address = f"https://github.com/shop/schemas/pull/7#issuecomment-{{len(comments)}}"
            comments.append({{"url": address, "viewerDidAuthor": True, "body": body}})
        else:
            assert method == "PATCH"
            comments[int(url.removeprefix("repos/shop/schemas/issues/comments/"))]["body"] = body
        json.dump(comments, open(path, "w"))
    case other:
        sys.exit(f"unknown command: {{other}}")
"""


class Action(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.tools = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.tools / "protoward").write_text(f'#!/bin/sh\nexec "{ROOT}/target/debug/protoward" "$@"\n')
        (cls.tools / "curl").write_text('#!/bin/sh\nfor url; do :; done\ncat "$RUNNER_TEMP/release/${url##*/}"\n')
        (cls.tools / "cargo").write_text(f'#!/bin/sh\ncp "{cls.tools}/protoward" "$RUNNER_TEMP/protoward/bin"\n')
        (cls.tools / "gh").write_text(GH)
        for tool in cls.tools.iterdir():
            tool.chmod(0o755)
        with tarfile.open(cls.tools / "release.tar.gz", "w:gz") as release:
            release.add(cls.tools / "protoward", "protoward")

    def setUp(self):
        # On Windows, RUNNER_TEMP has backslashes.
        self.temp = Path(self.enterContext(tempfile.TemporaryDirectory(suffix=r"\a\_temp")))
        self.comments = self.temp / "comments.json"
        self.comments.write_text("[]")
        self.archive = self.temp / "release/protoward-x86_64-unknown-linux-gnu.tar.gz"
        self.archive.parent.mkdir()
        self.archive.write_bytes((self.tools / "release.tar.gz").read_bytes())
        self.checksums = self.archive.with_name("SHA256SUMS")
        self.checksums.write_text(f"{hashlib.sha256(self.archive.read_bytes()).hexdigest()}  {self.archive.name}\n")

    def run_action(self, matrix="null", pull_request="7", **inputs):
        """The result of each step, or None if it is skipped, and the summary of the job."""
        inputs = {name: it["default"] for name, it in ACTION["inputs"].items()} | inputs
        values = {f"inputs.{name}": value for name, value in inputs.items()}
        values |= {"github.event.pull_request.number": pull_request, "toJSON(matrix)": matrix, "!cancelled()": True}
        values["inputs.comment == 'true'"] = inputs["comment"] == "true"
        summary = self.temp / "summary.md"
        summary.write_text("")
        runner = dict(
            PATH=f"{self.tools}:{os.environ['PATH']}", COMMENTS=self.comments, RUNNER_TEMP=self.temp, RUNNER_OS="Linux",
            RUNNER_ARCH="X64", GITHUB_ACTION_PATH=ROOT, GITHUB_STEP_SUMMARY=summary, GITHUB_JOB="schemas", GITHUB_SHA="abc123",
            GITHUB_SERVER_URL="https://github.com", GITHUB_REPOSITORY="shop/schemas",
        )
        results = []
        for step in STEPS:
            if "if" in step and not all(values[it] for it in step["if"].strip("${ }").split(" && ")):
                results.append(None)
                continue
            env = runner | {name: values[value.strip("${ }")] for name, value in step["env"].items()}
            command = ["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", step["run"]]
            results.append(subprocess.run(command, cwd=ROOT / "examples/pulsar", env=env, capture_output=True, text=True))
        return *results, summary.read_text()

    def bodies(self):
        return [comment["body"] for comment in json.loads(self.comments.read_text())]

    def test_a_failing_check_has_annotations_and_a_summary(self):
        check, comment, summary = self.run_action(args=BREAKS)
        self.assertEqual((check.returncode, comment), (1, None), check.stderr)
        self.assertIn("::error file=", check.stdout)
        self.assertRegex(summary, r"\(https://github.com/shop/schemas/blob/abc123/.*order.proto#L7\)")

    def check_merge_commit(self, fields, fetch):
        """Checks a pull request that adds `fields`, in a clone that `fetch` makes as `actions/checkout` does."""
        script = """
            git init -qb main origin && cd origin && git config uploadpack.allowFilter true && mkdir proto
            commit() {
              echo "syntax = 'proto3'; message Pot { $1 }" > proto/pot.proto
              printf 'version: v2\\nmodules: [path: proto]\\n# %s' "$1" > buf.yaml
              printf 'extends = "buf.yaml"\\n# %s' "$1" > protoward.toml
              echo '{"type": "record", "name": "Lid", "doc": "'"$1"'", "fields": []}' > lid.json
              git add -A; git commit -qm edit
            }
            commit 'int32 grams = 1;'; commit ''
            git checkout -qb topic; commit "$FIELDS"
            git checkout -q --detach main; git merge -q --no-ff --no-edit topic; git update-ref refs/pull/7/merge HEAD
            git checkout -q main
            git init -q ../job && cd ../job && git remote add origin "file://$(dirname "$PWD")/origin"
            eval "$CHECKOUT +refs/pull/7/merge:refs/remotes/pull/7/merge" && git checkout -q pull/7/merge
            bash -eo pipefail -c "$FETCH"
            GITHUB_SHA=$(git rev-parse HEAD) protoward check
        """
        identity = {f"GIT_{role}_{part}": "a" for role in ("AUTHOR", "COMMITTER") for part in ("NAME", "EMAIL")}
        env = identity | dict(
            PATH=f"{self.tools}:{os.environ['PATH']}", FETCH=FETCH["run"], CI="true", GITHUB_BASE_REF="main",
            GITHUB_REF="refs/pull/7/merge", GITHUB_SERVER_URL="https://github.com", FIELDS=fields, CHECKOUT=fetch,
        )
        directory = self.enterContext(tempfile.TemporaryDirectory())
        return subprocess.run(["bash", "-ec", script], cwd=directory, env=env, capture_output=True, text=True)

    def test_a_merge_commit_gets_its_history(self):
        sparse = "git sparse-checkout set --cone proto; git fetch -q --filter=blob:none"
        for fetch in ["git fetch -q --depth 1 origin", f"{sparse} --depth 1 origin", f"{sparse} origin '+refs/heads/*:refs/remotes/origin/*'"]:
            with self.subTest(fetch):
                safe = self.check_merge_commit("int32 cents = 2;", fetch)
                self.assertEqual(safe.returncode, 0, safe.stdout + safe.stderr)
                check = self.check_merge_commit("int32 cents = 1;", fetch)
                self.assertEqual(check.returncode, 1, check.stderr)
                self.assertIn("which was `grams`", check.stdout)
                self.assertNotRegex(check.stdout + check.stderr, "shallow|partial|::warning")

    def test_a_verified_release_is_not_built(self):
        check = self.run_action(args=PASSES)[0]
        self.assertEqual(check.returncode, 0, check.stderr)
        self.assertNotIn("from source", check.stdout)

    def test_a_modified_release_is_not_run(self):
        self.archive.write_bytes(self.archive.read_bytes() + b"\0")
        check, _, summary = self.run_action(args=PASSES)
        self.assertEqual(check.returncode, 2)
        self.assertIn("checksum", check.stdout)
        self.assertIn("no report", summary)

    def test_a_missing_download_is_built_quietly(self):
        for missing in [self.checksums, self.archive]:
            missing.unlink()
            check, _, _ = self.run_action(args=PASSES)
            self.assertEqual((check.returncode, check.stderr), (0, ""))
            self.assertIn("building from source", check.stdout)

    def test_the_summary_can_be_turned_off(self):
        check, _, summary = self.run_action(args=PASSES, summary="false")
        self.assertEqual((check.returncode, summary), (0, ""))

    def test_an_audit_has_a_summary(self):
        self.assertIn("Compatibility matrix", self.run_action(args="audit history")[2])

    def test_one_comment_is_kept_up_to_date(self):
        for args, text in [(BREAKS, "2 breaking changes"), (PASSES, "compatible"), ("check --typo", "no report")]:
            _, comment, _ = self.run_action(args=args, comment="true")
            self.assertEqual((comment.returncode, comment.stdout, comment.stderr), (0, "", ""))
            (body,) = self.bodies()
            self.assertIn(f"protoward: {text}", body)

    def test_the_comments_of_other_jobs_and_people_stay(self):
        self.run_action(args=BREAKS, comment="true")
        (forged,) = json.loads(self.comments.read_text())
        self.comments.write_text(json.dumps([forged | {"viewerDidAuthor": False}]))
        self.run_action(args=BREAKS, comment="true", matrix='{"directory": "topics"}')
        self.run_action(args=PASSES, comment="true")
        first, second, third = self.bodies()
        self.assertEqual(first, forged["body"])
        self.assertIn("breaking", second)
        self.assertIn("compatible", third)

    def test_a_push_has_no_comment(self):
        self.assertIsNone(self.run_action(args=PASSES, comment="true", pull_request="")[1])

    def test_a_fork_gets_a_warning(self):
        check, comment, _ = self.run_action(args=PASSES, comment="true", token="read-only")
        self.assertEqual((check.returncode, comment.returncode, self.bodies()), (0, 0, []))
        self.assertIn("::warning", comment.stdout)


if __name__ == "__main__":
    unittest.main()
