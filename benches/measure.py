"""Runs and measures commands, describes the machine, and writes tables into docs/speed.md."""

import ctypes
import os
import pathlib
import platform
import re
import shlex
import shutil
import signal
import statistics
import subprocess
import sys
import textwrap
import time
from typing import NamedTuple

HERE = pathlib.Path(__file__).resolve().parent
OUT = HERE / "out"
PAGE = HERE.parent / "docs" / "speed.md"
PROTOWARD = HERE.parent / "target" / "dist" / "protoward"
TIME = shutil.which("time")
# If other programs keep more processors busy than this, results are marked as provisional.
QUIET = 0.3


class Sample(NamedTuple):
    """The measurements of one run, or the medians of several."""

    seconds: float
    processors: float  # CPU seconds
    memory: float  # peak, in MiB
    status: int = 0


SHORT = 0.2  # seconds; shorter runs are timed again without GNU time


def run(command, exits=(0,), patience=None):
    """Runs a command. Returns None after `patience` seconds, and exits if the exit code is not one of `exits`."""
    OUT.mkdir(parents=True, exist_ok=True)
    usage, errors = OUT / "usage", OUT / "errors"
    command = [str(word) for word in command]
    # GNU time starts the command, because the peak memory of a process includes that of its parent, and Python needs a lot.
    timed = [TIME, "-f", "%U %S %M", "-q", "-o", str(usage), *command]
    with errors.open("wb") as stderr:
        start = time.perf_counter()
        process = subprocess.Popen(
            timed, stdout=subprocess.DEVNULL, stderr=stderr, env=environment(), start_new_session=True
        )
        try:
            status = process.wait(patience)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)  # GNU time and the command
            process.wait()
            return None
        seconds = time.perf_counter() - start
    if status not in exits:
        output = errors.read_text(errors="replace")[-2000:]
        wanted = " or ".join(map(str, exits))
        sys.exit(f"exit code {status} instead of {wanted}:\n{shlex.join(command)[:500]}\n{output}")
    user, system, peak = map(float, usage.read_text().split())
    if seconds < SHORT:
        # Starting GNU time would take a large part of the time.
        start = time.perf_counter()
        subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=environment(), check=False)
        seconds = time.perf_counter() - start
    return Sample(seconds, user + system, peak / 1024, status)


def own_seconds(command):
    """Runs a command, and returns its CPU seconds without those of the programs that it starts."""
    quiet = subprocess.DEVNULL
    with subprocess.Popen(command, stdout=quiet, stderr=quiet, env=environment()) as process:
        # The usual accounts of a process include its children. Its clock does not, and can be read until it is reaped.
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        clock = ctypes.c_int()
        if error := ctypes.CDLL(None).clock_getcpuclockid(process.pid, ctypes.byref(clock)):
            raise OSError(error, os.strerror(error))
        return time.clock_gettime(clock.value)


def combined(samples, of=statistics.median):
    """The median or the minimum of each measurement."""
    statuses = {sample.status for sample in samples}
    if len(statuses) > 1:
        sys.exit(f"runs of one command had different exit codes: {sorted(statuses)}")
    return Sample(*(of(figures) for figures in list(zip(*samples))[:3]), statuses.pop())


def environment():
    """Keeps the caches and settings of other programs in benches/out/."""
    return {**os.environ, "XDG_CACHE_HOME": str(OUT / "cache"), "HOME": str(OUT)}


def native_buf():
    """The native buf program. The launcher from npm would add the start of Node.js."""
    return next(iter(sorted(OUT.glob("node_modules/@bufbuild/buf-*/bin/buf"))), None) or shutil.which("buf")


def native_protoc():
    """protoc from the crate that the tests use, or from PATH."""
    registry = pathlib.Path(os.environ.get("CARGO_HOME", pathlib.Path.home() / ".cargo")) / "registry" / "src"
    machine = platform.machine().replace("aarch64", "aarch_64")
    found = sorted(registry.glob(f"*/protoc-bin-vendored-linux-{machine}-*/bin/protoc"))
    return str(found[-1]) if found else shutil.which("protoc")


def need_tools(protoward=PROTOWARD):
    """Exits if protoward or GNU time is missing."""
    if not protoward.exists():
        sys.exit("build first: cargo build --profile dist")
    if not TIME:
        sys.exit("install GNU time first: the Debian package is named time")


class Others:
    """Measures how many processors other programs keep busy."""

    def __init__(self):
        self.start = self.ticks(), time.perf_counter()

    @staticmethod
    def ticks():
        """The CPU seconds of all other programs so far."""
        ticks = list(map(int, pathlib.Path("/proc/stat").read_text().split("\n", 1)[0].split()[1:9]))
        busy = sum(ticks) - ticks[3] - ticks[4]  # without idle time and waiting for disks
        return busy / os.sysconf("SC_CLK_TCK") - sum(os.times()[:4])

    def busy(self):
        ticks, start = self.start
        return (self.ticks() - ticks) / (time.perf_counter() - start)


def machine():
    """A short description of the machine."""
    about = pathlib.Path("/proc/cpuinfo").read_text()
    name = re.search(r"model name\s*: (.*)", about)
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    release = pathlib.Path("/etc/os-release")
    system = re.search(r'PRETTY_NAME="?([^"\n]*)', release.read_text()) if release.exists() else None
    return (
        f"{os.cpu_count()} cores ({name[1] if name else platform.machine()}), {memory:.0f} GiB of memory, "
        f"{system[1] if system else platform.system()}, Linux {platform.release().split('-')[0]}"
    )


def version(program):
    """The version number of a program."""
    output = subprocess.run([program, "--version"], capture_output=True, text=True, check=True, env=environment())
    return re.search(r"\d+(\.\d+)+", output.stdout + output.stderr)[0]


def circumstances(others, runs):
    """The sentence before a table: how the measurements were made, and whether they are reliable."""
    text = f"{runs}, on {machine()}."
    busy = others.busy()
    if busy > QUIET:
        text = f"**Provisional**: measure again, because other programs kept {busy:.1f} processors busy. {text}"
    return text


def table(head, rows):
    """A table in Markdown."""
    line = lambda cells: f"| {' | '.join(cells)} |"
    return "\n".join([line(head), "|" + "---|" * len(head), *map(line, rows)])


def keep(name, text, page=PAGE):
    """Replaces the text between the markers of a name in a page."""
    text = "\n".join(line if line.startswith("|") else textwrap.fill(line, 128) for line in text.split("\n"))
    marks = re.compile(rf"(<!-- {name}: kept by [^>]* -->\n).*(<!-- end of {name} -->\n)", re.DOTALL)
    wanted, found = marks.subn(lambda mark: f"{mark[1]}\n{text}\n\n{mark[2]}", page.read_text())
    if found != 1:
        sys.exit(f"{page.name} needs exactly one pair of markers for {name}")
    page.write_text(wanted)
