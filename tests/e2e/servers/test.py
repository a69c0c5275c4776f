#!/usr/bin/env python3
"""Tests the program against a real broker with real clients, and against a real registry. `.ci/test-servers` runs this."""

import base64
import hmac
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
from concurrent.futures import ThreadPoolExecutor

import _pulsar
import histories
import pulsar
import servers

PROTOWARD = os.path.abspath(os.environ.get("PROTOWARD", "target/debug/protoward"))
HISTORY_COUNT = 100 if os.environ.get("PROTOWARD_TEST_PERCENT") == "100" else 10
TRANSITIVE = ["BACKWARD_TRANSITIVE", "FORWARD_TRANSITIVE", "FULL_TRANSITIVE"]


def proto(body, imports=""):
    return f'syntax = "proto3";\npackage shop;\n{imports}{body}\n'


def record(kind):
    return json.dumps({"type": "record", "name": "User", "fields": [{"name": "id", "type": kind}]})


# `message Order { int32 id = 1; oneof pay { string card = 2; string iban = 3; } }`, as a client uploads it.
ORDER = {
    "fileDescriptorSet": "CmcKC29yZGVyLnByb3RvEgRzaG9wIkoKBU9yZGVyEg4KAmlkGAEgASgFUgJpZBIUCgRjYXJkGAIgASgJSABSBGNhcmQSFAoEaWJhbhgDIAEoCUgAUgRp"
    "YmFuQgUKA3BheWIGcHJvdG8z",
    "rootMessageTypeName": "shop.Order",
    "rootFileDescriptorName": "order.proto",
}
# The same without the oneof, and the same with `option java_package = "com.shop";`.
WITHOUT_ONEOF = ORDER | {
    "fileDescriptorSet": "ClwKC29yZGVyLnByb3RvEgRzaG9wIj8KBU9yZGVyEg4KAmlkGAEgASgFUgJpZBISCgRjYXJkGAIgASgJUgRjYXJkEhIKBGliYW4YAyABKAlSBGli"
    "YW5iBnByb3RvMw==",
}
IN_JAVA_PACKAGE = ORDER | {
    "fileDescriptorSet": "CnMKC29yZGVyLnByb3RvEgRzaG9wIkoKBU9yZGVyEg4KAmlkGAEgASgFUgJpZBIUCgRjYXJkGAIgASgJSABSBGNhcmQSFAoEaWJhbhgDIAEoCUgA"
    "UgRpYmFuQgUKA3BheUIKCghjb20uc2hvcGIGcHJvdG8z",
}
# In proto2, `message Order { optional int32 id = 1; }`, and the same with a second field, whose enum is from a proto3 file.
WITHOUT_TONE = ORDER | {"fileDescriptorSet": "CiwKC29yZGVyLnByb3RvEgRzaG9wIhcKBU9yZGVyEg4KAmlkGAEgASgFUgJpZA=="}
WITH_TONE = ORDER | {
    "fileDescriptorSet": "CjMKEHRvbmVzL3RvbmUucHJvdG8SBXRvbmVzKhAKBFRvbmUSCAoEUEFMRRAAYgZwcm90bzMKXwoLb3JkZXIucHJvdG8SBHNob3AaEHRvbmVzL3"
    "RvbmUucHJvdG8iOAoFT3JkZXISDgoCaWQYASABKAVSAmlkEh8KBHRvbmUYAiABKA4yCy50b25lcy5Ub25lUgR0b25l",
}


def native(data):
    return {"type": "PROTOBUF_NATIVE", "schema": json.dumps(data)}


def timestamp(unit):
    return {"type": "long", "logicalType": f"timestamp-{unit}"}


def avro(kind):
    return {"type": "AVRO", "schema": record(kind), "properties": {}}


ACCEPTED = """reason = "agreed"
[[break]]
rule = "AVRO_TYPE_NOT_READABLE"
element = "User.id"
changes = [{ property = "type", from = "int", to = "string" }]
"""


def is_refused(connect, schema, padding=""):
    typed = pulsar.schema.BytesSchema()
    typed._schema_info = _pulsar.SchemaInfo(_pulsar.SchemaType.__members__[schema["type"]], "", schema["schema"] + padding)
    try:
        connect(typed).close()
    except pulsar.IncompatibleSchema:
        return True
    return False


