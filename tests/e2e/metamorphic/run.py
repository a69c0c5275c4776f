#!/usr/bin/env python3
"""Generates small Protobuf and Avro repositories, and checks relations between runs that need no oracle.

usage: run.py BIN [--seed N] [--cases N] [--show N] [--keep DIR]

A case is one edit to one declaration, at most one background (in both versions), one or two distractions (in the change), and a relation:
  break   a certain break still fails            order   stricter settings never pass more; FULL is BACKWARD and FORWARD
  safe    a safe edit still passes               accept  `accept` makes the check pass, and a second break fails it again
  routes  all ways to pass the pair agree        fix     `--fix` makes nothing worse, and hides no break
Failures are shrunk and grouped. --keep DIR saves old/, new/ and commands.txt for each group. Needs the package grpcio-tools.
`is_ambiguous` and `still_fails` say what is deliberately not asserted.
"""
import argparse, json, os, posixpath, random, shutil, subprocess, sys, tempfile
from collections import Counter, defaultdict, namedtuple
from copy import deepcopy
from dataclasses import dataclass
from functools import cache, partial
from pathlib import Path

Case = namedtuple("Case", "relation form root target edit steps")
IDENTITY = {f"GIT_{who}_{what}": "a" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}
FORMS = ["proto"] * 4 + ["avsc", "inline", "avdl"]  # `inline` is .avsc files that each embed the types they use
ROOTS = ["schemas", "", "src/main/idl", "services/orders/api"]
RECORDS = ["Shipped", "Order", "Money"]  # used by nothing, by a service, and by two records
LAYOUT = {"common/money": "Money", "shop/order": "Status Order", "shop/events": "Shipped Refunded", "rpc/orders": "Orders", "hr/staff": "Staff"}
MEMBERS = {
    "Money": "currency:string units:int issuer:string exact:boolean", "Status": "UNKNOWN: OPEN: PAID:",
    "Order": "buyer:string count:int note:string total:Money status:Status", "Orders": "Place:Order Cancel:Order Amend:Order",
    "Shipped": "carrier:string grams:int depot:string fragile:boolean", "Refunded": "cause:string days:int amount:Money",
    "Staff": "badge:string floor:int", "Coupon": "code:string percent:int",
}


@dataclass
class File:
    stem: str  # the path below the root, without an extension
    package: str
    types: list
    imports: tuple = ()  # in addition to those that its types need


