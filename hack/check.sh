#!/usr/bin/env bash
# make check: lints and tests the packages that contain changed files, including uncommitted and untracked files.
#   BASE=COMMIT   compare with this commit (default: the merge base with main, or on main with origin/main)
#   SKIP=PATTERN  the slow tests to skip; the Makefile sets it
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. test/e2e/lib.sh
root=$PWD

# nearest PATTERN DIR prints the closest directory, from DIR upwards, that has a file matching PATTERN.
nearest() {
  local dir=$2
  until [ "$dir" = . ] || compgen -G "$dir/$1" >/dev/null; do dir=$(dirname "$dir"); done
  echo "$dir"
}

# plan lint|test DIR [/...] prints one line of the plan: the action, the module, and the package relative to the module.
plan() {
  local module
  module=$(nearest go.mod "$2")
  echo "$1 $module .${2#"$module"}${3:-}"
}

# plan_importers DIR tests the packages that import DIR directly.
plan_importers() {
  local file
  for file in $(git grep --untracked -lF "\"millrace/${1#./}\"" -- '*.go' ':!*/testdata/*'); do plan_tests "$(dirname "./$file")"; done
}

# plan_tests DIR tests the package. The tests of a/internal/b are mostly in a, so it tests that package too.
plan_tests() {
  plan test "$1"
  if [[ $1 == ./*/internal/* ]]; then plan test "${1%/internal/*}"; fi
}

plan_file() {
  local file=$1 dir package
  dir=$(dirname "$file")
  package=$(nearest '*.go' "${dir%%/testdata*}")
  case $file in
  */testdata/*) plan test "$package" ;;
  *.md | ./docs/* | ./Makefile) ;; # test/lint checks these, and it always runs
  *.sh | ./.ci/run) [ ! -e "$file" ] || echo "script $file" ;;
  ./.github/*) echo "make lint-workflows" ;;
  ./.golangci.yml | ./hack/tools/golangci/*) plan lint . /... ;;
  ./manifests/*) plan test ./hack/tools/manifests ;;
  ./devcluster/kube/*) echo "unchecked $file" ;; # checking it would compile Kubernetes
  */go.mod | */go.sum) if [ -n "$(git ls-files "$dir/*.go")" ]; then plan test "$dir" /...; else echo "unchecked $file"; fi ;;
  *.go)
    if [ "$package" = "$dir" ]; then
      plan lint "$dir"
      plan_tests "$dir"
    fi
    # A deleted package, or one without tests of its own, is tested through its importers.
    compgen -G "$dir/*_test.go" >/dev/null || plan_importers "$dir"
    ;;
  *) if [ "$package" = . ]; then echo "unchecked $file"; else plan test "$package"; fi ;;
  esac
}

# planned PREFIX prints the rest of each line of the plan that starts with PREFIX.
planned() { awk -v prefix="$1 " 'index($0, prefix) == 1 {print substr($0, length(prefix) + 1)}' <<<"$steps"; }

# in_modules lint|test COMMAND... runs the command in each module, on the packages planned for that action.
in_modules() {
  local module packages status=0
  for module in $(planned "$1" | cut -d' ' -f1 | sort -u); do
    packages=$(planned "$1 $module" | xargs)
    say "$1 in $module: $packages"
    (cd "$module" && "${@:2}" $packages) || status=1
  done
  return $status
}

lint() {
  local each status=0
  while read -r each; do bash -n "$each" || status=1; done < <(planned script)
  for each in $(planned make); do make "$each" || status=1; done
  [ -z "$(planned lint)" ] || make -s .build/bin/golangci-lint || return 1
  in_modules lint "$root/.build/bin/golangci-lint" run --config "$root/.golangci.yml" --build-tags e2e || status=1
  return $status
}

base=$(base_commit)
changed=$(changed_files "$base")
if [ -z "$changed" ]; then
  say "nothing changed since $base, so nothing was checked; to check the last commit, run make check BASE=HEAD~1"
  exit
fi
say "files changed since $base: $(wc -l <<<"$changed")"
steps=$({ plan test ./test/lint && while read -r file; do plan_file "./$file"; done <<<"$changed"; } | sort -u)

# The two sides of the pipe run concurrently, and the linter's output is printed after the tests'.
status=0
lint 2>&1 | {
  in_modules test go test -short -skip "${SKIP:-}" </dev/null || status=1
  cat
  exit $status
} || status=1

title "Not checked"
planned unchecked | sed 's/^/  /'
echo "  other packages that use the changed files, and pipelines on a cluster: make test"
echo "  slow tests, the race detector, generated files and the lists of flags and keys: make unit lint"
[ $status = 0 ] || die "make check failed; see above"
say "make check passed"
