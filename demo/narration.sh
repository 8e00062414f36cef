# shellcheck shell=bash disable=SC2034
# Prints the text of the tour, sends and prints its requests, and checks the responses.

TOUR_TIMEOUT=90
TOUR_BOLD="" TOUR_CYAN="" TOUR_GREEN="" TOUR_PLAIN=""
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ] && [ "${TERM:-dumb}" != dumb ]; then
  TOUR_BOLD=$'\033[1m' TOUR_CYAN=$'\033[36m' TOUR_GREEN=$'\033[32m' TOUR_PLAIN=$'\033[0m'
fi

narrate() { say; say "${1//$'\n'/ }" | fold -s -w 100; }

indented() { sed 's/^/    /'; }

print_command() { # words; quotes them for a shell
  local word line=""
  for word in "$@"; do
    case $word in *[!A-Za-z0-9_./:=-]*) word="'$word'" ;; esac
    line="$line $word"
  done
  say "  $TOUR_CYAN\$$line$TOUR_PLAIN"
}

api_url() { say "$(url "$1")/api/v1$2"; } # node, path

local_curl() { curl -q --noproxy '*' --max-time 30 "$@"; }

# Prints a request, sends it until there is a definite response, and prints that. Sets STATUS and ANSWER. With SHOWN set to
# the names of members, prints only those.
api() { # node, method, path, optional body
  local end=$((SECONDS + TOUR_TIMEOUT)) output key=""
  local -a words=(-sL)
  case $2 in GET | POST) ;; *) words+=(-X "$2") ;; esac
  words+=("$(api_url "$1" "$3")")
  [ $# -lt 4 ] || words+=(--json "$4")
  [ "$2" = GET ] || key=$(od -An -N12 -tx1 /dev/urandom | tr -d ' \n')
  print_command curl "${words[@]}"
  while :; do
    output=$(local_curl "${words[@]}" ${key:+-H "Idempotency-Key: $key"} -w '\n%{http_code}') || output=$'\n000'
    STATUS=${output##*$'\n'} ANSWER=${output%$'\n'*}
    case $STATUS in 000 | 502 | 503 | 504) ;; *) break ;; esac
    [ "$SECONDS" -lt "$end" ] || fail "demo: $1 gave no definite response to $2 $3 within $TOUR_TIMEOUT s: $STATUS $ANSWER"
    sleep 0.02
  done
  print_response
}

print_response() {
  local name text=$ANSWER
  if [ -n "${SHOWN:-}" ] && [ -n "$ANSWER" ]; then
    text=""
    for name in $SHOWN; do text="$text${name##*.}=$(member "$name") "; done
    text="$text..."
  fi
  say "    $STATUS $text"
}

response_has() { # pattern for the status, then PATH=VALUE...
  local pair
  # shellcheck disable=SC2254
  case $STATUS in $1) ;; *) return 1 ;; esac
  for pair in "${@:2}"; do
    [ "$(member "${pair%%=*}")" = "${pair#*=}" ] || return 1
  done
}

require_response() { response_has "$@" || fail "demo: expected $*, but the response was $STATUS $ANSWER"; }

print_passed() { say "  ${TOUR_GREEN}ok:$TOUR_PLAIN $1"; }

check_that() { # claim, command...
  "${@:2}" || fail "demo: this check failed: $1. The last response was $STATUS $ANSWER"
  print_passed "$1"
}

# Repeats a command until it succeeds, and prints the output of its last attempt.
check_eventually() { # claim, command...
  local end=$((SECONDS + TOUR_TIMEOUT)) attempts=""
  ATTEMPT=1
  until "${@:2}" >"$TOUR/attempt"; do
    if [ "$SECONDS" -ge "$end" ]; then
      cat "$TOUR/attempt"
      fail "demo: this check still failed after $TOUR_TIMEOUT s: $1"
    fi
    ATTEMPT=$((ATTEMPT + 1))
    attempts=" (attempt $ATTEMPT)"
    sleep 0.5
  done
  cat "$TOUR/attempt"
  print_passed "$1$attempts"
}

# Runs a function once for each argument, all at the same time, and then prints their output in order.
concurrently() { # function, arguments...
  local argument pid pids=""
  for argument in "${@:2}"; do
    "$1" "$argument" >"$TOUR/output-$argument" &
    pids="$pids $!"
  done
  for pid in $pids; do wait "$pid"; done
  for argument in "${@:2}"; do cat "$TOUR/output-$argument"; done
}

# Runs a command, and sets ELAPSED to its duration in milliseconds. In bash 3.2, only "time" has that resolution.
stopwatch() {
  local TIMEFORMAT=%3R
  { time "$@" 2>&3; } 3>&2 2>"$TOUR/elapsed"
  ELAPSED=$((10#$(tail -n 1 "$TOUR/elapsed" | tr -cd 0-9)))
}