def order(fields):
    return {"order.proto": proto(f"message Order {{ {fields} oneof pay {{ string card = 2; string iban = 3; }} }} ")}


def write_files(folder, files):
    for name, text in files.items():
        pathlib.Path(folder, name).parent.mkdir(exist_ok=True)
        pathlib.Path(folder, name).write_text(text)


def compiled(files):
    """The schema that a client sends for `shop.Order`."""
    with tempfile.TemporaryDirectory() as folder:
        write_files(folder, files)
        subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "--include_imports", "-oset", "order.proto"], cwd=folder, check=True)
        return native(ORDER | {"fileDescriptorSet": base64.b64encode(pathlib.Path(folder, "set").read_bytes()).decode()})


class Case(unittest.TestCase):
    def run_program(self, *arguments, files={}, **env):
        """The exit code and the report."""
        with tempfile.TemporaryDirectory() as folder:
            write_files(folder, files)
            done = subprocess.run([PROTOWARD, *arguments, "--format", "json"], cwd=folder, env=self.env | env, capture_output=True, text=True)
        return done.returncode, json.loads(done.stdout)

    def check(self, files, against, status, says, *options, **env):
        code, report = self.run_program("check", next(iter(files)), "--against", against, *options, files=files, **env)
        self.assertEqual(code, status, report)
        self.assertIn(says, json.dumps(report))


