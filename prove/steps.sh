# shellcheck shell=bash
# Runs the steps of prove/run: their output goes to a file, and their progress and results to the terminal.

LOG=target/prove.log
MARK=target/prove-step

options=()
results=()
remedies=() # by step; empty if it can run
current=0 passed=0 incomplete=0 failed=0

# plan_step NAME PREREQUISITES COMMAND...: reports what the step lacks.
plan_step() {
  local need remedy all=""
  for need in $2; do
    remedy=$(remedy_if_missing "$need")
    [ -n "$remedy" ] || continue
    case " ${options[*]:-} " in
      *" -Dholdfast.$need=required "*) echo "prove: $need is required: $remedy" >&2; exit 1 ;;
    esac
    all="${all:+$all; }$remedy"
  done
  remedies+=("$all")
  [ -z "$all" ] || echo "will skip $1: $all"
}

logged() {
  local line
  "$@" 2>&1 | tee -a "$LOG" | while IFS= read -r line; do
    case $line in
      '[INFO] Running io.holdfast.'*) echo "    ${line##*.}" ;;
      'PROGRESS '* | 'found      '* | 'NOT FOUND '*) echo "    ${line#PROGRESS }" ;;
    esac
  done
}

# Prints the outcome, name and message of each test of the current step, separated by tabs.
test_outcomes() {
  # shellcheck disable=SC2016 # a program for awk
  find target/{surefire,failsafe}-reports -name 'TEST-*.xml' -newer "$MARK" -exec awk -F '"' -v OFS='\t' '
    /<testcase / { test = $4 ($2 == "" ? "" : "#" $2); sub(/^([a-z0-9]+\.)*/, "", test); outcome = "passed"; why = "" }
    /^ *<(skipped|failure|error)[ \/>]/ {
      outcome = /<skipped/ ? "skipped" : "failed"
      why = $1 ~ /message=$/ ? $2 : $0
      sub(/.*(Assumption failed|TestAbortedException): /, "", why)
      sub(/^(&#10;)*/, "", why)
      sub(/&#10;.*/, "", why)
      gsub(/&apos;/, "\047", why); gsub(/&quot;/, "\"", why); gsub(/&lt;/, "<", why); gsub(/&gt;/, ">", why)
      gsub(/&amp;/, "\\&", why)
    }
    /<testcase .*\/>$|<\/testcase>/ { print outcome, test, why }' {} + 2>/dev/null
}

record() { # result, description
  case $1 in
    passed) passed=$((passed + 1)) ;;
    FAILED) failed=$((failed + 1)) ;;
    *) incomplete=$((incomplete + 1)) ;;
  esac
  results+=("$(printf '%-8s%s' "$1" "$2")")
  echo "${results[current - 1]}"
}

# run_step NAME PREREQUISITES COMMAND...: continues after a failure, so that one run reports all failures.
run_step() {
  local remedy=${remedies[current]} begun=$SECONDS code=0 result=passed any_passed="" details="" outcome test why
  current=$((current + 1))
  printf '\n[%d/%d] %s\n' "$current" ${#remedies[@]} "$1" | tee -a "$LOG"
  if [ -n "$remedy" ]; then
    record SKIPPED "$1: $remedy"
    return
  fi
  touch "$MARK"
  logged "${@:3}" || code=$?
  while IFS=$'\t' read -r outcome test why; do
    case $outcome in
      passed) any_passed=yes; continue ;;
      skipped) result=SKIPPED why="$why; $(remedy_for_skip "$why")" ;;
    esac
    details="$details"$'\n'"        $outcome $test: $why"
  done < <(test_outcomes)
  [ "$result/$any_passed" != SKIPPED/yes ] || result=PARTIAL
  case $code/$3 in
    0/*) ;;
    3/kubernetes) result=SKIPPED details=": $(tail -n 1 "$LOG")" ;; # no cluster could be started
    *) result=FAILED ;;
  esac
  record "$result" "$1, $((SECONDS - begun)) s$details"
}

# Builds the jar and the tests, unless every step will be skipped.
build() {
  local remedy
  mkdir -p target
  : >"$LOG"
  for remedy in "${remedies[@]}"; do
    [ -z "$remedy" ] || continue
    echo "building; all output is in $LOG"
    logged ./mvnw -B -ntp -q package -Pfull -DskipTests || { tail -n 30 "$LOG" >&2; exit 1; }
    break
  done
}

summarize() {
  {
    printf '\n%s, %s, %s processors\n' "$(git describe --always --dirty 2>/dev/null || echo 'no commit')" "$(uname -sr)" "$(getconf _NPROCESSORS_ONLN)"
    printf '%s\n' "${results[@]}"
    echo "Steps: $passed passed, $failed failed, $incomplete skipped in whole or in part. Log: $LOG"
  } | tee -a "$LOG"
  [ "$failed" -eq 0 ]
}