class Tree:
    """One version of a repository. Types are identified by their original names."""

    def __init__(self, case):
        self.case, self.form, self.root, self.target = case, case.form, case.root, case.target
        self.names = {key: key for key in MEMBERS}
        self.members = {key: [dict(zip(("name", "type"), member.split(":")), number=at) for at, member in enumerate(text.split(), key != "Status")]
                        for key, text in MEMBERS.items()}
        self.files = [File(f"acme/{stem}", "acme." + stem.split("/")[0], keys.split()) for stem, keys in LAYOUT.items()]
        if self.form != "proto":
            self.files.remove(self.owner("Orders"))
        if self.form in ("avsc", "inline"):
            self.files = [File(sibling(file, key), file.package, [key]) for file in self.files for key in file.types]
        self.frozen, self.mirrors, self.newline = {}, [], "\n"  # texts that edits do not reach; other roots that they do reach

    def owner(self, key):
        return next(file for file in self.files if key in file.types)

    def written(self):
        embedded = {"Money", "Status"} if self.form == "inline" else set()
        return [file for file in self.files if any(self.members[key] for key in set(file.types) - embedded)]

    def edit(self):
        EDITS[self.case.edit][3](self.members[self.target])
        return self

    @property
    def home(self):
        """The file that shows the edit."""
        return self.owner(self.target if self.owner(self.target) in self.written() else "Order")

    def name(self, stem):
        return f"{stem}.{self.form.replace('inline', 'avsc')}"

    def type(self, key):
        if key in MEMBERS:
            return f"{self.owner(key).package}.{self.names[key]}"
        return {"int": "int32", "long": "int64", "boolean": "bool"}.get(key, key) if self.form == "proto" else key

    def imports(self, file):
        used = [self.owner(m["type"]) for key in file.types for m in self.members[key] if m["type"] in MEMBERS]
        return sorted({self.name(other.stem) for other in used if other is not file} | set(file.imports))

    def proto(self, key):
        kind, line = {"Status": ("enum", "{name} = {number}"), "Orders": ("service", "rpc {name}({0}) returns ({0})")}.get(
            key, ("message", "{0} {name} = {number}"))
        return f"{kind} {self.names[key]} {{\n" + "".join(f"  {line.format(self.type(m['type']), **m)};\n" for m in self.members[key]) + "}\n"

    def avdl(self, key):
        if key == "Status":
            return f"enum {self.names[key]} {{ {', '.join(m['name'] for m in self.members[key])} }}\n"
        fields = (f"  {self.type(m['type'])} {m['name']}{' = 0' * ('default' in m)};\n" for m in self.members[key])
        return f"record {self.names[key]} {{\n{''.join(fields)}}}\n"

    def avsc(self, key, defined):
        if key not in MEMBERS or key in defined:
            return ["null", key[:-1]] if key.endswith("?") else self.type(key)
        defined.add(key)
        head = {"name": self.names[key], "namespace": self.owner(key).package}
        if key == "Status":
            return {"type": "enum", **head, "symbols": [m["name"] for m in self.members[key]]}
        fields = [{k: self.avsc(v, defined) if k == "type" else v for k, v in m.items() if k != "number"} for m in self.members[key]]
        return {"type": "record", **head, "fields": fields}

    def text(self, file):
        if self.form == "proto":
            imports = "".join(f'import "{name}";\n' for name in self.imports(file))
            return f'syntax = "proto3";\npackage {file.package};\n{imports}' + "".join(map(self.proto, file.types))
        if self.form == "avdl":
            imports = "".join(f'import idl "{posixpath.relpath(f"/{name}", "/" + sibling(file, ""))}";\n' for name in self.imports(file))
            return f"namespace {file.package};\n{imports}" + "".join(map(self.avdl, file.types))
        defined = set() if self.form == "inline" else set(MEMBERS) - set(file.types)
        schemas = [self.avsc(key, defined) for key in file.types if key not in defined]
        return json.dumps(schemas if len(schemas) > 1 else schemas[0], indent=1) + "\n"

    def below(self, root, files=None):
        return {posixpath.join(root, self.name(file.stem)): self.text(file).replace("\n", self.newline) for file in files or self.written()}

    def render(self):
        return {"app/README": "", **self.frozen, **{path: text for root in [self.root, *self.mirrors] for path, text in self.below(root).items()}}


def sibling(file, name):
    return posixpath.join(posixpath.dirname(file.stem), name)


# Edits change the members of the target: name -> (kind, language or None for both, targets, function).
EDITS = {
    "retype": ("break", None, RECORDS, lambda members: members[0].update(type="double")),
    "renumber": ("break", "proto", RECORDS, lambda members: members[0].update(number=20)),
    "remove-method": ("break", "proto", ["Orders"], lambda members: members.pop()),
    "add-required": ("break", "avro", RECORDS, lambda members: members.append(dict(name="region", type="string"))),
    "remove-symbol": ("break", "avro", ["Status"], lambda members: members.pop()),
    "delete-service": ("deletion", "proto", ["Orders"], lambda members: members.clear()),
    "nothing": ("safe", None, RECORDS, lambda members: None),
    "add-optional": ("safe", None, RECORDS, lambda members: members.append(dict(name="rank", type="int", number=9, default=0))),
    "add-method": ("safe", "proto", ["Orders"], lambda members: members.append(dict(name="Track", type="Order"))),
    "remove-field": ("fixable", "proto", RECORDS, lambda members: members.pop(2)),
    "add-nullable": ("fixable", "avro", RECORDS, lambda members: members.append(dict(name="memo", type="string?"))),
    "widen": ("depends", None, RECORDS, lambda members: members[1].update(type="long")),
    "rename-member": ("depends", None, [*RECORDS, "Status"], lambda members: members[2].update(name="other")),
}


def split(tree, _):
    home = tree.owner(tree.target)
    home.types.remove(tree.target)
    tree.files.append(File(sibling(home, "part"), home.package, [tree.target]))