class Pulsar(Case):
    @classmethod
    def setUpClass(cls):
        key, encode = os.urandom(32), lambda data: base64.urlsafe_b64encode(data).rstrip(b"=")

        def token(role):
            message = encode(b'{"alg":"HS256"}') + b"." + encode(json.dumps({"sub": role}).encode())
            return (message + b"." + encode(hmac.digest(key, message, "sha256"))).decode()

        cls.consumer = token("consumer")
        broker = cls.broker = cls.enterClassContext(servers.pulsar(
            token("admin"), authenticationEnabled="true", authorizationEnabled="true", superUserRoles="admin",
            authenticationProviders="org.apache.pulsar.broker.authentication.AuthenticationProviderToken",
            tokenSecretKey=f"data:;base64,{base64.b64encode(key).decode()}",
            brokerClientAuthenticationPlugin="org.apache.pulsar.client.impl.auth.AuthenticationToken",
            brokerClientAuthenticationParameters=f"token:{token('admin')}",
        ))
        cls.env = {"PULSAR_ADMIN_URL": broker.url, "PULSAR_TOKEN": broker.token}
        for namespace in ["prod", "old", "manual"]:
            servers.create_namespace(broker, namespace)
        for strategy in TRANSITIVE:
            servers.create_namespace(broker, strategy)
            broker.call("PUT", f"/namespaces/shop/{strategy}/schemaCompatibilityStrategy", strategy)
        broker.call("POST", "/namespaces/shop/prod/permissions/consumer", ["consume"])
        types = {"key.schema.type": "STRING", "value.schema.type": "PROTOBUF_NATIVE", "kv.encoding.type": "INLINE"}
        keyed = {"type": "KEY_VALUE", "schema": json.dumps({"key": "", "value": ORDER}), "properties": types}
        servers.create_topic(broker, "shop/prod/orders", [native(ORDER)], "FULL", partitions=2)
        servers.create_topic(broker, "shop/prod/sealed", [native(ORDER)], "ALWAYS_INCOMPATIBLE")
        servers.create_topic(broker, "shop/prod/keyed", [keyed], "FULL")
        servers.create_topic(broker, "shop/prod/reused", [native(ORDER), native(WITHOUT_ONEOF)], "BACKWARD")
        servers.create_topic(broker, "shop/prod/forward", [native(WITHOUT_ONEOF)], "FORWARD")
        servers.create_topic(broker, "shop/prod/lines", [], "FULL")
        servers.create_topic(broker, "shop/prod/empty", [], "FULL")
        servers.create_topic(broker, "shop/prod/users", [avro("int")], "FULL")
        servers.create_topic(broker, "shop/prod/retyped", [avro("int"), avro("string")], "FULL")
        servers.create_topic(broker, "shop/manual/users", [avro("int")], "BACKWARD")
        servers.create_topic(broker, "shop/manual/empty", [], "FULL")
        broker.call("POST", "/namespaces/shop/manual/isAllowAutoUpdateSchema", False)
        broker.call("POST", "/schemas/shop/prod/unused/schema", {"type": "JSON", "schema": record("int"), "properties": {}})
        create = lambda it: servers.create_topic(broker, f"shop/old/{it['topic']}", it["schemas"], it["strategy"], it["partitions"])
        first, *others = servers.topics()
        create(first)
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(create, others))
        time.sleep(2)  # Policies take effect a moment later.

    def test_check(self):
        same, added, retyped = order("int32 id = 1;"), order("int32 id = 1; bool paid = 4;"), order("string id = 1;")
        self.check(added, "pulsar:shop/prod/orders-partition-1", 0, '"strategy": "FULL"')
        self.check(retyped, "pulsar:shop/prod/orders", 1, "TYPE_CHANGED: existingSchemaVersion=0")
        self.check(retyped, "pulsar:shop/prod/keyed", 1, '"component": "value"')
        self.check(same, "pulsar:shop/prod/sealed", 0, '"reused_version": 0')
        self.check(added, "pulsar:shop/prod/sealed", 1, "ALWAYS_INCOMPATIBLE")
        self.check(added, "pulsar:shop/prod/empty", 0, '"comparisons": []')
        self.check({"user.avsc": record("string")}, "pulsar:shop/prod/unused", 0, "ALWAYS_COMPATIBLE")
        self.check(added, "pulsar:shop/prod/ordrs", 3, "did you mean `shop/prod/orders`")
        self.check(added, "pulsar:shop/prd/orders", 3, "did you mean `shop/prod/orders`")
        self.check(added, "pulsar:shop/prod/orders", 2, "PULSAR_TOKEN", PULSAR_TOKEN="")
        self.check(added, "pulsar:shop/prod/orders", 2, "--strategy", PULSAR_TOKEN=self.consumer)
        self.check(retyped, "pulsar:shop/prod/orders", 1, "TYPE_CHANGED", "--strategy", "FULL", PULSAR_TOKEN=self.consumer)

    def test_a_superuser_can_see_pip_246(self):
        path = "/brokers/configuration/runtime"
        self.assertIn(b"ProtobufNativeSchemaAdvancedCompatibilityCheck", self.broker.call("GET", path))
        with self.assertRaises(urllib.error.HTTPError) as refusal:
            servers.Server(self.broker.url, self.broker.prefix, self.consumer).call("GET", path)
        self.assertIn(refusal.exception.code, [401, 403])

    def test_a_missing_type_leaves_the_verdict_open(self):
        source = 'syntax = "proto2"; package shop; import "tones/tone.proto"; message Order { optional int32 id = 1; optional tones.Tone tone = 2; }'
        files = {"order.proto": source}
        servers.create_topic(self.broker, "shop/prod/toned", [native(WITHOUT_TONE)], "FULL")
        self.check(files, "pulsar:shop/prod/toned", 3, '"registry_accepts": null')
        self.check(files, "pulsar:shop/prod/toned", 3, "the import root of `tones/tone.proto`")

        files["tones/tone.proto"] = 'syntax = "proto3"; package tones; enum Tone { PALE = 0; }'
        self.check(files, "pulsar:shop/prod/toned", 3, '"registry_accepts": false')
        with self.assertRaises(urllib.error.HTTPError) as rejection:
            self.broker.call("POST", "/schemas/shop/prod/toned/schema", native(WITH_TONE) | {"properties": {}})
        self.assertIn("UNSUPPORTED_FEATURE", rejection.exception.read().decode())

    def test_custom_options_are_part_of_a_registered_version(self):
        def files(care, more=""):
            declarations = f"message Care {{ bool masked = 1; }} extend google.protobuf.FieldOptions {{ Care care = 50001; {more} }}"
            return {
                "order.proto": proto(f"message Order {{ int32 id = 1 {care}; }}", 'import "marks/mark.proto";'),
                "marks/mark.proto": proto(declarations, 'import "google/protobuf/descriptor.proto";'),
            }

        client, topic = self.connect(), "persistent://shop/manual/cared"
        servers.create_topic(self.broker, "shop/manual/cared", [compiled(files("[(care) = {}]"))], "FULL")
        produce = lambda schema: client.create_producer(topic, schema=schema)
        for proposal, is_new in [
            (files("[(care) = { masked: false }]"), False),
            (files(""), True),
            (files("[(care) = {}]", "string owner = 50002;"), True),
        ]:
            with self.subTest(proposal):
                self.assertEqual(is_refused(produce, compiled(proposal)), is_new)
                self.check(proposal, topic, int(is_new), "REGISTRY_REJECTS" if is_new else "already registered")

    def test_a_missing_import_hides_a_registered_version(self):
        client = self.connect()
        mark = 'import "google/protobuf/descriptor.proto"; extend google.protobuf.FieldOptions { bool secret = 50001; }'
        imports = {"marks/mark.proto": proto(mark)}
        marked = lambda kind: {"order.proto": proto(f"message Order {{ {kind} id = 1 [(secret) = true]; }}", 'import "marks/mark.proto";')}
        history = [compiled(marked(kind) | imports) for kind in ["int32", "string"]]

        for name, strategy, registered in [
            ("manual/marked", "FULL", "string"),
            ("prod/marked-rollback", "FULL", "int32"),
            ("prod/marked-old-break", "FULL_TRANSITIVE", "string"),
            ("prod/marked-sealed", "ALWAYS_INCOMPATIBLE", "string"),
        ]:
            topic = f"persistent://shop/{name}"
            servers.create_topic(self.broker, f"shop/{name}", history, strategy)
            produce = lambda schema: client.create_producer(topic, schema=schema)
            with self.subTest(name):
                self.assertFalse(is_refused(produce, compiled(marked(registered) | imports)))
                self.check(marked(registered) | imports, topic, 0, '"registry_accepts": true')
                self.assertTrue(is_refused(produce, compiled(marked("double") | imports)))

                for options in [], ["--profile", "wire"], ["--strategy", "FULL_TRANSITIVE"]:
                    self.check(marked("double"), topic, 1, '"registry_accepts": false', *options)
                    code, report = self.run_program("check", "order.proto", "--against", topic, *options, files=marked(registered))
                    self.assertEqual((code, report["subjects"][0]["registry_accepts"]), (1, None))
                    self.assertIn("imports that were not found: `marks/mark.proto`", json.dumps(report))
                    self.assertNotRegex(json.dumps(report), "broker( with PIP-246)? rejects")

    def test_consumers_get_the_strategy_of_the_topic(self):
        client = self.connect()
        versions = [order(fields) for fields in ["int32 id = 1;", "", "string name = 1;"]]
        history = [compiled(files) for files in versions]

        for strategy, asked, expected in [("FULL", "FULL_TRANSITIVE", False), ("FULL_TRANSITIVE", "FULL", True)]:
            topic = f"persistent://shop/prod/consumed-{strategy}"
            servers.create_topic(self.broker, f"shop/prod/consumed-{strategy}", history, strategy)
            self.assertEqual(is_refused(lambda schema: client.subscribe(topic, "test", schema=schema), history[-1]), expected)
            code, report = self.run_program("check", "order.proto", "--against", topic, "--strategy", asked, files=versions[-1])
            self.assertEqual((code, report["subjects"][0]["refused_consumer"] is not None), (0, expected))
            self.assertEqual("rejects clients that serialize" in json.dumps(report), expected)

    def registers(self, topic, fields):
        try:
            self.broker.call("POST", f"/schemas/{topic}/schema", native(histories.native_data(fields)) | {"properties": {}})
        except urllib.error.HTTPError as error:
            self.assertIn("existingSchemaVersion", error.read().decode())
            return False
        return True

    def test_directory_of_versions(self):
        answers = []
        for seed in range(HISTORY_COUNT):
            *earlier, last = histories.generate(random.Random(seed))
            files = {f"history/v{number}.proto": histories.source(fields) for number, fields in enumerate(earlier)}
            files["m.proto"] = histories.source(last)

            for strategy in TRANSITIVE:
                topic = f"shop/{strategy}/history{seed}"
                if all(self.registers(topic, fields) for fields in earlier):
                    accepts = self.registers(topic, last)
                    options = ["--against", "history", "--profile", "pulsar", "--root", "M", "--strategy", strategy]
                    code, report = self.run_program("check", "m.proto", *options, files=files)
                    self.assertEqual((code, report["subjects"][0]["registry_accepts"]), (0 if accepts else 1, accepts), topic)
                    answers.append(accepts)
        print(f"the broker accepted {answers.count(True)} changes, and rejected {answers.count(False)}")
        self.assertEqual(set(answers), {True, False})

    def connect(self):
        quiet = pulsar.FileLogger(pulsar.LoggerLevel.Error, os.devnull)
        client = pulsar.Client(self.broker.service, pulsar.AuthenticationToken(self.broker.token), logger=quiet)
        self.addCleanup(client.close)
        return client

    def deploy(self, kind, name, status, says, *options, files={}):
        """Asserts the exit code, and that a producer connects exactly if it is 0."""
        client, topic = self.connect(), f"persistent://shop/{name}"
        self.check({"user.avsc": record(kind)} | files, topic, status, says, *options)
        self.assertEqual(is_refused(lambda schema: client.create_producer(topic, schema=schema), avro(kind)), status != 0)

    def test_settings_cannot_pass_a_rejection(self):
        accepted = {"protoward.toml": "", ".protoward/agreed.toml": ACCEPTED}
        self.check({"user.avsc": record("string"), "old.avsc": record("int")} | accepted, "old.avsc", 0, "agreed")
        self.deploy("string", "prod/users", 1, "accepted breaks", files=accepted)
        self.deploy("long", "prod/users", 1, "under FULL", "--strategy", "BACKWARD", "--profile", "wire")

    def test_a_pattern_finds_idle_topics_and_false_partitions(self):
        servers.create_namespace(self.broker, "rare")
        servers.create_topic(self.broker, "shop/rare/idle", [avro("int"), avro("string")], "FULL", partitions=1)
        # This is what the broker does to an idle topic.
        self.broker.call("DELETE", "/persistent/shop/rare/idle-partition-0?force=true")
        self.assertEqual(json.loads(self.broker.call("GET", "/namespaces/shop/rare/topics?mode=ALL")), [])
        # The admin API refuses to create this topic.
        self.connect().create_producer("persistent://shop/rare/idle-partition-01").close()
        code, report = self.run_program("audit", "pulsar:shop/rare/*", "--strategy", "FULL")
        self.assertEqual((code, [it["name"] for it in report["subjects"]]), (1, ["shop/rare/idle", "shop/rare/idle-partition-01"]))

    def test_harm_fails_although_the_broker_accepts_it(self):
        client, topic = self.connect(), "persistent://shop/prod/timed"
        servers.create_topic(self.broker, "shop/prod/timed", [avro(timestamp("millis"))], "FULL")
        files = {"user.avsc": record(timestamp("micros"))}
        self.check(files, topic, 1, '"registry_accepts": true')
        self.check(files, topic, 0, '"registry_accepts": true', "--profile", "pulsar")
        self.assertFalse(is_refused(lambda schema: client.create_producer(topic, schema=schema), avro(timestamp("micros"))))
        self.check({"user.avsc": record(timestamp("millis"))}, topic, 0, '"reused_version": 0')

    def test_scalable_topics(self):
        servers.create_namespace(self.broker, "scaled")
        for name, history in [("fresh", []), ("users", [avro("int"), avro("string")])]:
            self.broker.call("PUT", f"/scalable/shop/scaled/{name}")
            for schema in history:
                self.broker.call("POST", f"/schemas/shop/scaled/{name}/schema", schema)
        self.broker.call("PUT", "/namespaces/shop/scaled/schemaCompatibilityStrategy", "FORWARD")

        code, report = self.run_program("audit", "pulsar:shop/scaled/*")
        verdicts = {subject["name"]: subject["verdict"] for subject in report["subjects"]}
        self.assertEqual((code, verdicts), (1, {"topic://shop/scaled/fresh": "compatible", "topic://shop/scaled/users": "incompatible"}))

        files = {"user.avsc": record("boolean")}
        for name in ["topic://shop/scaled/users", "pulsar:shop/scaled/users"]:
            self.check(files, name, 1, '"strategy": "FORWARD"')
        self.check(files, "pulsar:shop/scaled/fresh", 0, "has no schema yet")
        self.check(files, "topic://shop/scaled/frsh", 3, "did you mean `topic://shop/scaled/fresh`")
        with self.assertRaises(urllib.error.HTTPError):
            self.broker.call("POST", "/schemas/shop/scaled/users/schema", avro("boolean"))

    def test_auto_update_is_off(self):
        self.deploy("int", "manual/empty", 1, "auto-update is off")
        self.deploy("int", "manual/users", 0, '"reused_version": 0')
        self.deploy("long", "manual/users", 1, "auto-update is off")
        self.check({"user.avsc": record("long")}, "pulsar:shop/manual/users", 0, '"registry_accepts": true', "--as", "test")
        self.broker.call("POST", "/schemas/shop/manual/users/schema", avro("long"))
        self.deploy("long", "manual/users", 0, '"reused_version": 1')

    def test_a_rollback_connects_with_warnings(self):
        self.deploy("int", "prod/retyped", 0, '"level": "warning"')

    def test_a_consumer_is_refused_although_its_producer_is_not(self):
        client, same = self.connect(), order("int32 id = 1;")
        for name, says in [("reused", "rejected by the broker with PIP-246: ONEOF_CONFLICT"), ("forward", "until a producer")]:
            topic = f"persistent://shop/prod/{name}"
            consume = lambda schema: client.subscribe(topic, "test", schema=schema)
            self.check(same, topic, 0, says)
            self.assertTrue(is_refused(consume, native(ORDER)))
            self.assertFalse(is_refused(lambda schema: client.create_producer(topic, schema=schema), native(ORDER)))
            self.assertEqual(is_refused(consume, native(ORDER)), name == "reused")

    def test_another_java_package_is_another_schema(self):
        client, topic = self.connect(), "persistent://shop/prod/sealed"
        produce = lambda schema: client.create_producer(topic, schema=schema)
        self.assertFalse(is_refused(produce, native(ORDER)))
        self.assertTrue(is_refused(produce, native(IN_JAVA_PACKAGE)))
        source = order("int32 id = 1;")["order.proto"] + 'option java_package = "com.shop";'
        self.check({"order.proto": source}, topic, 1, "ALWAYS_INCOMPATIBLE")

    def test_strings_of_the_python_client(self):
        client, topic = self.connect(), "persistent://shop/prod/lines"
        client.create_producer(topic, schema=pulsar.schema.StringSchema()).close()
        client.subscribe(topic, "test", schema=pulsar.schema.StringSchema()).close()
        code, report = self.run_program("audit", topic)
        self.assertEqual((code, report["subjects"][0]["admission"]), (0, {"refused_consumers": [], "blocked": None}))

    def test_audit_names_exactly_the_clients_that_are_refused(self):
        _, report = self.run_program("audit", "pulsar:sh*/ol*/*")
        said = {subject["name"]: subject["admission"] for subject in report["subjects"]}
        client = self.connect()

        refusals = 0
        for topic in servers.topics():
            name, schemas = f"shop/old/{topic['topic']}", topic["schemas"]
            consume = lambda schema: client.subscribe(f"persistent://{name}", "test", pulsar.ConsumerType.Shared, schema=schema)
            produce = lambda schema: client.create_producer(f"persistent://{name}", schema=schema)
            refused = [version for version, schema in enumerate(schemas) if is_refused(consume, schema)]
            refusals += len(refused)
            with self.subTest(name):
                self.assertEqual([it["version"] for it in said[name]["refused_consumers"]], refused)
                self.assertFalse(any(is_refused(produce, schema) for schema in schemas))
                if schemas and schemas[-1]["type"] == "PROTOBUF_NATIVE":
                    self.assertEqual(said[name]["blocked"] is not None, is_refused(produce, schemas[-1], padding=" "))
        self.assertGreater(refusals, 20)


