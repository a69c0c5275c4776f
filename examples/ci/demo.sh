#!/bin/sh
# Creates a small repository for the guides: two releases, and a branch that breaks a schema. Its remote is NEW_DIRECTORY.git.
set -eu
mkdir -p "$(dirname "${1:?usage: demo.sh NEW_DIRECTORY}")"
mkdir "$1" "$1.git"
remote=$(cd "$1.git" && pwd)
git init -q -b main --bare "$remote"
cd "$1"
git init -q -b main
git config user.name demo
git config user.email demo@example.invalid
mkdir proto

commit() {
  message=$1
  shift
  printf 'syntax = "proto3";\n\npackage shop;\n\nmessage Order {\n' > proto/order.proto
  printf '  %s;\n' "$@" >> proto/order.proto
  printf '}\n' >> proto/order.proto
  git add proto
  git commit -q -m "$message"
}

commit 'Add orders' 'int64 id = 1'
git tag v1.0
commit 'Add a note' 'int64 id = 1' 'string note = 2'
git tag v1.1
git remote add origin "$remote"
git push -q --tags origin main
git switch -q -c ids-as-text
commit 'Make ids text' 'string id = 1' 'string note = 2'
