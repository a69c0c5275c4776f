#!/usr/bin/env python3
"""Runs the recipes in the guides as they are printed. `.ci/test-reports` runs this.

The CI systems are imitated: a job's script runs with their variables, in a clone like theirs, with stand-ins for the installers.
"""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import yaml

PROTOWARD = Path(os.environ.get("PROTOWARD", "target/debug/protoward")).resolve()
SCHEMA = "orders/src/main/proto/order.proto"

# The repository has a second package in `fuzz/`, so Cargo needs the name.
CARGO = '#!/bin/sh\ncase "$*" in "install --locked"*" protoward") ;; *) exit 2 ;; esac\n'
# Once there is a release, the recipes use its wheel: see docs/contributing/releasing.md.
PIP = '#!/bin/sh\ncase "$*" in "install protoward=="*) ;; *) exit 2 ;; esac\n'
PIPX = '#!/bin/sh\ncase "$*" in "run --spec protoward=="*) shift 3; exec "$@" ;; *) exit 2 ;; esac\n'

POM = """<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>shop</groupId><artifactId>{name}</artifactId><version>1</version><packaging>pom</packaging>
  {body}
</project>"""


def recipe(guide, heading, containing=""):
    """The first code block below a heading that contains a text."""
    section = Path(f"docs/guides/{guide}.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return next(block for block in re.findall(r"```\w[^\n]*\n(.*?)```", section, re.S) if containing in block)


class Recipes(unittest.TestCase):
    def setUp(self):
        """Creates `origin`, where `develop` adds a field to `main`. `safe` adds another, and `broken` retypes the first."""
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, script in [("cargo", CARGO), ("pip", PIP), ("pipx", PIPX)]:
            self.write(f"bin/{name}", script).chmod(0o755)
        self.shell(".", "git init -qb main origin")
        self.commit("main", "int32 id = 1;")
        self.commit("develop", "int32 id = 1; int32 tip = 2;")
        self.commit("safe", "int32 id = 1; int32 tip = 2; string note = 3;")
        self.shell("origin", "git switch -q develop")
        self.commit("broken", "int32 id = 1; string tip = 2;")
        self.shell("origin", "git switch -q main")
        self.commit("retyped", "string id = 1;")
        # Only a check of the whole branch sees its break.
        self.shell("origin", "git commit -qm later --allow-empty && git switch -q main && git tag nightly && git branch fresh")
        self.shell(".", "git clone -q origin clone")

    def write(self, name, text):
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def commit(self, branch, fields):
        self.write(f"origin/{SCHEMA}", f'syntax = "proto3"; message Order {{ {fields} }}\n')
        self.shell("origin", f"git checkout -qB {branch} && git add . && git commit -qm {branch}")

    def shell(self, folder, script, status=0, **variables):
        env = {"PATH": f"{self.home}/bin:{PROTOWARD.parent}:{os.environ['PATH']}", "HOME": str(self.home), **variables}
        env |= {f"GIT_{role}_{key}": "a" for role in ["AUTHOR", "COMMITTER"] for key in ["NAME", "EMAIL"]}
        done = subprocess.run(["bash", "-ec", script], cwd=self.home / folder, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, f"{script}\n{done.stdout}")
        return done.stdout

    def run_job(self, branch, commands, status, **variables):
        checkout = [f"git fetch -q origin {branch}", "git checkout -qf FETCH_HEAD"]
        output = self.shell("clone", "\n".join(checkout + commands), status, CI="true", **variables)
        self.assertEqual("TYPE_CHANGED" in output, status == 1, output)

    def test_gitlab(self):
        job = yaml.safe_load(recipe("ci", "GitLab"))["protoward"]
        self.assertEqual(job["stage"], "test")
        self.assertEqual(job["rules"], [{"if": '$CI_PIPELINE_SOURCE == "merge_request_event"'}])
        variables = {name: str(value) for name, value in job["variables"].items()}
        variables |= {"GITLAB_CI": "true", "CI_DEFAULT_BRANCH": "main", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME": "develop"}
        for branch, status in [("safe", 0), ("broken", 1)]:
            self.run_job(branch, job["script"], status, **variables)
            for report in job["artifacts"]["reports"].values():
                (self.home / "clone" / report).unlink()

    def test_buildkite_after_a_tag_has_moved(self):
        [step] = yaml.safe_load(recipe("ci", "Buildkite"))["steps"]
        self.shell("origin", "git tag -f nightly develop")
        variables = {"BUILDKITE": "true", "BUILDKITE_PIPELINE_DEFAULT_BRANCH": "main"}
        for branch, target, status in [("safe", "develop", 0), ("broken", "develop", 1), ("retyped", "", 1), ("fresh", "", 0)]:
            self.run_job(branch, step["commands"], status, BUILDKITE_BRANCH=branch, BUILDKITE_PULL_REQUEST_BASE_BRANCH=target, **variables)

    def test_buildkite_skips_the_tags_that_stop_the_check(self):
        [step] = yaml.safe_load(recipe("ci", "Buildkite"))["steps"]
        pattern = re.search("build.tag =~ /(.*?)/", step["if"])[1]
        self.shell("origin", "git tag v1.0 main && git tag v1.1 develop && git tag v2.0 broken && git tag -f nightly safe")
        variables = {"BUILDKITE": "true", "BUILDKITE_PIPELINE_DEFAULT_BRANCH": "main"}
        for tag, status in [("v1.0", 0), ("v1.1", 0), ("v2.0", 1), ("nightly", 2)]:
            self.run_job(tag, step["commands"], status, BUILDKITE_BRANCH=tag, BUILDKITE_TAG=tag, **variables)
            self.assertEqual(re.search(pattern, tag) is None, status == 2, tag)

    def test_circleci(self):
        steps = yaml.safe_load(recipe("ci", "CircleCI"))["jobs"]["protoward"]["steps"]
        commands = [step["run"] for step in steps if "run" in step]
        for branch, status in [("safe", 0), ("retyped", 1), ("fresh", 0)]:
            self.run_job(branch, commands, status, CIRCLECI="true", CIRCLE_BRANCH=branch)

    def test_default_branch(self):
        self.shell("origin", "git tag v1.0 && git merge -q retyped~1")
        self.shell("clone", "git fetch -q --tags")
        self.shell("clone", "git merge -q origin/main && protoward check", 2, CIRCLECI="true", CIRCLE_BRANCH="main")
        for command in recipe("ci", "Builds of the default branch").splitlines():
            self.run_job("main", [command], 1, CIRCLECI="true", CIRCLE_BRANCH="main")

    def test_branch_of_develop(self):
        self.shell("clone", "git checkout -q broken && git reset -q --soft HEAD~1")
        self.shell("clone", "protoward check --staged")
        self.shell("clone", recipe("ci", "Before each commit", "set-head"))
        self.shell("clone", "protoward check --staged", 1)

    def install_hook(self, name, heading):
        self.write(f"clone/.git/hooks/{name}", recipe("ci", heading, "#!/bin/sh")).chmod(0o755)

    def test_commit_hook(self):
        self.install_hook("pre-commit", "Before each commit")
        self.shell("clone", recipe("ci", "Before each commit", "chmod"))
        self.assertIn("TYPE_CHANGED", self.shell("clone", "git checkout -q origin/retyped . && git commit -m retype", 1))
        self.shell("clone", "git checkout -q origin/safe . && git commit -m add")

    def test_pre_commit_framework(self):
        self.shell("clone", recipe("ci", "Before each commit", "pre-commit install"))
        for name in ["pre-commit", "pre-merge-commit"]:
            self.assertTrue((self.home / "clone/.git/hooks" / name).is_file())

    def test_push_hook(self):
        self.install_hook("pre-push", "Before each push")
        self.shell("clone", "git branch good origin/safe && git branch bad origin/retyped && git tag v2 bad")

        # `main` is checked out, so only the pushed commits show the break.
        self.assertIn("TYPE_CHANGED", self.shell("clone", "git push origin good bad", 1))
        for pushed in ["good", ":good", "v2", "main:unchanged"]:
            self.shell("clone", f"git push origin {pushed}")

        self.shell("clone", "git switch -q bad")
        rejection = self.shell("clone", "git push origin bad", 1)
        self.shell("clone", re.search("`(protoward accept .*?)`", rejection)[1])
        self.shell("clone", "git add .protoward && git commit -qm accept && git push origin bad")

    def test_push_hook_lets_the_first_push_through(self):
        self.shell(".", "git init -q --bare empty")
        self.shell("clone", "git remote remove origin && git remote add origin ../empty")
        self.install_hook("pre-push", "Before each push")
        self.shell("clone", "git push origin main")

        self.shell("clone", f"sed -i s/int32/string/ {SCHEMA} && git commit -qam retype")
        self.assertIn("TYPE_CHANGED", self.shell("clone", "git push origin main", 1))

    def test_push_hook_stops_if_the_remote_does_not_answer(self):
        self.shell("clone", "git remote rename origin other")
        self.install_hook("pre-push", "Before each push")
        self.assertIn("unknown revision", self.shell("clone", "git push other main:new", 1))

    def test_push_hook_skips_an_unrelated_branch(self):
        self.install_hook("pre-push", "Before each push")
        self.shell("clone", "git switch -q --orphan gh-pages && git commit -qm site --allow-empty && git branch bad origin/retyped")
        self.assertIn("TYPE_CHANGED", self.shell("clone", "git push origin gh-pages bad", 1))
        self.shell("clone", "git push origin gh-pages")

    def test_push_hook_stops_at_a_misspelled_branch(self):
        self.shell("origin", "git branch -m main master")
        self.shell("clone", "git fetch -q --prune && git remote set-head origin --auto")
        self.install_hook("pre-push", "Before each push")
        self.assertIn("did you mean `origin/master`", self.shell("clone", "git push origin main:new", 1))

    def test_push_hook_stops_in_a_shallow_clone(self):
        # The first clone lacks `origin/main`, and the second one its common ancestor with the branch.
        for option in ["--single-branch", "--no-single-branch"]:
            self.shell(".", f'rm -rf clone && git clone -q --depth 1 {option} -b retyped "file://$PWD/origin" clone')
            self.install_hook("pre-push", "Before each push")
            rejection = self.shell("clone", "git push origin HEAD:new", 1)
            self.shell("clone", re.search("`(git fetch .*?)`", rejection)[1])
            self.assertIn("TYPE_CHANGED", self.shell("clone", "git push origin HEAD:new", 1))

    def test_saving_a_release(self):
        def save(version, status):
            return self.shell("clone", recipe("histories", "Save releases beside the sources").replace("v1.1", version), status)

        source = self.write("clone/proto/item.proto", 'syntax = "proto3"; message Item { int32 id = 1; }')
        save("v1", 0)
        save("v1", 1)
        source.write_text(source.read_text().replace("int32", "string"))
        rejection = save("v2", 1)
        self.assertFalse((self.home / "clone/history/v2").exists())

        self.shell("clone", re.search("`(protoward accept .*?)`", rejection)[1])
        save("v2", 0)
        self.assertEqual((self.home / "clone/history/v2/item.proto").read_text(), source.read_text())

    def test_merge_in_the_job(self):
        self.shell("clone", "git checkout -q origin/retyped")
        self.write("origin/README", "")
        self.shell("origin", "git add . && git commit -qm later")
        self.shell("clone", recipe("ci", "Untrusted pull requests", "FETCH_HEAD"), CI_MERGE_REQUEST_TARGET_BRANCH_NAME="main")
        self.assertTrue((self.home / "clone/README").exists())
        self.assertIn("TYPE_CHANGED", self.shell("clone", recipe("ci", "Untrusted pull requests"), 1))

    def test_bazel(self):
        self.write("origin/proto/common/money.proto", 'syntax = "proto3"; message Money { int32 cents = 1; }')
        self.write("origin/proto/shop/cart.proto", 'syntax = "proto3"; import "proto/common/money.proto"; message Cart { Money total = 1; }')
        self.shell("origin", "git add . && git commit -qm targets")
        self.shell("clone", "git pull -q && mkdir -p bazel-bin/proto/{common,shop}")

        # As in Bazel, each set has only the files of its own target.
        build = f"for name in common/money shop/cart; do '{sys.executable}' -m grpc_tools.protoc -I. -o bazel-bin/proto/$name-descriptor-set.proto.bin proto/$name.proto; done"
        self.shell("clone", f"{build}\n{recipe('builds', 'Bazel')}")
        self.shell("clone", "sed -i s/int32/string/ proto/common/money.proto")
        self.assertIn("TYPE_CHANGED", self.shell("clone", f"{build}\n{recipe('builds', 'Bazel')}", 1))

    def test_trusted_settings(self):
        self.shell("origin", "touch protoward.toml && git add . && git commit -qm settings")
        self.shell("clone", "git fetch -q && git checkout -q retyped")
        self.write("clone/protoward.toml", 'strategy = "ALWAYS_COMPATIBLE"')
        self.assertIn("TYPE_CHANGED", self.shell("clone", recipe("ci", "Untrusted pull requests", "mktemp"), 1))

    def test_maven_with_two_modules(self):
        modules = "<modules><module>orders</module><module>app</module></modules>"
        self.write("clone/pom.xml", POM.format(name="shop", body=f"{modules}<build><plugins>{recipe('builds', 'Maven')}</plugins></build>"))
        for name in ["orders", "app"]:
            parent = "<parent><groupId>shop</groupId><artifactId>shop</artifactId><version>1</version></parent>"
            self.write(f"clone/{name}/pom.xml", POM.format(name=name, body=parent))

        # Maven needs the user's settings for downloads, but not the variables of the CI system that runs this test.
        kept = {name: value for name, value in os.environ.items() if re.match("HOME|JAVA_|MAVEN_", name)}
        for branch, status in [("safe", 0), ("retyped", 1)]:
            output = self.shell("clone", f"git checkout -q {branch} && mvn -q -B validate", status, **kept)
            self.assertEqual(output.count("compatible with" if status == 0 else "error[TYPE_CHANGED]"), 1, output)

        self.assertIn("not a git repository", self.shell("clone", "rm -rf .git && mvn -q -B validate", 1, **kept))
        self.shell("clone", "mvn -q -B validate -Dexec.skip", **kept)

    def test_man_pages(self):
        example = self.shell(".", "protoward man --help").split("`man protoward-check`:\n")[1].split("\n\n")[0]
        self.shell(".", example)
        self.assertTrue((self.home / ".local/share/man/man1/protoward-check.1").is_file())

    def test_readme_on_pypi_has_no_relative_links(self):
        readme = self.shell(".", f"'{Path.cwd()}/.ci/pypi-readme' shop/protoward v1 < '{Path.cwd()}/README.md'")
        self.assertIn("](https://raw.githubusercontent.com/shop/protoward/v1/docs/finding.svg)", readme)
        self.assertEqual(re.findall(r"\]\((?!https://).*?\)", readme), [])


if __name__ == "__main__":
    unittest.main()
