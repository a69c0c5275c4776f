"""Generates histories of one message, both as sources and as the descriptors that a client would upload."""

import base64
from typing import NamedTuple

LABELS = {"optional": 1, "required": 2, "repeated": 3}
TYPES = {"int64": 3, "int32": 5, "string": 9}


class Field(NamedTuple):
    number: int
    name: str
    label: str
    type: str


def generate(random):
    """Three to five different versions. Each adds or removes a field, so that numbers and names return with other meanings."""
    versions, fields, length = [], (), random.randint(3, 5)
    while len(versions) < length:
        labels = ["optional"] * 6 + ["required", "repeated"]
        new = Field(random.randint(1, 3), random.choice("abcde"), random.choice(labels), random.choice(list(TYPES)))
        kept = tuple(field for field in fields if field.number != new.number and field.name != new.name)
        fields = tuple(sorted((*fields, new))) if kept == fields else kept
        if fields not in versions:
            versions.append(fields)
    return versions


def source(fields):
    body = "".join(f"  {field.label} {field.type} {field.name} = {field.number};\n" for field in fields)
    return f'syntax = "proto2";\nmessage M {{\n{body}}}\n'


def native_data(fields):
    def delimited(number, data):
        assert len(data) < 128
        return bytes([number << 3 | 2, len(data)]) + data

    message = delimited(1, b"M")
    for field in fields:
        numbers = bytes([3 << 3, field.number, 4 << 3, LABELS[field.label], 5 << 3, TYPES[field.type]])
        message += delimited(2, delimited(1, field.name.encode()) + numbers)
    files = delimited(1, delimited(1, b"m.proto") + delimited(4, message))
    return {"fileDescriptorSet": base64.b64encode(files).decode(), "rootMessageTypeName": "M", "rootFileDescriptorName": "m.proto"}
