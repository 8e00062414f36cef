# shellcheck shell=bash
# Prints the text of the tour, runs its commands, and checks their output.

TIMEOUT_SECONDS=90
PAUSES=yes
STEP=0
BOLD="" CYAN="" GREEN="" PLAIN=""
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ] && [ "${TERM:-dumb}" != dumb ]; then
  BOLD=$'\033[1m' CYAN=$'\033[36m' GREEN=$'\033[32m' PLAIN=$'\033[0m'
fi

fail() { # message, optional exit code
  echo "holdfast demo: $1" >&2
  exit "${2:-1}"
}

narrate() { printf '\n%s\n' "${1//$'\n'/ }" | fold -s -w 100; }

step() { # title, function
  STEP=$((STEP + 1))
  [ "$STEP" -eq 1 ] || await_enter "continue with \"$1\""
  printf '\n%s== %s. %s ==%s\n' "$BOLD" "$STEP" "$1" "$PLAIN"
  "$2"
}

await_enter() { # what happens next
  [ -n "$PAUSES" ] || return 0
  printf '\nPress Enter to %s ' "$1"
  read -r || exit 130
}

print_command() { # words; quotes them for a shell
  local word line=""
  for word in "$@"; do
    case $word in *[!A-Za-z0-9_./:=-]*) word="'$word'" ;; esac
    line="$line $word"
  done
  echo "  $CYAN\$$line$PLAIN"
}

print_output() { # file; also stores its content in OUTPUT
  OUTPUT=$(<"$1")
  awk '{ print "    " $0 }' "$1"
}

# Prints a command, runs it, and prints its output. EXITS is the expected exit code.
run() {
  local code=0
  print_command "$@"
  # Only while it waits for a background job does bash handle a signal at once.
  "$@" >"$TOUR/output" 2>&1 </dev/null &
  wait "$!" || code=$?
  print_output "$TOUR/output"
  [ "$code" -eq "${EXITS:-0}" ] || fail "the command exited with $code instead of ${EXITS:-0}"
}

# Ends the tour unless the last output matches each pattern.
check() { # claim, patterns...
  local pattern
  for pattern in "${@:2}"; do
    grep -qE "$pattern" <<<"$OUTPUT" || fail "this check failed: $1. The output lacks: $pattern"
  done
  echo "  ${GREEN}ok:$PLAIN $1"
}

# Repeats a command silently until its output, which it stores in OUTPUT, matches a pattern.
await() { # pattern, command...
  local end=$((SECONDS + TIMEOUT_SECONDS))
  until OUTPUT=$("${@:2}" 2>&1); grep -qE "$1" <<<"$OUTPUT"; do
    [ "$SECONDS" -lt "$end" ] || fail "after $TIMEOUT_SECONDS s, the output of '${*:2}' still lacks $1: $OUTPUT"
    sleep 0.2
  done
}

# Runs a command, and sets ELAPSED to its duration in seconds. In bash 3.2, only "time" resolves milliseconds.
stopwatch() {
  local TIMEFORMAT=%3R
  { time "$@" 2>&3; } 3>&2 2>"$TOUR/elapsed"
  # shellcheck disable=SC2034
  ELAPSED=$(tail -n 1 "$TOUR/elapsed")
}
