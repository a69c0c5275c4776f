#!/usr/bin/env python3
"""Puts the vectors in tests/data/conformance/ to the classes of the released broker, and lists each answer that differs from the recorded one.

Exits with 1 if any differs. `.ci/test-servers` runs this. It needs Maven, and a JDK 21 or later.
"""

import base64
import json
import pathlib
import subprocess
import sys
import tempfile

import servers

VECTORS = servers.HERE.parents[1] / "data" / "conformance"


def encode(text):
    return base64.b64encode(text.encode()).decode()


def schema(kind, data_b64, version=0, properties={}, deleted=False):
    return {"type": kind, "data": data_b64, "version": version, "properties": properties, "deleted": deleted}


def question(vector, operation, history, proposed):
    """A `Question` of Ask.java."""
    return {"operation": operation, "strategy": vector["strategy"], "history": history, "proposed": proposed}


def checker_question(vector):
    if "proposed_b64" in vector:
        texts = [*vector["existing_b64"], vector["proposed_b64"]]
    else:
        texts = map(encode, [*vector["existing"], vector["proposed"]])
    *history, proposed = (schema("PROTOBUF_NATIVE", text) for text in texts)
    return question(vector, "CHECKER", history, proposed)


def registry_question(vector):
    # The parameters are the keys of a vector's schema.
    def convert(type, data=None, data_b64=None, **more):
        return schema(type, encode(data) if data_b64 is None else data_b64, **more)

    history = [convert(**entry) for entry in vector["history"]]
    return question(vector, vector["operation"].upper(), history, convert(**vector["proposed"]))


def avro_question(vector):
    texts = [*vector["existing"], vector["proposed"]]
    *history, proposed = (schema(vector["type"], encode(text), version) for version, text in enumerate(texts))
    return question(vector, "TEST", history, proposed)


QUESTIONS = {
    "pairs-core": checker_question,
    "edge": checker_question,
    "probes": checker_question,
    "registry-core": registry_question,
    "avro-core": avro_question,
}


def ask(questions):
    """Returns an `Answer` of Ask.java for each question."""
    servers.download()
    java = pathlib.Path(servers.java()).resolve()
    javac = java.with_name("javac")
    if not javac.exists():
        sys.exit(f"{java} is not part of a JDK: set JAVA_HOME")

    with tempfile.TemporaryDirectory() as folder:
        class_path = ["-cp", f"{folder}:{servers.CACHE}/pulsar/*"]
        subprocess.run([javac, *class_path, "-proc:none", "-d", folder, servers.HERE / "Ask.java"], check=True)

        asked, answered = pathlib.Path(folder, "questions"), pathlib.Path(folder, "answers")
        asked.write_text("".join(json.dumps(it) + "\n" for it in questions))
        done = subprocess.run([java, *class_path, "org.apache.pulsar.broker.service.schema.Ask", asked, answered], capture_output=True, text=True)
        if done.returncode:
            sys.exit(f"the broker's classes could not be asked:\n{done.stderr[-4000:]}")
        return read_lines(answered)


def read_lines(path):
    lines = path.read_bytes().splitlines()
    if not lines:
        sys.exit(f"{path} is empty")
    return [json.loads(line) for line in lines]


def recorded_answer(vector):
    """The parts of an `Answer` that must be the same."""
    if "verdict" in vector:
        # `protoward` does not reproduce Avro's messages. A broker makes no difference between "unreadable" and "incompatible".
        return {"accepted": vector["verdict"] == "compatible"}
    expect = vector["expect"]
    return {"accepted": expect["compatible"], "reused": expect.get("reusedVersion"), "message": vector.get("message", expect.get("text"))}


def main():
    vectors = [(name, vector) for name in QUESTIONS for vector in read_lines(VECTORS / f"{name}.jsonl")]
    answers = ask(QUESTIONS[name](vector) for name, vector in vectors)

    differences = 0
    for (name, vector), answer in zip(vectors, answers, strict=True):
        recorded = recorded_answer(vector)
        if any(answer[key] != value for key, value in recorded.items()):
            differences += 1
            print(f"{name}.jsonl, {vector['id']}\n  recorded: {json.dumps(recorded)}\n  broker:   {json.dumps(answer)}")
    print(f"the broker's answer differs for {differences} of {len(vectors)} vectors")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
