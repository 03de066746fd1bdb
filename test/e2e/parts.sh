# Runs checks one after another, and reports their times and failures at the end. A part that fails does not stop the later ones.
# Source this file after lib.sh, with logs set to the directory for the parts' output.

left_out=()

clear_parts() {
  rm -rf $logs
  mkdir -p $logs
  : >$logs/results
}

log_of() { echo "$logs/${1// /-}.log"; }

# part NAME COMMAND... runs the command in a subshell that stops at its first error, and then prints its output.
# Do not call it in a condition, where bash would ignore errors in the command.
part() {
  local name=$1 from=$SECONDS status log
  log=$(log_of "$name")
  say "started $name; its output is in $log"
  set +e
  (
    set -e
    "${@:2}"
  ) >"$log" 2>&1 </dev/null 9>&- # a process that outlives the gate must not hold its lock
  status=$?
  set -e
  title "$name"
  cat "$log"
  echo "$status $from $((SECONDS - from)) $name" >>$logs/results
  [ "$status" = 0 ] || say "$red$name failed$plain"
}

failed_parts() { awk '$1 != 0' $logs/results | cut -d' ' -f4-; }

# required_part is like part, for a part that the later ones need. It ends the gate if the part fails.
required_part() {
  part "$@"
  ! failed_parts | grep -qxF "$1" || exit 1
}

# leave_out TEXT names a check that this run lacks.
leave_out() { left_out+=("$*"); }

# skipped_in NAME prints the Go tests that a part skipped.
skipped_in() { sed -n 's/^ *--- SKIP: \([^ ]*\) .*/\1/p' "$(log_of "$1")" | xargs; }

# failures_in LOG prints the first lines of each failed Go test. If there is none, it prints the lines before each
# error of make, or else the end of the log.
failures_in() {
  awk -v most=15 '
    NR == FNR { if ($1 == "---" && $2 == "FAIL:") failed[$3] = 1; next }
    $1 == "===" { test = $3; next }
    $1 == "---" && $2 ~ /^(PASS|SKIP|FAIL):$/ { test = $3; if (test in failed) print; next }
    /^(FAIL\t|panic: )/ { print }
    /^(ok|FAIL|PASS)/ { test = "" }
    test in failed && lines[test]++ < most { print substr($0, 1, 400) }
  ' "$1" "$1" | grep . || grep -B 20 '^make.*: \*\*\* ' "$1" || tail -n 30 "$1"
}

# report_parts STATUS prints every failure, what was left out, and each part's start and duration. STATUS is the script's exit status.
report_parts() {
  local name
  failed_parts | while read -r name; do
    title "${red}Failed: $name$plain (the whole output is in $(log_of "$name"))"
    failures_in "$(log_of "$name")"
  done
  if [ ${#left_out[@]} -gt 0 ]; then
    title "Left out"
    for name in "${left_out[@]}"; do fold -sw 120 <<<"$name" | sed '1s/^/- /; 2,$s/^/  /'; done
  fi
  title "Part                          Start   Time"
  while read -r status from seconds name; do
    printf '%-28s %5ds %5ds%s\n' "$name" "$from" "$seconds" "$([ "$status" = 0 ] || echo '  failed')"
  done <$logs/results
  case $1 in
    0) title "All parts passed in ${SECONDS}s." ;;
    129 | 130 | 143) title "Interrupted." ;;
    *) title "${red}Failed after ${SECONDS}s: $(failed_parts | paste -sd, | sed 's/,/, /g' | grep . || echo 'see above')$plain" ;;
  esac
}
