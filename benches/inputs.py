"""Generates two versions of a schema in benches/out/ for compare.py."""

import json
import re
import shutil
import subprocess
from typing import NamedTuple

import measure

OUT = measure.OUT
PACKAGE = OUT / "node_modules" / "google-proto-files"
SCALARS = ["int32", "int64", "uint32", "uint64", "sint32", "sint64", "bool", "string", "bytes", "double"]
# These do not compile on their own, or buf rejects them (MessageSet).
LEFT_OUT = (
    "google/protobuf/compiler/ruby/",
    "google/protobuf/util/",
    "google/protobuf/bridge/message_set.proto",
    "google/protobuf/sample_messages_edition.proto",
)
# A field of a message that hundreds of files import, and its new type.
WIDELY_USED = ("google/rpc/status.proto", "  int32 code = 1;", "  string code = 1;")
# A field of an ordinary API, as a pattern.
ORDINARY = ("google/pubsub/v1/pubsub.proto", r"  ExpirationPolicy expiration_policy = 11[^;]*;")


class Pair(NamedTuple):
    """Two versions: the arguments and options for protoward, and the directories or images for buf."""

    old: str
    new: str
    options: list
    peers: tuple


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def tiny():
    """Four messages. The new version adds a field to each."""
    folders = [OUT / "tiny" / version for version in ("v1", "v2")]
    for folder, more in zip(folders, ("", "  string note = 9;\n")):
        body = "".join(
            f"message M{i} {{\n  int32 id = 1;\n  string name = 2;\n  {'M%d next = 3;' % (i + 1) if i < 3 else ''}\n{more}}}\n"
            for i in range(4)
        )
        write(folder / "tiny.proto", f'syntax = "proto3";\npackage tiny;\n{body}')
    old, new = (str(folder / "tiny.proto") for folder in folders)
    return Pair(old, new, ["--profile", "pulsar", "--root", "tiny.M0"], tuple(map(str, folders)))


