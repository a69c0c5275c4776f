#!/usr/bin/env python3
"""Starts real registries on the loopback address: Pulsar 5.0.1 with PIP-246, and Apicurio Registry 2.3.1 for Confluent's interface.

usage: servers.py download | pulsar | apicurio

They need Maven, and Java 21 or later. The first start downloads them to target/servers, which takes a minute or two.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
CACHE = HERE.parents[2] / "target" / "servers"
CHECKERS = ["JsonSchema", "AvroSchema", "ExternalSchema", "ProtobufNativeSchemaAdvanced"]


def java():
    """The first Java that is new enough for Pulsar."""
    homes = [os.environ.get("JAVA_HOME"), *sorted(pathlib.Path("/usr/lib/jvm").glob("*"))]
    for program in filter(None, [shutil.which("java", path=f"{home}/bin") for home in homes if home] + [shutil.which("java")]):
        about = subprocess.run([program, "-version"], capture_output=True, text=True).stderr
        if int(re.search(r'version "(\d+)', about)[1]) >= 21:
            return program
    sys.exit("Pulsar needs Java 21 or later: set JAVA_HOME")


def download():
    if (CACHE / "complete").exists():
        return
    maven = ["mvn", "-q", "-B", "-f", HERE / "pom.xml"]
    subprocess.run([*maven, "dependency:copy-dependencies", f"-DoutputDirectory={CACHE / 'pulsar'}"], check=True)
    artifact = "-Dartifact=io.apicurio:apicurio-registry-app:2.3.1.Final:tar.gz:all"
    subprocess.run([*maven, "dependency:copy", artifact, f"-DoutputDirectory={CACHE}"], check=True)
    with tarfile.open(next(CACHE.glob("*.tar.gz"))) as archive:
        archive.extractall(CACHE / "apicurio")
    (CACHE / "complete").touch()


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


class Server:
    """A running server. `url` is what protoward is given."""

    def __init__(self, url, prefix="", token=None):
        self.url, self.prefix, self.token = url, prefix, token

    def call(self, method, path, body=None):
        headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {self.token}"} if self.token else {})
        data = None if body is None else json.dumps(body).encode()
        with urllib.request.urlopen(urllib.request.Request(self.url + self.prefix + path, data, headers, method=method), timeout=60) as answer:
            return answer.read()


@contextlib.contextmanager
def running(server, arguments, ready, files={}):
    """Runs Java in a new directory until the block ends. The server is ready once the path `ready` can be read."""
    download()
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            pathlib.Path(folder, name).write_text(text)
        log = pathlib.Path(folder, "log")
        with log.open("w") as output:
            process = subprocess.Popen([java(), *arguments()], cwd=folder, stdout=output, stderr=subprocess.STDOUT)
        try:
            deadline = time.monotonic() + 180
            while True:
                with contextlib.suppress(OSError):
                    server.call("GET", ready)
                    break
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"the server did not start:\n{log.read_text()[-2000:]}")
                time.sleep(0.3)
            yield server
        finally:
            process.kill()
            process.wait()


def pulsar(token=None, **more):
    """A broker with more settings. `service` is the address for clients."""
    web, binary = free_port(), free_port()
    server = Server(f"http://127.0.0.1:{web}", "/admin/v2", token)
    server.service = f"pulsar://127.0.0.1:{binary}"
    settings = dict(
        clusterName="standalone", bindAddress="127.0.0.1", advertisedAddress="127.0.0.1", listeningInterface="lo", allowLoopback="true",
        webServicePort=web, brokerServicePort=binary, journalSyncData="false", brokerDeleteInactiveTopicsEnabled="false",
        **{f"managedLedgerDefault{name}": 1 for name in ["EnsembleSize", "WriteQuorum", "AckQuorum"]},
        schemaRegistryCompatibilityCheckers=",".join(f"org.apache.pulsar.broker.service.schema.{it}CompatibilityCheck" for it in CHECKERS),
        **more,
    )
    opens = [f"--add-opens=java.base/{it}=ALL-UNNAMED" for it in ["java.nio", "java.io", "sun.net", "jdk.internal.misc"]]
    start = ["org.apache.pulsar.PulsarStandaloneStarter", "--config", "conf", "--no-functions-worker", "--no-stream-storage"]
    arguments = lambda: ["-Xmx2g", *opens, "-cp", f"{CACHE}/pulsar/*", *start]
    return running(server, arguments, "/namespaces/public/default", {"conf": "".join(f"{k}={v}\n" for k, v in settings.items())})


def apicurio():
    port = free_port()
    arguments = lambda: ["-Dquarkus.http.host=127.0.0.1", f"-Dquarkus.http.port={port}", "-jar", *CACHE.glob("apicurio/*-runner.jar")]
    return running(Server(f"http://127.0.0.1:{port}/apis/ccompat/v6"), arguments, "/subjects")


def create_namespace(broker, name):
    """A namespace of the tenant `shop` that lets any history in."""
    if b"shop" not in broker.call("GET", "/tenants"):
        broker.call("PUT", "/tenants/shop", {"allowedClusters": ["standalone"]})
    broker.call("PUT", f"/namespaces/shop/{name}", {})
    broker.call("PUT", f"/namespaces/shop/{name}/schemaCompatibilityStrategy", "ALWAYS_COMPATIBLE")


def create_topic(broker, name, schemas, strategy, partitions=0):
    broker.call("PUT", f"/persistent/{name}/partitions", partitions) if partitions else broker.call("PUT", f"/persistent/{name}")
    for schema in schemas:
        broker.call("POST", f"/schemas/{name}/schema", {"properties": {}, **schema})
    broker.call("PUT", f"/persistent/{name}/schemaCompatibilityStrategy", strategy)


def topics():
    """Generated histories, each with a strategy."""
    return [json.loads(line) for line in (HERE.parents[1] / "data" / "conformance" / "topics.jsonl").read_text().splitlines()]


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["download"]:
            download()
        case ["pulsar" | "apicurio" as name]:
            with globals()[name]() as started:
                input(f"{started.url} is ready; press Enter to stop it\n")
        case _:
            sys.exit(__doc__)
