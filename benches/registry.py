#!/usr/bin/env python3
"""Audits 1,000 topics with five versions each on a real broker, and compares that with a shell loop around curl.

usage: registry.py [RUNS]

Build first, with `cargo build --profile dist`. The broker needs Maven, and Java 21 or later.
"""

import sys
from concurrent.futures import ThreadPoolExecutor

import measure

sys.path.append(str(measure.HERE.parent / "tests" / "e2e" / "servers"))
import servers

# What an operator would write: the strategy and the versions of each topic, and one audit for each.
LOOP = """
for topic in $(curl -fsS "$1/admin/v2/namespaces/shop/prod/topics" | tr -d '[]"' | tr , ' '); do
  topic=${topic#persistent://}
  strategy=$(curl -fsSL "$1/admin/v2/persistent/$topic/schemaCompatibilityStrategy?applied=true")
  curl -fsSL "$1/admin/v2/schemas/$topic/schemas" | "$2" audit - --no-config --strategy "${strategy//\\"/}"
  [ $? -ne 2 ] || exit 2
done
"""


def main():
    measure.need_tools()
    histories = [it for it in servers.topics() if len(it["schemas"]) == 5 and not it["strategy"].startswith("ALWAYS")]
    with servers.pulsar() as broker:
        servers.create_namespace(broker, "prod")

        def create(number):
            history = histories[number % len(histories)]
            servers.create_topic(broker, f"shop/prod/topic-{number}", history["schemas"], history["strategy"])

        create(0)
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(create, range(1, 1000)))
        audit = [measure.PROTOWARD, "audit", "pulsar:shop/prod/*", "--no-config", "--registry", broker.url]
        loop = ["bash", "-c", LOOP, "loop", broker.url, measure.PROTOWARD]
        measure.run(audit, exits=(1,))  # The broker compiles its code.
        runs = [(measure.run(audit, exits=(1,)), measure.run(loop)) for _ in range(int(sys.argv[1]) if sys.argv[1:] else 3)]
    own, other = map(measure.combined, zip(*runs))
    print(f"audit: {own.seconds:.1f} s, {own.memory:.0f} MiB; loop: {other.seconds:.1f} s; ratio 1/{other.seconds / own.seconds:.1f}")


main()
