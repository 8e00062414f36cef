# shellcheck shell=bash
# Runs the steps of tools/prove/run: their output goes to a file, and their progress and results to the terminal.

source tools/prove/deadline.sh

LOG=target/prove.log
MARK=target/prove-step
OUTCOMES=target/prove-outcomes

options=()
results=()
remedies=() # by step; empty if it can run
current=0 passed=0 incomplete=0 failed=0
weights=0 # of the steps that have yet to run
end=0     # the time at which the last step is stopped
share=0   # the seconds of the current step
round=0   # of the current step, from 1

# plan_step NAME WEIGHT PREREQUISITES ...: reports what the step lacks.
plan_step() {
  local need remedy all=""
  for need in $3; do
    remedy=$(remedy_if_missing "$need")
    [ -n "$remedy" ] || continue
    case " ${options[*]:-} " in
      *" -Dholdfast.$need=required "*) echo "prove: $need is required: $remedy" >&2; exit 1 ;;
    esac
    all="${all:+$all; }$remedy"
  done
  remedies+=("$all")
  if [ -z "$all" ]; then weights=$((weights + $2)); else echo "will skip $1: $all"; fi
}

set_deadline() { # seconds since the start
  [ "$grace" -le $(($1 / 10)) ] || grace=$(($1 / 10))
  end=$(($1 - grace - 2))
  echo "deadline: $1 s"
}

# The readers ignore SIGTERM, so that a command can still write while it cleans up.
logged() {
  local line
  "$@" 2>&1 | {
    trap '' TERM
    tee -a "$LOG" | while IFS= read -r line; do
      case $line in
        '[INFO] Running io.holdfast.'*) echo "    ${line##*.}" ;;
        'PROGRESS '* | 'found      '* | 'NOT FOUND '*) echo "    ${line#PROGRESS }" ;;
      esac
    done
  }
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

# Keeps three failures of each class, because one cause can fail hundreds of tests. Shortens only messages that are
# longer than a list of actions to replay.
abridge_failures() {
  awk -F '\t' -v OFS='\t' '
    $1 != "failed" { print; next }
    { class = $2; sub(/#.*/, "", class) }
    ++count[class] <= 3 { print $1, $2, (length($3) > 1000 ? substr($3, 1, 300) "..." : $3) }
    END { for (class in count) if (count[class] > 3) print "failed", count[class] - 3 " more in " class, "see the log" }'
}

record() { # result, description
  case $1 in
    passed) passed=$((passed + 1)) ;;
    FAILED | TIMEOUT) failed=$((failed + 1)) ;;
    *) incomplete=$((incomplete + 1)) ;;
  esac
  results+=("$(printf '%-8s%s' "$1" "$2")")
  echo "${results[current - 1]}"
}

# run_rounds WEIGHT once|repeat COMMAND...: the step's share is its weight's part of the remaining time. It may borrow
# as much again, up to a quarter of the later steps' time. A further round begins only if the longest so far fits into
# the share, and twice into the time until the step is stopped.
run_rounds() {
  local left=$((end - SECONDS)) longest=0 due limit loan begun code
  share=$((left * $1 / weights))
  weights=$((weights - $1))
  loan=$(((left - share) / 4))
  due=$((SECONDS + share))
  limit=$((due + (loan < share ? loan : share)))
  : >"$OUTCOMES"
  for ((round = 1; ; round++)); do
    begun=$SECONDS code=0
    touch "$MARK"
    run_until "$limit" logged "${@:3}" || code=$?
    test_outcomes >>"$OUTCOMES"
    [ "$code/$2" = 0/repeat ] && grep -q '^passed' "$OUTCOMES" || return "$code"
    ((SECONDS - begun < longest)) || longest=$((SECONDS - begun + 1))
    ((SECONDS + longest <= due && SECONDS + 2 * longest <= limit)) || return 0
  done
}

# run_step NAME WEIGHT PREREQUISITES once|repeat COMMAND...: continues after a failure, so that one run reports all.
run_step() {
  local remedy=${remedies[current]} begun=$SECONDS code=0 result=passed any_passed="" details="" outcome test why
  current=$((current + 1))
  printf '\n[%d/%d] %s\n' "$current" ${#remedies[@]} "$1" | tee -a "$LOG"
  if [ -n "$remedy" ]; then
    record SKIPPED "$1: $remedy"
    return
  fi
  run_rounds "$2" "${@:4}" || code=$?
  [ "$round" = 1 ] || details=", $round rounds"
  while IFS=$'\t' read -r outcome test why; do
    case $outcome in
      passed) any_passed=yes; continue ;;
      skipped) result=SKIPPED why="$why; $(remedy_for_skip "$why")" ;;
    esac
    details="$details"$'\n'"        $outcome $test: $why"
  done < <(sort -u "$OUTCOMES" | abridge_failures)
  [ "$result/$any_passed" != SKIPPED/yes ] || result=PARTIAL
  case $code/$5 in
    0/*) ;;
    "$TIMED_OUT"/*) result=TIMEOUT details="$details"$'\n'"        stopped unfinished; run this part alone, or raise --deadline" ;;
    3/kubernetes) result=SKIPPED details=": $(tail -n 1 "$LOG")" ;; # no cluster could be started
    *) result=FAILED ;;
  esac
  record "$result" "$1, $((SECONDS - begun)) s$details"
}

# Builds the programs and the tests, unless every step will be skipped.
build() {
  local remedy
  mkdir -p target
  : >"$LOG"
  for remedy in "${remedies[@]}"; do
    [ -z "$remedy" ] || continue
    echo "building; all output is in $LOG"
    run_until "$end" logged ./mvnw -B -ntp -q package -Pfull -DskipTests
    case $? in
      0) return ;;
      "$TIMED_OUT") echo "prove: the build was stopped at the deadline; raise --deadline" >&2 ;;
      *) tail -n 30 "$LOG" >&2 ;;
    esac
    exit 1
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
