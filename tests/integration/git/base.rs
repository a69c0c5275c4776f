//! Default baseline selection in CI, in hooks and locally.
//!
//! ```text
//! m1 -- m2 -- m3 -- m4 -- m5    main; m5 also merges s1, an old side branch that starts at m1
//!        \    | \
//!         d1  f1 t1 -- t2 -- t3    topic; t3 also merges s2, another old side branch that starts at m1
//! ```
//!
//! d1 is the branch develop. f1 was on main until a force push removed it. `merge` merges topic into m4, as CI does for a pull
//! request; `swap` is the same merge with its parents swapped. x1 -- x2 is an unrelated history without schemas.
//!
//! Each case names the expected baseline and runs twice. First, only that commit differs from the
//! schema under test (exit code 1). Then, only that commit matches it (exit code 0). Choosing any
//! other baseline produces the wrong exit code.

use std::collections::BTreeSet;
use std::fs;

use rayon::prelude::*;

use super::{Scratch, record_source};
use crate::support::random::is_small_sample;

const ITEM: &str = "syntax = \"proto3\";\npackage ci;\nmessage Item {}\n";

/// Commits and their parents.
const HISTORY: [(&str, &[&str]); 16] = [
    ("m1", &[]),
    ("s1", &["m1"]),
    ("s2", &["m1"]),
    ("m2", &["m1"]),
    ("d1", &["m2"]),
    ("m3", &["m2"]),
    ("f1", &["m3"]),
    ("m4", &["m3"]),
    ("m5", &["m4", "s1"]),
    ("t1", &["m3"]),
    ("t2", &["t1"]),
    ("t3", &["t2", "s2"]),
    ("merge", &["m4", "t3"]),
    ("swap", &["t3", "m4"]),
    ("x1", &[]),
    ("x2", &["x1"]),
];

/// Creates the repository to clone, and a file with a shell variable for each commit.
const ORIGIN: &str = "
git init -q --bare -b main --template= ../origin
git -C ../origin config uploadpack.allowFilter true
git -C ../origin fast-import --quiet <../history
git -C ../origin for-each-ref --format='%(refname:lstrip=2)=%(objectname)' refs/commits >../commits
";

/// Shell functions that the cases use. `$head` is the commit under test; `$m1` and so on are the others.
const FUNCTIONS: &str = r#"
# Repositories, as CI systems and users create them.
main_at() { git -C ../origin update-ref refs/heads/main $1; }
init() { git init -q; git remote add origin "file://$PWD/../origin"; }
all() { init; git fetch -q "$@" origin '+refs/heads/*:refs/remotes/origin/*' $head; git checkout -q $head; }
only() { init; git fetch -q --depth=$2 origin +$head:refs/remotes/$1; git checkout -q $head; }
reused() { init; git fetch -q origin +$1:refs/remotes/origin/main; git fetch -q origin +$head:refs/pipelines/7; git checkout -q $head; }
fetch() { git fetch -q --depth=1 origin $1; }
fetch_main() { git fetch -q --depth=${1:-2147483647} origin +refs/heads/main:refs/remotes/origin/main; }
clone() { git clone -q "$@" "file://$PWD/../origin" .; }
topic() { clone; git checkout -q topic; }
worktree() { clone; git worktree add -q ../tree topic; cd ../tree; }
tag() { git tag v$1 $2; }
edit() { printf %s "$schema" >proto/rec.proto; }

