#!/usr/bin/env python3
"""Presses Tab in bash, zsh and fish, with the scripts in completions/. `.ci/test-completions` runs this.

`cargo test` checks that those scripts are what the program prints.
"""

import os
import pathlib
import pty
import re
import select
import signal
import tempfile
import time
import unittest

SCRIPTS = pathlib.Path("completions").resolve()
FILES = ["order.proto", "last year.proto", "history/v1.proto", "deps/money/money.proto"]

# The keys that follow `protoward `, and the arguments that they must produce.
LINES = {
    "che\t": ["check"],
    "check --aga\t": ["check", "--against"],
    "check ord\t": ["check", "order.proto"],
    "check order.proto las\t": ["check", "order.proto", "last year.proto"],
    "check order.proto --aga\t": ["check", "order.proto", "--against"],
    "check order.proto --against his\tv\t": ["check", "order.proto", "--against", "history/v1.proto"],
    "check order.proto --against las\t": ["check", "order.proto", "--against", "last year.proto"],
    "check order.proto --against last\\ y\t": ["check", "order.proto", "--against", "last year.proto"],
    "check order.proto -I dep\tmon\tx": ["check", "order.proto", "-I", "deps/money/x"],
    "check order.proto --strategy FULL_\t": ["check", "order.proto", "--strategy", "FULL_TRANSITIVE"],
    "check --profile pul\tord\t": ["check", "--profile", "pulsar", "order.proto"],
    "accept shop.Order.id --rea\t": ["accept", "shop.Order.id", "--reason"],
    "audit history --format ht\t": ["audit", "history", "--format", "html"],
    "diff order.proto --ro\t": ["diff", "order.proto", "--root"],
    "inspect order.proto --ro\t": ["inspect", "order.proto", "--root"],
    "explain ONEOF_C\t": ["explain", "ONEOF_CONFLICT"],
}

# Stands in for the program, and prints each argument in brackets.
STUB = "#!/bin/sh\nprintf '[[%s]]' \"$@\"\necho ' finished'\n"
# Includes the next prompt, because a Tab that arrives before it would bypass the line editor.
FINISHED = re.compile(r"((?:\[\[.*?\]\])+) finished.*ready>", re.DOTALL)
TIMEOUT_SECONDS = 30


def enter(terminal, keys):
    """Types `keys` and Enter. Returns the arguments of the stub, once the shell is ready for the next line."""
    os.write(terminal, f"{keys}\r".encode())
    deadline = time.monotonic() + TIMEOUT_SECONDS
    screen = ""
    while not (finished := FINISHED.search(screen)):
        if not select.select([terminal], [], [], max(0, deadline - time.monotonic()))[0]:
            raise TimeoutError(f"{keys!r} did not finish: {screen!r}")
        try:
            screen += os.read(terminal, 4096).decode(errors="replace")
        except OSError as error:
            raise EOFError(f"the shell ended after {keys!r}: {screen!r}") from error
    return re.findall(r"\[\[(.*?)\]\]", finished[1])


class Completions(unittest.TestCase):
    def test_bash(self):
        self.complete_lines(["bash", "--norc"], "PS1='ready>'; source \"$SCRIPTS/protoward.bash\"")

    def test_zsh(self):
        self.complete_lines(["zsh", "--no-rcs"], "PS1='ready>'; fpath=($SCRIPTS $fpath); autoload -Uz compinit; compinit -u -D")

    def test_fish(self):
        prompt = "function fish_prompt; echo 'ready>'; end"
        self.complete_lines(["fish", "--no-config"], f"{prompt}; set fish_autosuggestion_enabled 0; source $SCRIPTS/protoward.fish")

    def complete_lines(self, shell, setup):
        home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ["bin/protoward", *FILES]:
            (home / name).parent.mkdir(parents=True, exist_ok=True)
            (home / name).touch()
        (home / "bin/protoward").write_text(STUB)
        (home / "bin/protoward").chmod(0o755)

        terminal = self.start(shell, home)
        enter(terminal, f"{setup}; protoward loaded")
        for keys, arguments in LINES.items():
            actual = enter(terminal, f"protoward {keys}")
            with self.subTest(keys):
                self.assertEqual(actual, arguments)

    def start(self, shell, home):
        """Starts an interactive `shell` in `home`, and returns its terminal."""
        environment = {
            "HOME": str(home),
            "PATH": f"{home}/bin:{os.environ['PATH']}",
            "SCRIPTS": str(SCRIPTS),
            "TERM": "vt100",
            # fish 4 would wait for the terminal to describe itself.
            "fish_features": "no-query-term",
        }
        child, terminal = pty.fork()
        if child == 0:
            try:
                os.chdir(home)
                os.execvpe(shell[0], shell, environment)
            finally:
                os._exit(127)
        # Cleanups run in reverse order.
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.waitpid, child, 0)
        self.addCleanup(os.kill, child, signal.SIGKILL)
        return terminal


if __name__ == "__main__":
    unittest.main()