def merge(tree, _):
    parts = [file for file in tree.written() if file.package == tree.home.package]
    merged = File(sibling(tree.home, "all"), tree.home.package, [key for file in parts for key in file.types])
    tree.files = [file for file in tree.files if file not in parts] + [merged]


def repackage(tree, package, only_home=False):
    for file in [tree.home] if only_home else [file for file in tree.files if file.package == tree.home.package]:
        file.package, file.stem = package, f"{package.replace('.', '/')}/{posixpath.basename(file.stem)}"


def add_next_package(tree, _):
    """Adds a `v2` package with the same simple names, and an incompatible field."""
    other = deepcopy(tree)
    repackage(other, tree.owner(tree.target).package + ".v2")
    for key in {"Order", "Shipped", "Money"} & set(other.home.types):
        other.members[key][1]["type"] = "string"
    tree.frozen.update(other.below(tree.root, [file for file in other.written() if file.package == other.home.package]))


def copy_old(place, everything, tree, old):
    imported = [file for file in old.files if old.form == "avdl" and old.name(file.stem) in old.imports(old.home)]  # by relative path
    tree.frozen.update(old.below(place, old.written() if everything else [old.home, *imported]))


def leave_behind(tree, old):
    copy_old(old.root, False, tree, old)
    tree.home.stem = sibling(tree.home, "current/" + posixpath.basename(tree.home.stem))


def consolidate(tree, old):
    """Replaces two copies by one. The baseline's other copy already had the edit."""
    old.frozen.update(deepcopy(old).edit().below("apps/idl"))
    tree.root = "shared"


def keep_only_needed(tree, _):
    needed = {tree.home.stem} | {tree.owner(key).stem for key in ("Money", "Status", "Order") if tree.target != "Shipped" or key == "Money"}
    tree.files = [file for file in tree.files if file.stem in needed]


# Steps change `tree`, and may copy from the baseline `old`. ANYTIME steps are distractions, and also backgrounds named `had-…`.
ANYTIME = {
    **{f"copy-in-{place}": partial(copy_old, place, False) for place in ("archive", "testdata")},
    **{f"all-copied-to-{place}": partial(copy_old, place, True) for place in ("legacy", "vendor")},
    "mirror": lambda tree, _: tree.mirrors.append("clients/java"),
    "next-package": add_next_package,
    "invalid-file": lambda tree, _: tree.frozen.update({posixpath.join(tree.root, tree.name("draft")): "{ unfinished\n"}),
    "invalid-fixture": lambda tree, _: tree.frozen.update({tree.name("tests/bad"): "{ unfinished\n"}),
    "missing-import": lambda tree, _: setattr(tree.home, "imports", ("absent/options.proto",) * (tree.form == "proto")),
    "other-language": lambda tree, _: tree.frozen.update(
        {"misc/Hash.avsc": '{"type": "fixed", "name": "Hash", "size": 8}'} if tree.form == "proto" else {"misc/ping.proto": "message Ping {}"}),
}
BACKGROUNDS = {
    **{f"had-{name}": step for name, step in ANYTIME.items()},
    "had-few-files": keep_only_needed,
    "had-snapshots": lambda tree, _: tree.frozen.update({**tree.below("releases/v1"), **tree.below("releases/v2")}),
    "had-numbered-name": lambda tree, _: setattr(tree.home, "stem", tree.home.stem + "_v1"),
    "had-vendored-money": lambda tree, _: setattr(tree.owner("Money"), "stem", "third_party/money"),
}
DISTRACTIONS = {
    **ANYTIME,
    "move-file": lambda tree, _: setattr(tree.home, "stem", "core/" + posixpath.basename(tree.home.stem)),
    "rename-file": lambda tree, _: setattr(tree.home, "stem", sibling(tree.home, "model")),
    "number-file": lambda tree, _: setattr(tree.home, "stem", tree.home.stem.removesuffix("_v1") + "_v2"),
    "move-root": lambda tree, _: setattr(tree, "root", "contracts"),
    "split": split, "merge": merge, "leave-behind": leave_behind, "consolidate": consolidate,
    "rename-package": lambda tree, _: repackage(tree, "acme.store"),
    "move-to-package": lambda tree, _: repackage(tree, "acme.hr", only_home=True),
    "rename-type": lambda tree, _: tree.names.update({tree.target: tree.target + "Info"}),
    "add-file": lambda tree, _: tree.files.append(File(sibling(tree.home, "coupon"), tree.home.package, ["Coupon"])),
    "delete-file": lambda tree, _: setattr(tree, "files", [file for file in tree.files if file.types != ["Staff"]]),
    "delete-copies": lambda tree, old: (tree.mirrors.clear(), [tree.frozen.pop(path, None) for path in old.frozen if "rpc/v2/" not in path]),
    "add-snapshot": lambda tree, _: tree.mirrors.append("releases/v3"),
    "convert": lambda tree, _: setattr(tree, "form", {"avsc": "avdl", "avdl": "inline", "inline": "avsc"}.get(tree.form, "proto")),
    "crlf": lambda tree, _: setattr(tree, "newline", "\r\n"),
}
OLD_COPIES = {"had-copy-in-archive", "had-all-copied-to-legacy", "had-snapshots"}  # outside test and vendor directories


