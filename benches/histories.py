"""Generates inputs of any size for growth.py. Unless stated otherwise, newer versions only have more fields."""

import os
import shutil
import subprocess

import measure

KINDS = [1, 3, 4, 5, 8, 9, 12, 13, 17, 18]  # FieldDescriptorProto.Type: double, int64, uint64, int32, bool, string, …
INT32, STRING = 5, 9
OPTIONAL = 1
SCALARS = ["int32", "int64", "bool", "string", "bytes", "double"]


def varint(value):
    """A base-128 number."""
    out = bytearray()
    while value > 0x7F:
        out.append(value & 0x7F | 0x80)
        value >>= 7
    return bytes(out) + bytes([value])


def number(field, value):
    return varint(field << 3) + varint(value)


def text(field, value):
    value = value.encode() if isinstance(value, str) else value
    return varint(field << 3 | 2) + varint(len(value)) + value


def descriptor(at, kind=None):
    """A FieldDescriptorProto: name, number, label, type."""
    body = text(1, f"field_{at}") + number(3, at) + number(4, OPTIONAL) + number(5, kind or KINDS[at % len(KINDS)])
    return text(2, body)


def version(at, fields, first_kind=None):
    """A FileDescriptorSet with one message. Each version adds a field and removes an old one."""
    lasting = fields - 10
    numbers = [*range(2, lasting + 1), *range(lasting + at, fields + at)]
    message = text(1, "Wide") + descriptor(1, first_kind) + b"".join(descriptor(number) for number in numbers)
    return text(1, text(1, "wide.proto") + text(2, "history") + text(4, message) + text(12, "proto3"))


def history(versions, fields=200):
    """A directory of versions and a proposed schema."""
    directory = fresh("history")
    for at in range(1, versions + 1):
        (directory / f"{at}.binpb").write_bytes(version(at, fields))
    proposed = measure.OUT / "growth" / "proposed.binpb"
    proposed.write_bytes(version(versions + 1, fields))
    return str(directory), str(proposed)


def occasional_breaks(versions, fields=200):
    """A directory of versions, in which every 50th changes the type of a field."""
    directory = fresh("breaks")
    for at in range(versions):
        kind = STRING if at // 50 % 2 else INT32
        (directory / f"{at + 1}.binpb").write_bytes(version(at + 1, fields, kind))
    return (str(directory),)


def moved_histories(count):
    """Two trees with the same small histories in different places."""
    directory = fresh("moved")
    for place in ("old/before", "new/after"):
        for at in range(count):
            history = directory / place / f"topic{at}x"
            history.mkdir(parents=True)
            for name in ("v1", "v2"):
                (history / f"{name}.proto").write_text(f"message Event{at} {{ optional int32 id = 1; }}")
    return f"tree:{directory / 'old'}", str(directory / "new")


def shared_import(versions):
    """A history whose versions all import one file of 5,000 messages."""
    directory = fresh("imports")
    (directory / "common.proto").write_text("".join(f"message M{at} {{ optional int32 id = 1; }}\n" for at in range(5000)))
    for at in range(versions):
        (directory / f"v{at}.proto").write_text('import "common.proto"; message Event { optional M0 first = 1; }')
    return (str(directory),)


def moving_avro_files(commits):
    """A repository in which each commit moves 50 Avro files."""
    directory = fresh("avro-moves")
    git = ["git", "-C", directory, "-c", "user.name=a", "-c", "user.email=a@example.com"]
    subprocess.run([*git, "init", "-q"], check=True)
    place = directory / "start"
    place.mkdir()
    for at in range(50):
        (place / f"r{at}x.avsc").write_text(f'{{"type": "record", "name": "R{at}", "fields": [{{"name": "id", "type": "int"}}]}}')
    for at in range(commits):
        place = place.rename(directory / f"place{at}x")
        subprocess.run([*git, "add", "-A"], check=True)
        subprocess.run([*git, "commit", "-qm", "move"], check=True)
    return (f"git:HEAD~{commits - 1}..HEAD:./{os.path.relpath(directory)}",)


