#!/usr/bin/env bash
# Reads the targets and their variants from the comments in the Makefile.
#   targets.sh help [TARGET]           lists the targets, or describes the variants of one
#   targets.sh resolve TARGET [WHAT]   prints the rule that implements a variant
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# variants TARGET prints one line for each variant: its name, rule and description.
variants() { sed -n "s/^\([a-z0-9-]*\):.* ### $1 \([a-z0-9-]*\): /\2 \1 /p" Makefile; }

describe() { variants "$1" | while read -r name _ text; do printf '  WHAT=%-13s %s\n' "$name" "$text"; done; }

list() {
  sed -n 's/^##@ /- /p; s/^\([a-z0-9-]*\):.* ## /\1 /p' Makefile | while read -r target text; do
    if [ "$target" = - ]; then printf '\n%s\n' "$text"; else printf '  %-11s %s\n' "$target" "$text"; fi
  done
  printf '\nMost changes need only the first group. Many targets have variants, which WHAT selects. To list them: make help WHAT=sim\n'
}

die() { printf '%s\n' "$@" >&2; exit 2; }

target=${2:-} what=${3:-}
if [ "$1" = resolve ]; then
  variants "$target" | awk -v what="$what" 'what == $1 || what == "" && NR == 1 {print $2}' | grep . ||
    die "make $target has no variant \"$what\"; use one of these:" "$(describe "$target")"
elif [ -n "$target" ]; then
  describe "$target" | grep . || die "\"$target\" is not a target with variants. The targets are:" "$(list)"
else
  list
fi
