# Runs the parts of the gate, and reports their times and failures at the end. Source this file after lib.sh.
# A lane is a background process that runs parts one after another. A part that fails does not stop the others.

logs=.build/gate
lanes=() # process group IDs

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
  {
    flock 8 # keeps the output of two lanes apart
    title "$name"
    cat "$log"
    echo "$status $from $((SECONDS - from)) $name" >&8
  } 8>>$logs/results
}

failed_parts() { awk '$1 != 0' $logs/results | cut -d' ' -f4-; }

# required_part is like part, for a part that the later ones need. It ends the gate if the part fails.
required_part() {
  part "$@"
  ! failed_parts | grep -qxF "$1" || exit 1
}

# lane FUNCTION runs the function in the background, in a process group that stop_lanes can end.
lane() {
  set -m
  "$1" </dev/null 9>&- &
  lanes+=($!)
  set +m
}

# await_lanes ends the gate with an error if a part has failed, or if a lane was killed.
await_lanes() {
  local status=0
  while [ ${#lanes[@]} -gt 0 ]; do
    wait "${lanes[0]}" || status=$?
    lanes=("${lanes[@]:1}")
  done
  [ "$status" = 0 ] && [ -z "$(failed_parts)" ] || exit 1
}

# stop_lanes waits until each lane's scripts have removed their clusters.
stop_lanes() {
  local group
  for group in "${lanes[@]}"; do kill -- "-$group" 2>/dev/null || true; done
  for group in "${lanes[@]}"; do
    wait "$group" || true
    while kill -0 -- "-$group" 2>/dev/null; do sleep 0.2; done
  done
}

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

# report_parts STATUS prints each part's start and duration, and then every failure. STATUS is the gate's exit status.
report_parts() {
  local name
  title "Part                          Start   Time"
  sort -nk2 $logs/results | while read -r status from seconds name; do
    printf '%-28s %5ds %5ds%s\n' "$name" "$from" "$seconds" "$([ "$status" = 0 ] || echo '  failed')"
  done
  failed_parts | while read -r name; do
    title "${red}Failed: $name$plain (the whole output is in $(log_of "$name"))"
    failures_in "$(log_of "$name")"
  done
  case $1 in
    0) title "All parts passed in ${SECONDS}s." ;;
    129 | 130 | 143) title "Interrupted." ;;
    *) title "${red}Failed after ${SECONDS}s: $(failed_parts | paste -sd, | sed 's/,/, /g' | grep . || echo 'see above')$plain" ;;
  esac
}