def commits_to_other_files(commits, files=1000):
    """A repository with an uncommitted edit of one file. Each commit adds a field to one of the others."""

    def file(at, more):
        return {f"p{at % 20}x/f{at}x.proto": head(message(f"M{at}", 10, more))}

    first = {path: source for at in range(files) for path, source in file(at, 0).items()}
    later = (file(1 + at % (files - 1), 1 + at // (files - 1)) for at in range(commits))
    return repository("commits", [first, *later], file(0, 1))


def retyped_fields(commits, fields=1500):
    """A repository whose uncommitted edit breaks every field of a message. Each commit grows another message in its file."""

    def file(kind, grown):
        wide = "".join(f"  {kind} f{at} = {at};\n" for at in numbers(fields))
        others = "".join(message(f"M{at}", 1, len(range(at, grown, 30))) for at in range(30))
        return {"growth.proto": head(f"message Wide {{\n{wide}}}\n{others}")}

    return repository("retyped", (file("int32", at) for at in range(commits + 1)), file("string", commits))


def releases(count, messages=60):
    """A repository with a tag on each commit, and an uncommitted addition.

    Its messages appear over time. Each release renames a field, and removes one or gives a free number to a new one.
    """

    def file(release):
        body = ""
        for at in range(1 + release * (messages - 1) // count):
            # The releases take turns among the messages.
            turns = (release + at) // messages
            reused = f"  string reused{turns} = 21;\n" if turns % 2 == 0 else ""
            body += message(f"M{at}", 10, 0, f"  string renamed{turns} = 20;\n{reused}")
        return head(body)

    edit = {"growth.proto": file(count - 1) + message("Added", 1, 0)}
    return tagged(*repository("releases", ({"growth.proto": file(at)} for at in range(count)), edit))


def old_breaks(count, files=30, messages=10):
    """A repository with a tag on each commit, and an uncommitted addition. Each release retypes another field."""

    def file(at, release):
        body = ""
        for inner in range(messages):
            # The releases take turns among the files, then among their messages, and then among two fields.
            turns = ((field * messages + inner) * files + at for field in range(2))
            kinds = ("string" if turn < release else "int32" for turn in turns)
            body += message(f"M{at}x{inner}", 8, 0, "".join(f"  {kind} g{n} = {n};\n" for n, kind in enumerate(kinds, 20)))
        return {f"f{at}x.proto": head(body)}

    first = {path: source for at in range(files) for path, source in file(at, 0).items()}
    later = (file((release - 1) % files, release) for release in range(1, count))
    return tagged(*repository("old-breaks", [first, *later], {"added.proto": head(message("Added", 1, 0))}))


def tagged(directory):
    """Tags each commit of a repository as a release."""
    commits = subprocess.check_output(["git", "-C", directory, "rev-list", "--reverse", "main"], text=True).split()
    tags = "".join(f"create refs/tags/v1.{at} {commit}\n" for at, commit in enumerate(commits))
    subprocess.run(["git", "-C", directory, "update-ref", "--stdin"], input=tags, text=True, check=True)
    return (directory,)


def linked_directories(count):
    """A repository whose directories all link to each other. Each has a schema, and one has an uncommitted edit."""
    directory = fresh("links")
    for at in range(count):
        package = directory / f"lib{at}x"
        (package / "deps").mkdir(parents=True)
        (package / "a.proto").write_text(head(message(f"M{at}", 10, 0)))
        for other in range(count):
            if other != at:
                (package / "deps" / f"lib{other}x").symlink_to(f"../../lib{other}x")

    git = ["git", "-C", directory, "-c", "user.name=a", "-c", "user.email=a@example.com"]
    for command in (["init", "-q", "-b", "main"], ["add", "-A"], ["commit", "-qm", "link"]):
        subprocess.run([*git, *command], check=True)
    (directory / "lib0x" / "a.proto").write_text(head(message("M0", 10, 1)))
    return (str(directory),)


def moved_copies(count):
    """Identical copies of one file, which all move."""
    directory = fresh("copies")
    for place in ("old/before", "new/after"):
        for at in range(count):
            (directory / place / f"app{at}x").mkdir(parents=True)
            (directory / place / f"app{at}x" / "a.proto").write_text("message Request { optional int32 id = 1; }")
    return f"tree:{directory / 'old'}", str(directory / "new")


def one_message(fields):
    """One message with many fields."""
    return two_versions(lambda more: message("Wide", fields, more))


def many_messages(messages):
    """Messages with five scalar fields."""
    return two_versions(lambda more: "".join(message(f"M{at}", 5, more) for at in range(messages)))


def one_root(messages):
    """Messages with five fields. The first message uses all others directly or indirectly."""

    def body(more):
        for at in range(messages):
            children = [child for child in (2 * at + 1, 2 * at + 2) if child < messages]
            yield message(f"M{at}", 5, more, "".join(f"  M{child} m{child} = {child - 2 * at + 20};\n" for child in children))

    return two_versions(lambda more: "".join(body(more)))


def root(at, more):
    """Three messages, one of which uses the others."""
    inner = message("A", 2, 0) + message("B", 2, more)
    return message(f"R{at}", 2, more, f"{inner}  A a = 21;\n  B b = 22;\n")


def roots_of_a_file(roots):
    """Many groups of three messages in one file."""
    return two_versions(lambda more: "".join(root(at, more) for at in range(roots)))


def roots_of_files(roots):
    """The same with one file for each group. All files import a common one."""
    folders = []
    for more in (0, 1):
        folder = fresh(f"v{more + 1}")
        (folder / "shared.proto").write_text(head(message("Shared", 5, more)))
        for at in range(roots):
            body = root(at, more).replace("\n}\n", "\n  Shared shared = 23;\n}\n")
            (folder / f"r{at}.proto").write_text(head(body, 'import "shared.proto";\n'))
        folders.append(f"tree:{folder}")
    return tuple(folders)


def two_versions(body):
    """Two versions of a source. The second one has another field."""
    return tuple(written(fresh(f"v{more + 1}") / "growth.proto", head(body(more))) for more in (0, 1))


def message(name, fields, more, inside=""):
    """The source of a message."""
    lines = "".join(f"  {SCALARS[at % len(SCALARS)]} f{at} = {at};\n" for at in numbers(fields + more))
    return f"message {name} {{\n{inside}{lines}}}\n"


def numbers(fields):
    """Field numbers, except those that Protobuf reserves and those that `inside` uses."""
    count = (at for at in range(1, fields + 2000) if not 20 <= at < 30 and not 19000 <= at < 20000)
    return [next(count) for _ in range(fields)]


def head(body, imports=""):
    return f'syntax = "proto3";\npackage growth;\n{imports}{body}'


def repository(name, commits, edit):
    """A repository with `commits` on main, and an uncommitted `edit`. Each maps paths to their new text."""
    directory = fresh(name)
    stream = []
    for at, files in enumerate(commits):
        stream.append(f"commit refs/heads/main\ncommitter a <a@example.com> {1_700_000_000 + at} +0000\ndata 4\ngrow\n")
        stream.extend(f"M 644 inline {path}\ndata {len(source)}\n{source}\n" for path, source in files.items())

    git = ["git", "-C", directory]
    subprocess.run([*git, "init", "-q", "-b", "main"], check=True)
    subprocess.run([*git, "fast-import", "--quiet"], input="".join(stream).encode("ascii"), check=True)
    subprocess.run([*git, "reset", "-q", "--hard"], check=True)
    for path, source in edit.items():
        (directory / path).write_text(source)
    return (str(directory),)


def fresh(name):
    """An empty directory under benches/out/."""
    directory = measure.OUT / "growth" / name
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    return directory


def written(path, text):
    path.write_text(text)
    return str(path)
