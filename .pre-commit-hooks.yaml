- id: protoward
  name: protoward
  description: Checks Protobuf, Avro and JSON schemas for breaking changes.
  entry: protoward check
  language: python
  pass_filenames: false
  # A commit that only deletes schemas counts, too.
  always_run: true
  # Shows warnings, too.
  verbose: true
  # These names of stages are new in pre-commit 3.2. `pre-push` is left out, because pre-commit only passes the first pushed ref.
  stages: [pre-commit, pre-merge-commit, manual]
  minimum_pre_commit_version: 3.2.0
- id: protoward-system
  name: protoward (installed)
  description: Runs the protoward binary from PATH.
  entry: protoward check
  language: system
  pass_filenames: false
  always_run: true
  verbose: true
  stages: [pre-commit, pre-merge-commit, manual]
  minimum_pre_commit_version: 3.2.0