def versions(case):
    old = Tree(case)
    for step in filter(BACKGROUNDS.get, case.steps):
        BACKGROUNDS[step](old, old)
    new = deepcopy(old)
    for step in filter(DISTRACTIONS.get, case.steps):
        DISTRACTIONS[step](new, old)
    return old, new.edit()


def is_ambiguous(case):
    def has(*steps):
        return not set(steps).isdisjoint(case.steps)

    renames, keeps_old = has("rename-package", "move-to-package", "rename-type"), has("copy-in-archive", "all-copied-to-legacy", "leave-behind")
    if case.form == "avdl" and has("convert") and has("next-package", "had-next-package", "leave-behind"):  # These would lose their imports.
        return True
    if case.relation == "safe":  # The names of Avro types and of services are not neutral.
        return has("invalid-file") or renames and (case.form != "proto" or case.target == "Orders")
    if case.relation == "accept" and case.target == "Orders" and renames:  # An accepted rename of a service has no old clients left.
        return True
    if case.edit == "delete-service":  # Deleting a file and adding a copy is a move.
        return keeps_old or has("copy-in-testdata", "all-copied-to-vendor")
    # A new name may be a new type: if production keeps the old one, or if an unused message loses its name, or its package and its file.
    has_old = keeps_old or has(*OLD_COPIES)
    is_unused = case.form == "proto" and (case.target == "Shipped" or case.target == "Order" and has("had-few-files"))
    is_untraceable = has("rename-type") or has("move-to-package") and has("rename-file", "number-file", "split", "merge")
    return case.relation in ("break", "accept") and (renames and has_old or is_unused and is_untraceable)


class Sandbox:
    """A temporary directory, and a log of the commands that ran in it."""

    def __init__(self, binary, top):
        self.binary, self.top, self.log = binary, top, []
        self.env = {"PATH": os.environ["PATH"], "HOME": str(top), "GIT_CONFIG_NOSYSTEM": "1", **IDENTITY}

    def write(self, folder, tree):
        for entry in (self.top / folder).glob("[!.]*"):
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
        for name, text in tree.render().items():
            (self.top / folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.top / folder / name).write_bytes(text.encode())

    def start(self, program, args, cwd="repo", **env):
        result = subprocess.run([program, *args.split()], cwd=self.top / cwd, env=self.env | env, input="", capture_output=True, text=True, timeout=120)
        self.log.append(f"{cwd}$ {Path(program).name} {args}  # exit {result.returncode} {env or ''}\n{result.stdout}{result.stderr}")
        return result

    def run(self, args, cwd="repo", **env):
        return self.start(self.binary, args, cwd, **env).returncode

    def git(self, *commands):
        for command in commands:
            self.start("git", "-c maintenance.auto=false " + command).check_returncode()

    def propose(self, old, new):
        """Commits `old` to main, and checks `new` in the working tree."""
        self.write("repo", old)
        self.git("init -qb main --template=", "add -A", "commit -qm old")
        self.write("repo", new)
        return self.run("check")

    def compile(self, folder, tree):
        if tree.form != "proto" or tree.frozen or tree.mirrors:
            return False
        args = f"-m grpc_tools.protoc -I {folder}/{tree.root} -o {folder}.binpb {' '.join(tree.below(''))}"
        self.start(sys.executable, args, ".").check_returncode()
        return True