class Apicurio(Case):
    LATER_MONEY = "int64 units = 1; string currency = 2;"

    @classmethod
    def setUpClass(cls):
        registry = cls.registry = cls.enterClassContext(servers.apicurio())
        cls.env = {"SCHEMA_REGISTRY_URL": registry.url}
        upload = lambda subject, **body: registry.call("POST", f"/subjects/{subject}/versions", body)
        upload("shop%2Fmoney.proto", schemaType="PROTOBUF", schema=cls.bill("")["money.proto"])
        references = [{"name": "money.proto", "subject": "shop/money.proto", "version": 1}]
        for fields in ["int32 code = 2; string note = 3;", "string code = 2; string note = 3;"]:
            upload("bills", schemaType="PROTOBUF", schema=cls.bill(fields)["bill.proto"], references=references)
        upload("shop%2Fmoney.proto", schemaType="PROTOBUF", schema=cls.bill("", money=cls.LATER_MONEY)["money.proto"])
        for fields in ["string text = 1;", "string text = 1; string author = 2;"]:
            upload("notes", schemaType="PROTOBUF", schema=proto(f"message Note {{ {fields} }}"))
        upload("users", schema=record("int"))
        for subject in ["bills", "notes", "users"]:
            registry.call("PUT", f"/config/{subject}", {"compatibility": "BACKWARD"})

    @staticmethod
    def bill(fields, money="int64 units = 1;"):
        return {
            "bill.proto": proto(f"message Bill {{ Money total = 1; {fields} }}", 'import "money.proto";\n'),
            "money.proto": proto(f"message Money {{ {money} }}"),
        }

    def test_check(self):
        fields = "string code = 2; string note = 3;"
        self.check(self.bill(fields + " bool paid = 4;"), "confluent:bills", 0, '"strategy": "BACKWARD"')
        self.check(self.bill(fields), "confluent:bills", 1, "shop.Bill.code", "--strategy", "BACKWARD_TRANSITIVE")
        self.check(self.bill(fields, money="string units = 1;"), "confluent:bills", 1, "shop.Money.units")
        self.check(self.bill("string code = 2;"), "confluent:bills", 1, "REGISTRY_REJECTS")
        self.check(self.bill(fields), "confluent:bils", 3, "did you mean `bills`")
        self.check({"user.avsc": record("long")}, "confluent:users", 0, '"verdict": "compatible"')
        self.check({"user.avsc": record("string")}, "confluent:users", 1, "AVRO_TYPE_NOT_READABLE")
        self.check(self.bill(fields), "confluent:bills", 2, "SCHEMA_REGISTRY_URL", "--registry", self.registry.url + "/wrong")
        self.assertEqual(json.loads(self.registry.call("GET", "/subjects/bills/versions")), [1, 2])

    def test_imports_must_match(self):
        fields = "string code = 2; string note = 3;"
        unregistered = self.bill(fields, money="int64 units = 1; bool exact = 3;")
        self.check(unregistered, "confluent:bills", 0, "does not have this version of `money.proto`")
        # The registry is asked with the second version of the import, and objects to the removal.
        registered = self.bill("string code = 2;", money=self.LATER_MONEY)
        self.check(registered, "confluent:bills", 1, '"registry_accepts": false')

    def test_return_to_a_version(self):
        self.check({"note.proto": proto("message Note { string text = 1; }")}, "confluent:notes", 0, "equals v1")
        self.check({"note.proto": proto("message Note { string text = 1; bool new = 3; }")}, "confluent:notes", 1, "REGISTRY_REJECTS")

    def test_settings_cannot_pass_a_rejection(self):
        settings = {"protoward.toml": 'exclude = ["shop"]\nrules = { REGISTRY_REJECTS = "off" }'}
        self.check(self.bill("string code = 2;") | settings, "confluent:bills", 1, "REGISTRY_REJECTS")

    def test_audit(self):
        code, report = self.run_program("audit", "confluent:*")
        verdicts = {subject["name"]: subject["verdict"] for subject in report["subjects"]}
        self.assertEqual((code, verdicts), (1, {"bills": "incompatible", "shop/money.proto": "compatible", "notes": "compatible", "users": "compatible"}))


if __name__ == "__main__":
    unittest.main()
