#!/bin/sh
# Creates a small repository for docs/guides/ci.md: two releases, and a branch that breaks a schema.
set -eu
mkdir -p "$(dirname "${1:?usage: demo.sh NEW_DIRECTORY}")"
mkdir "$1"
cd "$1"
git init -q -b main
git config user.name demo
git config user.email demo@example.invalid

commit() {
  message=$1
  shift
  printf 'syntax = "proto3";\n\npackage shop;\n\nmessage Order {\n' > order.proto
  printf '  %s;\n' "$@" >> order.proto
  printf '}\n' >> order.proto
  git add order.proto
  git commit -q -m "$message"
}

commit 'Add orders' 'int64 id = 1'
git tag v1.0
commit 'Add a note' 'int64 id = 1' 'string note = 2'
git tag v1.1
git switch -q -c ids-as-text
commit 'Make ids text' 'string id = 1' 'string note = 2'
