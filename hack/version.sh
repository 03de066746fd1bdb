#!/usr/bin/env bash
# Prints the version of this checkout, from internal/cli/VERSION and the commit:
#   0.3.0+abcdef1                a release: the commit that removed -dev from that file, unmodified
#   0.3.0-dev.gabcdef1[-dirty]   any other commit
#   0.3.0-dev                    no git history
# resolveVersion in internal/cli gives the last two forms for a plain go build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

file=internal/cli/VERSION
number=$(<$file)
if ! head=$(git rev-parse --verify --quiet HEAD 2>/dev/null); then
  echo "${number%-dev}-dev"
elif [ -n "$(git status --porcelain)" ]; then
  echo "${number%-dev}-dev.g${head:0:7}-dirty"
elif [[ $number != *-dev && $(git log -1 --format=%H -- $file) == "$head" ]]; then
  echo "$number+${head:0:7}"
else
  echo "${number%-dev}-dev.g${head:0:7}"
fi