def wide(messages=5000, fields=10):
    """Many messages with ten fields. The new version adds a field to each and changes fifty types."""
    folders = [OUT / "wide" / version for version in ("v1", "v2")]
    for at, folder in enumerate(folders):
        out = ['syntax = "proto3";', "package wide;"]
        for m in range(messages):
            kinds = [SCALARS[(m + f) % len(SCALARS)] for f in range(fields)]
            if at == 1:
                kinds.append("string")
                if m % (messages // 50) == 0:
                    kinds[0] = "string" if kinds[0] != "string" else "int32"
            out.append(f"message M{m} {{")
            out += (f"  {kind} f{f} = {f + 1};" for f, kind in enumerate(kinds))
            out.append("}")
        write(folder / "wide.proto", "\n".join(out) + "\n")
    old, new = (str(folder / "wide.proto") for folder in folders)
    return Pair(old, new, [], tuple(map(str, folders)))


def images(form="binpb"):
    """The same as images from buf."""
    pair = wide()
    old, new = (f"{folder}.{form}" for folder in pair.peers)
    for folder, image in zip(pair.peers, (old, new)):
        command = [measure.native_buf(), "build", folder, "-o", image]
        subprocess.run(command, check=True, env=measure.environment())
    return Pair(old, new, pair.options, (old, new))


def tree(source):
    """A directory of sources, compared with itself."""
    folder = str(copied(source, "tree"))
    return Pair(f"tree:{folder}", f"tree:{folder}", [], (folder, folder))


def changed_tree(source):
    """A directory and a copy in which each file has another field, and one widely used field has another type."""
    old, new = copied(source, "tree"), copied(source, "tree-changed")
    for path in sorted(new.rglob("*.proto")):
        path.write_text(grown(path.read_text()))
    name, before, after = WIDELY_USED
    text = (new / name).read_text()
    assert text.count(before) == 1, f"{name} is not what it was"
    (new / name).write_text(text.replace(before, after))
    arguments = [f"tree:{folder}" for folder in (old, new)]
    return Pair(*arguments, [], (str(old), str(new)))


def edited_copy(source):
    """A directory and a copy in which four files have a new field."""
    old, new = copied(source, "tree"), copied(source, "tree-changed")
    grow_four_files(new)
    return Pair(str(old), str(new), [], (str(old), str(new)))


def git_tree(source):
    """The last commit of a repository, in which four files have a new field since then."""
    return since_commit(source, grow_four_files)


def git_new_type(source):
    """The last commit of a repository, in which a field has another type since then."""
    return since_commit(source, lambda folder: replace_field(folder, "  string expiration_policy = 11;"))


def git_removal(source):
    """The last commit of a repository, in which a field was removed and reserved since then."""
    return since_commit(source, lambda folder: replace_field(folder, '  reserved 11;\n  reserved "expiration_policy";'))


NEEDED_FILES = {changed_tree: WIDELY_USED[0], git_new_type: ORDINARY[0], git_removal: ORDINARY[0]}


def since_commit(source, edit):
    """Commits a copy of a directory, and then edits it."""
    return committed(copied(source, "tree-git"), edit)


def committed(folder, edit):
    """Commits a directory in a new repository, and then edits it."""
    # Otherwise, git would pack the objects in the background while the programs are measured.
    settings = ["-c", "user.name=a", "-c", "user.email=a@example.invalid", "-c", "gc.auto=0"]
    for args in (["init", "-q", "-b", "main"], ["add", "."], [*settings, "commit", "-q", "-m", "all"], ["gc", "-q"]):
        subprocess.run(["git", *args], cwd=folder, check=True, env=measure.environment())
    edit(folder)
    return Pair("git:HEAD", str(folder), [], (f"{folder}/.git#branch=main", str(folder)))


def grow_four_files(folder):
    for path in sorted(folder.rglob("*.proto"))[:: len(sources(folder)) // 4][:4]:
        path.write_text(grown(path.read_text()))


def replace_field(folder, replacement):
    name, pattern = ORDINARY
    text, count = re.subn(pattern, replacement, (folder / name).read_text(), count=1)
    assert count == 1, f"{name} is not what it was"
    (folder / name).write_text(text)


def copied(source, name):
    """Copies the sources of a directory to benches/out/."""
    folder = OUT / name
    shutil.rmtree(folder, ignore_errors=True)
    for path in sources(source):
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source / path, folder / path)
    return folder


def sources(folder):
    """The import paths of all sources in a directory."""
    names = sorted(path.relative_to(folder).as_posix() for path in folder.rglob("*.proto"))
    return [name for name in names if not name.startswith(LEFT_OUT)]


def grown(text):
    """Adds a field to the first suitable message of a source."""
    found = re.search(r"^message \w+ \{\n(.*?)^\}", text, re.DOTALL | re.MULTILINE)
    if not found or re.search(r"\bextensions\b|\bto max\b|message_set", found[1]):
        return text
    label = "" if re.search(r'^(syntax = "proto3"|edition = )', text, re.MULTILINE) else "optional "
    return f"{text[:found.start(1)]}  {label}string field_more = 18999;\n{text[found.start(1):]}"


def about_tree(source):
    """Describes a directory of sources: origin, files and size."""
    paths = [source / name for name in sources(source)]
    size = sum(path.stat().st_size for path in paths) / 1e6
    about = source / "package.json"
    name = f"google-proto-files {json.loads(about.read_text())['version']}" if about.exists() else str(source)
    return f"{name}: {len(paths):,} files, {size:.0f} MB"


def one_edit(extension, source):
    """A repository of 3,000 files with ten fields each, of which one has an eleventh since the last commit."""
    directory = OUT / f"many-{extension}"
    shutil.rmtree(directory, ignore_errors=True)
    for index in range(3000):
        write(directory / f"p{index // 30}" / f"r{index}.{extension}", source(f"p{index // 30}", f"R{index}", 10))
    add_field = lambda copy: write(copy / "p0" / f"r0.{extension}", source("p0", "R0", 11))
    return committed(directory, add_field)


def one_proto_edit():
    def source(package, name, count):
        fields = "".join(f"  string f{number} = {number};\n" for number in range(1, count + 1))
        return f'syntax = "proto3";\npackage {package};\nmessage {name} {{\n{fields}}}\n'

    return one_edit("proto", source)


def one_avro_edit():
    def source(namespace, name, count):
        fields = [{"name": f"f{number}", "type": "string", "default": ""} for number in range(1, count + 1)]
        return json.dumps({"type": "record", "namespace": namespace, "name": name, "fields": fields}, indent=2) + "\n"

    return one_edit("avsc", source)