# Each relation returns what went wrong, or None.
def still_fails(box, old, new):
    code, steps = box.propose(old, new), set(new.case.steps)
    if code == 1 or code == 2 and "invalid-file" in steps:
        return None
    # If there is no telling which copy is live, a stop or a warning is enough.
    is_unclear = steps & {"leave-behind", "consolidate"} or new.case.edit == "delete-service" and steps & OLD_COPIES
    return None if is_unclear and (code == 3 or code == 0 and "warning[" in box.log[-1]) else f"exit {code}"


def still_passes(box, old, new):
    return None if (code := box.propose(old, new)) == 0 else f"exit {code}"


def routes_agree(box, old, new):
    expected = box.propose(old, new)
    codes = {"subdirectory": box.run("check", "repo/app")}
    keeps_names = old.type(old.target) == new.type(new.target) and old.home.package == new.home.package
    if new.root and keeps_names and not (old.frozen or old.mirrors or new.frozen or new.mirrors):
        codes["path"] = box.run(f"check {new.root}")
        codes["file"] = box.run(f"check {new.root}/{new.name(new.home.stem)}")
    box.git("checkout -qb topic", "add -A")
    codes["hook"] = box.run("check", GIT_INDEX_FILE=".git/index", PRE_COMMIT="1")
    box.write("repo", old)
    codes["staged"] = box.run("check --staged")
    box.git("commit -qm new --allow-empty")
    codes["revisions"] = box.run("check git:topic --against git:main")
    box.write("repo", new)
    box.git("update-ref refs/remotes/origin/main main", "checkout -q --detach")
    codes["ci"] = box.run("check", CI="true", GITHUB_BASE_REF="main")
    diff = box.start(box.binary, "diff git:main git:topic --format json")
    sections = {entry["section"] for entry in json.loads(diff.stdout or "{}").get("entries", [])}
    codes["diff"] = diff.returncode or (1 if "breaking" in sections else 3 if expected == 3 and "not-compared" in sections else 0)
    box.write("history/v1", old)
    box.write("history/v2", new)
    codes["directories"] = box.run("check v2 --against v1", "history")
    if keeps_names:  # otherwise v1 and v2 may be two APIs
        codes["history"] = box.run("check history", ".")
    if "had-invalid-file" not in new.case.steps:  # an audit also validates the baseline
        codes["audit"] = box.run("audit git:main..topic")
    if box.compile("history/v1", old) and box.compile("history/v2", new):
        codes["descriptors"] = box.run("check v2.binpb --against v1.binpb", "history")
        codes["mixed"] = box.run("check v2 --against v1.binpb", "history")
    others = [f"{route} {code}" for route, code in codes.items() if bool(code) != bool(expected)]
    return f"exit {expected}, but {', '.join(others)}" if others else None


def settings_are_ordered(box, old, new):
    box.write("old", old)
    box.write("new", new)

    @cache
    def fails(profile, strategy, against="old"):
        return box.run(f"check new --against {against} --profile {profile} --strategy {strategy}", ".") != 0

    for weak, strict in [("wire", "standard"), ("standard", "json"), ("json", "api"), ("standard", "confluent")]:
        for strategy in ("BACKWARD", "FORWARD", "FULL"):
            if fails(weak, strategy) and not fails(strict, strategy):
                return f"{weak} fails, but {strict} passes"
        for profile in (weak, strict):
            if fails(profile, "FULL") != (fails(profile, "BACKWARD") or fails(profile, "FORWARD")):
                return f"FULL is not BACKWARD and FORWARD in {profile}"
    box.write("same", new)
    if fails("standard", "FULL") and "invalid-file" not in new.case.steps and not fails("standard", "FULL_TRANSITIVE", "old same"):
        return "FULL_TRANSITIVE forgets the older version"
    return None


def second_breaks(tree):
    """Yields the tree with another break: in the first member of the target, and in its neighbour."""
    for at in (0, 1):
        worse = deepcopy(tree)
        members = worse.members[tree.target]
        if tree.target in RECORDS:
            members[at]["type"] = ["float", "bytes"][at]
        else:
            del members[at]
        yield worse