# Variables. Those of pull requests are misleading: base.sha can be out of date, and `before` is the previous tip of topic.
zeros=0000000000000000000000000000000000000000
github() { # EVENT REF COMMIT-BEFORE [TARGET [COMMIT]]
  export CI=true GITHUB_ACTIONS=true GITHUB_EVENT_NAME=$1 GITHUB_SHA=${5:-$head} GITHUB_REF=refs/$2 GITHUB_REF_NAME=${2#*/}
  export GITHUB_REF_TYPE=branch GITHUB_BASE_REF=$4 GITHUB_EVENT_PATH="$PWD/../event-$$"
  case $2 in tags/*) GITHUB_REF_TYPE=tag ;; esac
  printf '{"before": "%s", "pull_request": {"base": {"sha": "%s"}}, "repository": {"default_branch": "main"}}' \
    "$3" "$3" >../event-$$
}
pull() { github pull_request pull/7/merge $t2 ${1:-main} $merge; }
azure() { export TF_BUILD=True "$@"; } # does not set CI
ci() { export CI=true "$@"; }
gitlab() { ci GITLAB_CI=true CI_DEFAULT_BRANCH=main CI_COMMIT_BEFORE_SHA=$zeros "$@"; }
merge_request() { gitlab CI_MERGE_REQUEST_TARGET_BRANCH_NAME=main CI_MERGE_REQUEST_DIFF_BASE_SHA=$m3; }
jenkins() { ci JENKINS_URL=http://jenkins/ "$@"; }
buildkite() { ci BUILDKITE=true BUILDKITE_PIPELINE_DEFAULT_BRANCH=main BUILDKITE_PULL_REQUEST_BASE_BRANCH= "$@"; }
hook() { export PRE_COMMIT=1 GIT_INDEX_FILE=.git/index; }
worktree_hook() { export PRE_COMMIT=1 GIT_DIR="$(git rev-parse --absolute-git-dir)"; export GIT_INDEX_FILE="$GIT_DIR/index"; }
from_to() { export PRE_COMMIT=1 PRE_COMMIT_FROM_REF=$1 PRE_COMMIT_TO_REF=$2 $3; }
"#;

/// Columns: name, commit under test (`edit` for uncommitted changes), expected baseline, clone
/// setup, and environment. Without a baseline, the check either passes because nothing is new, or
/// fails with the error quoted on the next line.
const CASES: &str = r"
GitHub: pull request                    | merge | m4   | all | pull
GitHub: pull request, depth 1           | merge | fail | only pull/7/merge 1 | pull
  this clone has no `origin/main`
GitHub: pull request, main fetched      | merge | m4   | only pull/7/merge 1; fetch_main | pull
GitHub: pull request, depth 2           | merge | m4   | main_at $m4; only pull/7/merge 2; fetch_main 1 | pull
GitHub: pull request, its last commit   | t3    | m3   | all | pull
GitHub: pull request to develop         | t3    | m2   | all | pull develop
GitHub: pull_request_target             | m5    | fail | all | github pull_request_target heads/main $d1 develop
  the target branch, not the pull request
GitHub: pull_request_target, its commit | t3    | m2   | all | github pull_request_target heads/main $d1 develop $m5
GitHub: merge queue                     | merge | m4   | main_at $m4; all | github merge_group heads/gh-readonly-queue/main/pr-7
GitHub: push to a branch                | t3    | m3   | all | github push heads/topic $t2
GitHub: first push of a branch          | t3    | m3   | all | github push heads/topic $zeros
GitHub: new branch, no commits          | m4    | pass | all | github push heads/new $zeros
GitHub: push to main                    | m5    | m3   | all | github push heads/main $m3
GitHub: push to main, depth 1           | m5    | fail | only origin/main 1 | github push heads/main $m3
  the commit before this push
GitHub: push to main, `before` fetched  | m5    | m3   | only origin/main 1; fetch $m3 | github push heads/main $m3
GitHub: force push to main              | m5    | fail | all | github push heads/main $f1
  the commit before this push
GitHub: force push, `before` fetched    | m5    | f1   | all; fetch $f1 | github push heads/main $f1
GitHub: first push to main              | m2    | fail | main_at $m2; all | github push heads/main $zeros
  cannot tell which commits are new
GitHub: first commit, depth 1           | m1    | pass | main_at $m1; only origin/main 1 | github schedule heads/main
GitHub: tag                             | m5    | m3   | all; tag 1 $m3; tag 2 $m5 | github push tags/v2 $zeros
GitHub: tag on a branch                 | t3    | t1   | all; tag 1 $t1; tag 2 $t3 | github push tags/v2 $zeros
GitHub: tag, depth 1                    | m5    | fail | only origin/main 1; tag 2 $m5 | github push tags/v2 $zeros
  the release before `v2`
GitHub: tag, no earlier one             | m4    | fail | all; tag 1 $m4 | github push tags/v1 $zeros
  the release before `v1`
GitHub: tag, compared with all          | m5    | m3   | all; tag 1 $m3; tag 2 $m5 | github push tags/v2 $zeros; set -- --against 'git:v*'
GitHub: tag after a release candidate   | m5    | t1   | all; tag 1.5.0 $t1; tag 1.6.0-rc1 $m4; git tag nightly-2026 $m4; git tag go/v1.5.9 $m4 | github push tags/v1.6.0 $zeros
GitHub: tag of a release candidate      | m5    | m4   | all; tag 1.5.0 $m3; tag 1.6.0-rc1 $m4 | github push tags/v1.6.0-rc2 $zeros
GitHub: tag, with --against             | m5    | m4   | all | github push tags/v1 $zeros; set -- --against git:HEAD~1
GitHub: schedule                        | m5    | fail | all | github schedule heads/main
  cannot tell which commits are new
GitHub: started by hand on a branch     | t3    | m3   | all | github workflow_dispatch heads/topic

GitLab: merge request                   | t3    | m3   | all | merge_request
GitLab: merge request, only its branch  | t3    | m3   | only origin/topic 20 | merge_request
GitLab: merge request, main fetched     | t3    | m3   | only origin/topic 20; fetch_main | merge_request
# Here `git merge-base` prints m1 and reports no error.
GitLab: merge request, depth 3          | t3    | m3   | all --depth=3 | merge_request
GitLab: merged results                  | merge | m4   | all | merge_request
GitLab: push to a branch                | t3    | m3   | all | gitlab CI_COMMIT_BRANCH=topic CI_COMMIT_BEFORE_SHA=$t2
GitLab: reused clone                    | t3    | fail | reused $m2 | gitlab CI_COMMIT_BRANCH=topic
  `origin/main` may be outdated
GitLab: reused clone, main fetched      | t3    | m3   | reused $m2; fetch_main | gitlab CI_COMMIT_BRANCH=topic
GitLab: reused clone, main unchanged    | t3    | m3   | main_at $m3; reused $m3; git fetch -q origin main | gitlab CI_COMMIT_BRANCH=topic
# The real main may have merged a part of the branch since.
GitLab: reused clone, past the fork     | t3    | fail | reused $m4 | gitlab CI_COMMIT_BRANCH=topic
  `origin/main` may be outdated
GitLab: reused clone, a tag follows     | t3    | fail | reused $m2; git -C ../origin tag v1 $m2; git fetch -q origin topic:refs/t | gitlab
  `origin/main` may be outdated
GitLab: reused clone, with --against    | t3    | fail | reused $m2 | merge_request; set -- --against git:origin/main...
  `origin/main` may be outdated
GitLab: --against has the named base    | t3    | m3   | reused $m4 | merge_request; set -- --against git:origin/main...
GitLab: reused clone, against a commit  | t3    | t1   | reused $m2 | gitlab CI_COMMIT_BRANCH=topic; set -- --against git:$t1
GitLab: reused clone, no commits        | m4    | pass | reused $m5 | gitlab CI_COMMIT_BRANCH=new
GitLab: reused clone, merge request     | t3    | m3   | reused $m3 | merge_request
GitLab: reused clone, a range           | t3    | t1   | reused $m2 | gitlab CI_COMMIT_BRANCH=topic; from_to $t1 HEAD
GitLab: branch, up to date              | t3    | m3   | main_at $m3; all | gitlab CI_COMMIT_BRANCH=topic
GitLab: branch, fresh clone             | t3    | m3   | topic | gitlab CI_COMMIT_BRANCH=topic
GitLab: no depth, another fetch         | t3    | m3   | all; git fetch -q origin develop | gitlab CI_COMMIT_BRANCH=topic GIT_DEPTH=0
GitLab: default branch develop          | t3    | m2   | all | gitlab CI_COMMIT_BRANCH=topic CI_DEFAULT_BRANCH=develop
GitLab: new branch, no commits          | m4    | pass | all | gitlab CI_COMMIT_BRANCH=new
GitLab: push to main                    | m5    | m3   | all | gitlab CI_COMMIT_BRANCH=main CI_COMMIT_BEFORE_SHA=$m3
GitLab: schedule                        | m5    | fail | all | gitlab CI_COMMIT_BRANCH=main CI_PIPELINE_SOURCE=schedule
  cannot tell which commits are new
GitLab: first push to main              | m2    | fail | main_at $m2; all | gitlab CI_COMMIT_BRANCH=main CI_PIPELINE_SOURCE=push
  cannot tell which commits are new
GitLab: tag                             | m5    | m3   | git -C ../origin tag v1 $m3; all | gitlab CI_COMMIT_TAG=v2
GitLab: tag of an old version           | m5    | m3   | git -C ../origin tag v1.9.0 $m3; all; tag 1.22.0 $m4 | gitlab CI_COMMIT_TAG=v1.9.1
GitLab: old version, compared with all  | m5    | m3   | git -C ../origin tag v1.9.0 $m3; all; tag 1.22.0 $m4 | gitlab CI_COMMIT_TAG=v1.9.1; set -- --against 'git:v*'

Jenkins: pull request                   | merge | m4   | all | jenkins CHANGE_TARGET=main BRANCH_NAME=PR-7
Jenkins: branch                         | t3    | m3   | all | jenkins BRANCH_NAME=topic GIT_PREVIOUS_SUCCESSFUL_COMMIT=$t2
Jenkins: branch, only its branch        | t3    | fail | only origin/topic 20 | jenkins BRANCH_NAME=topic
  cannot find the default branch
Jenkins: main after a failed build      | m5    | m3   | all | jenkins GIT_PREVIOUS_COMMIT=$m4 GIT_PREVIOUS_SUCCESSFUL_COMMIT=$m3
Azure: pull request                     | merge | m4   | all | azure SYSTEM_PULLREQUEST_TARGETBRANCH=refs/heads/main
Azure: push to main                     | m5    | fail | all | azure
  cannot tell which commits are new
Azure: tag                              | m5    | m3   | all; tag 1 $m3 | azure BUILD_SOURCEBRANCH=refs/tags/v2
Bitbucket: pull request                 | swap  | m4   | all | ci BITBUCKET_BUILD_NUMBER=12 BITBUCKET_PR_DESTINATION_BRANCH=main
Bitbucket: push to main                 | m5    | fail | all | ci BITBUCKET_BUILD_NUMBER=12 BITBUCKET_BRANCH=main
  cannot tell which commits are new
Buildkite: pull request to develop      | t3    | m2   | all | buildkite BUILDKITE_PULL_REQUEST_BASE_BRANCH=develop
Buildkite: default branch develop       | t3    | m2   | all | buildkite BUILDKITE_PIPELINE_DEFAULT_BRANCH=develop
Buildkite: reused clone                 | t3    | fail | reused $m2 | buildkite BUILDKITE_PULL_REQUEST_BASE_BRANCH=main
  `origin/main` may be outdated
Buildkite: another branch fetched       | t3    | fail | reused $m2; git fetch -q origin develop | buildkite
  `origin/main` may be outdated
Buildkite: everything fetched           | t3    | m3   | reused $m2; git fetch -q --tags origin | buildkite
Buildkite: tag, reused clone            | m5    | fail | reused $m2; tag 1 $m2 | buildkite BUILDKITE_TAG=v3
  its other tags may be outdated
Buildkite: tag, only main fetched       | m5    | fail | reused $m2; tag 1 $m2; git fetch -q origin main | buildkite BUILDKITE_TAG=v3
  its other tags may be outdated
Buildkite: tag, tags fetched            | m5    | m4   | reused $m2; tag 1 $m2; git -C ../origin tag v2 $m4; git fetch -q --tags origin | buildkite BUILDKITE_TAG=v3
GitLab: tag, reused clone               | m5    | m4   | reused $m2; tag 2 $m4; tag 3 $m5 | gitlab CI_COMMIT_TAG=v3
Buildkite: push to main                 | m5    | fail | all | buildkite
  cannot tell which commits are new
CircleCI: branch                        | t3    | m3   | all | ci CIRCLECI=true
CircleCI: branch, contents missing      | t3    | fail | clone --filter=blob:none -b topic; git remote set-url origin gone | ci
  cannot read the object
CircleCI: branch fetched after cloning  | t3    | m3   | main_at $m3; clone; git fetch -q origin topic; git checkout -q $head | ci CIRCLECI=true
CircleCI: push to main                  | m5    | fail | all | ci CIRCLECI=true
  cannot tell which commits are new

pre-commit: staged change on main       | edit  | m5   | clone; edit; git add . | hook
pre-commit: staged change on a branch   | edit  | m3   | topic; edit; echo >> proto/order.proto; git add . | hook
pre-commit: a schema deleted            | edit  | m5   | clone; edit; git add .; git rm -q proto/item.proto | hook
pre-commit: staged in a linked worktree | edit  | m3   | worktree; edit; echo >> proto/order.proto; git add . | cd ../tree; worktree_hook
pre-commit: no schemas                  | x2    | pass | main_at $x1; all | hook
pre-commit: --all-files, pull request   | merge | m4   | all | pull; export PRE_COMMIT=1
pre-commit: a range                     | t3    | t1   | topic | from_to $t1 HEAD
pre-commit: range not checked out       | t3    | m3   | clone | from_to origin/main origin/topic
pre-commit: empty range after a push    | m5    | m3   | clone | github push heads/main $m3; from_to origin/HEAD HEAD
pre-commit: push, not checked out       | t3    | m3   | clone | from_to $t2 $t3 PRE_COMMIT_REMOTE_BRANCH=refs/heads/topic

local: branch                           | t3    | m3   | topic |
local: detached HEAD                    | t3    | m3   | topic; git checkout -q --detach |
local: branch, in a subdirectory        | t3    | m3   | topic | cd proto
local: linked worktree                  | t3    | m3   | worktree | cd ../tree
local: branch that left develop         | t3    | m2   | topic; git remote set-head origin develop |
local: main with unpushed commits       | m5    | m3   | main_at $m3; clone; git pull -q origin $m5 |
local: main with an edited file         | edit  | m5   | clone; edit |
local: nothing changed                  | m5    | pass | clone |
local: no remote                        | t3    | m3   | topic; git remote remove origin |
local: default branch never fetched     | t3    | fail | only origin/topic 20 |
  cannot find the default branch
local: unrelated history                | t3    | fail | main_at $x2; topic |
  cannot find where this branch forked from `origin/main`
local: no schemas                       | x2    | fail | main_at $x1; all |
  contains no schema files
";

/// The commit under test, the baseline, whether the schema changed between them, and the clone
/// setup commands.
type Repository = (&'static str, &'static str, bool, &'static str);

/// One run of a case.
struct Check {
    name: &'static str,
    repository: Repository,
    variables: &'static str,
    exit: u8,
    /// An expected substring of the output.
    says: &'static str,
}

#[test]
fn the_right_commit_is_compared() {
    let step = if is_small_sample() { 11 } else { 1 };
    let checks: Vec<Check> = checks().into_iter().step_by(step).collect();
    let repositories: BTreeSet<Repository> = checks.iter().map(|check| check.repository).collect();
    let repositories: Vec<Repository> = repositories.into_iter().collect();

    let scratch = Scratch::new();
    repositories
        .par_iter()
        .enumerate()
        .for_each(|(index, repository)| create(&scratch, index, *repository));

    let failures: Vec<String> = checks
        .par_iter()
        .filter_map(|check| {
            let index = repositories
                .binary_search(&check.repository)
                .expect("created");
            failure(&scratch, index, check)
        })
        .collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn checks() -> Vec<Check> {
    let mut checks = Vec::new();
    let mut lines = CASES
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'));
    while let Some(line) = lines.next() {
        let cells: Vec<&str> = line.splitn(5, '|').map(str::trim).collect();
        let [name, head, base, setup, variables] = cells[..] else {
            panic!("not five cells: {line}")
        };

        let check = |is_changed, exit, says| Check {
            name,
            repository: (head, base, is_changed, setup),
            variables,
            exit,
            says,
        };
        match base {
            "pass" => checks.push(check(false, 0, "")),
            "fail" => checks.push(check(false, 2, lines.next().expect("an error").trim())),
            _ => checks.extend([check(true, 1, ""), check(false, 0, "")]),
        }
    }
    checks
}

/// Runs a check in clone `index`. Returns a failure message if the result is wrong.
fn failure(scratch: &Scratch, index: usize, check: &Check) -> Option<String> {
    let Check {
        name,
        repository,
        variables,
        exit,
        says,
    } = check;
    let command = r#""$protoward" check "$@" && echo "exit code 0" || echo "exit code $?""#;
    let text = run(
        scratch,
        index,
        &format!(". ../commits\n{variables}\n{command}"),
    );

    if text.contains(&format!("exit code {exit}\n")) && text.contains(says) {
        return None;
    }
    Some(format!(
        "{name} {repository:?}: expected exit code {exit} and {says:?}:\n{text}"
    ))
}

/// Creates a repository and its clone.
fn create(scratch: &Scratch, index: usize, (head, base, changed, setup): Repository) {
    let mut lines = Vec::new();
    for (time, (name, parents)) in HISTORY.iter().enumerate() {
        lines.push(format!(
            "commit refs/commits/{name}\ncommitter a <a> {time} +0000\ndata 0"
        ));
        let words = ["from", "merge"].iter().zip(*parents);
        lines.extend(words.map(|(word, parent)| format!("{word} refs/commits/{parent}")));
        if name.starts_with('x') {
            continue;
        }
        let is_as_tested = *name == head || (*name == base) != changed;
        let files = [
            (
                "rec",
                record_source(if is_as_tested { "int64" } else { "string" }),
            ),
            ("item", ITEM.to_owned()),
        ];
        lines.extend(
            files.map(|(file, text)| format!("M 644 inline proto/{file}.proto\ndata <<.\n{text}.")),
        );
    }
    let branches = [("main", "m5"), ("topic", "t3"), ("develop", "d1")];
    lines.extend(
        branches
            .map(|(name, commit)| format!("reset refs/heads/{name}\nfrom refs/commits/{commit}")),
    );
    scratch.write(&format!("{index}/history"), &(lines.join("\n") + "\n"));
    fs::create_dir(scratch.path.join(format!("{index}/repo"))).expect("a directory");
    let text = run(
        scratch,
        index,
        &format!("{ORIGIN}echo 'head=${head}' >>../commits\n. ../commits\n{setup}\necho ready"),
    );
    assert!(text.contains("ready"), "{setup}: {text}");
}

/// Runs commands in a clone. Returns their output.
fn run(scratch: &Scratch, index: usize, commands: &str) -> String {
    let mut shell = scratch.command("sh", &format!("{index}/repo"));
    shell
        .env("protoward", env!("CARGO_BIN_EXE_protoward"))
        .env("schema", record_source("int64"));
    let output = shell
        .args(["-ec", &format!("{FUNCTIONS}{commands}")])
        .output()
        .expect("a shell");
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
}