def accept_is_narrow(box, old, new):
    if box.propose(old, new) != 1 or box.run("accept --reason intended") == 2:
        return None
    if box.run("check") == 1:
        return "still fails after accept"
    for worse in second_breaks(new):
        box.write("repo", worse)
        if box.run("check") == 0:
            return "a second break passes"
    return None


def fix_is_harmless(box, old, new):
    before, during, after = box.propose(old, new), box.run("check --fix"), box.run("check")
    if during != after or after not in (0, before) and "invalid-file" not in new.case.steps:
        return f"exit {before} before, {during} with and {after} after --fix"
    box.write("repo", next(second_breaks(new)))
    return "--fix hides a break" if box.run("check") == 1 and box.run("check --fix") == 0 else None


RELATIONS = {  # name -> (weight, kinds of edit, function)
    "break": (45, ["break", "deletion"], still_fails), "safe": (20, ["safe"], still_passes),
    "routes": (15, ["break", "safe"], routes_agree), "order": (5, ["break", "fixable", "depends"], settings_are_ordered),
    "accept": (10, ["break"], accept_is_narrow), "fix": (5, ["fixable"], fix_is_harmless),
}


def without(case, step):
    return case._replace(steps=tuple(other for other in case.steps if other != step))


def generate(rng):
    """Returns an unambiguous case in which every step has an effect."""
    [relation] = rng.choices(list(RELATIONS), [weight for weight, _, _ in RELATIONS.values()])
    while True:
        form, edit = rng.choice(FORMS), rng.choice(list(EDITS))
        kind, language, targets, _ = EDITS[edit]
        steps = rng.sample(list(BACKGROUNDS), rng.choice([0, 1])) + rng.sample(list(DISTRACTIONS), rng.choice([1, 2, 2]))
        case = Case(relation, form, rng.choice(ROOTS), rng.choice(targets), edit, tuple(steps))
        if kind in RELATIONS[relation][1] and language in (None, "proto" if form == "proto" else "avro") and not is_ambiguous(case):
            whole, *parts = ([tree.render() for tree in versions(without(case, step))] for step in [None, *steps])
            if whole not in parts:
                return case


@cache
def attempt(binary, case):
    """Returns what went wrong or None, and the log."""
    with tempfile.TemporaryDirectory() as temp:
        box = Sandbox(binary, Path(temp).resolve())
        return RELATIONS[case.relation][2](box, *versions(case)), "\n".join(box.log)


def shrink(binary, case):
    for step in case.steps:
        if not is_ambiguous(smaller := without(case, step)) and attempt(binary, smaller)[0] == attempt(binary, case)[0]:
            return shrink(binary, smaller)
    return case


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=lambda name: Path(name).resolve())
    for option, default in ("--seed", 1), ("--cases", 1500), ("--show", 40):
        parser.add_argument(option, type=int, default=default)
    parser.add_argument("--keep", type=Path)
    args = parser.parse_args()
    cases = [generate(random.Random(f"{args.seed}/{at}")) for at in range(args.cases)]
    failed = [shrink(args.binary, case) for case in cases if attempt(args.binary, case)[0]]
    groups = defaultdict(list)
    for case in failed:
        language = "Protobuf" if case.form == "proto" else "Avro"
        groups[f"{case.relation}, {language}, {' + '.join(sorted(case.steps))}: {attempt(args.binary, case)[0]}"].append(case)
    for number, (title, (case, *others)) in enumerate(sorted(groups.items(), key=lambda group: (-len(group[1]), group[0])), 1):
        if number <= args.show:
            print(f"#{number} {1 + len(others)}x {title} (such as {case.edit} in {case.target}, {case.form}, {case.root or '.'}/)")
        if args.keep:
            box = Sandbox(args.binary, args.keep / str(number))
            for folder, tree in zip(("old", "new"), versions(case)):
                box.write(folder, tree)
            (box.top / "commands.txt").write_text(f"{title}\n{case}\n\n{attempt(args.binary, case)[1]}")
    totals, failures = (Counter(case.relation for case in some) for some in (cases, failed))
    print(", ".join(f"{name} {totals[name] - failures[name]}/{totals[name]}" for name in RELATIONS))
    print(f"{len(cases) - len(failed)} of {len(cases)} hold")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
