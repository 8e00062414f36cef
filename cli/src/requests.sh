# HTTP requests, with retries and error reports.

UNPROXIED=127.0.0.1,localhost${no_proxy:+,$no_proxy}${NO_PROXY:+,$NO_PROXY}

# Runs curl with the API key, passed through a file descriptor, because command lines are visible to other users. Nodes on this
# machine are never reached through a proxy, and URLs are sent unchanged: curl would expand {a,b} and resolve "..".
http() {
  local key=${HOLDFAST_KEY:-}
  local -a more=(--globoff --path-as-is)
  [ -z "${HOLDFAST_CA:-}" ] || more+=(--cacert "$HOLDFAST_CA")
  if [ -n "$key" ]; then
    key=${key//[[:cntrl:]]/}
    key=${key//\\/\\\\}
    no_proxy=$UNPROXIED curl -K <(printf 'header = "Authorization: Bearer %s"\n' "${key//\"/\\\"}") "${more[@]}" "$@"
  else
    no_proxy=$UNPROXIED curl "${more[@]}" "$@"
  fi
}

now() { # prints seconds of a monotonic clock, if the system has one
  if [ -r /proc/uptime ]; then
    local up rest
    read -r up rest < /proc/uptime
    say "${up%.*}"
  else
    say "$SECONDS"
  fi
}

# Sends a request to each node in turn until one gives a definite response or the timeout expires; the idempotency key makes
# retries safe. Sets STATUS (000 if there was no definite response) and ANSWER, the response body.
with_retries() { # timeout in seconds, path, function that makes one attempt, -X, method, further curl options...
  local end=$(($(now) + $1)) key="cli-$$-$RANDOM$RANDOM$RANDOM" node left why="" code final uncertain=""
  STATUS=000
  ANSWER=""
  while :; do
    final=yes
    for node in $ASKED; do
      left=$((end - $(now)))
      [ "$left" -gt 0 ] || return 0
      code=0
      "$3" -s -m "$left" --connect-timeout 2 -H "Idempotency-Key: $key" "${@:4}" "${node%/}/api/v1$2" || code=$?
      # curl reports the status even if the body did not arrive completely.
      if [[ $code != 0 && $STATUS = 2?? ]]; then
        STATUS=000
        ANSWER="{\"detail\":$(quote "the response of $node was incomplete; check the connection")}"
      fi
      is_tls_failure "$node" "$code" || final=""
      case $5/$STATUS/$code in GET/*) ;; */50[024]/* | */000/28 | */000/5[26]) uncertain=yes ;; esac
      is_ambiguous || return 0
      # A refusal speaks only for its own attempt.
      if [[ -n $uncertain && $ANSWER = *'nothing was changed'* ]]; then
        ANSWER='{"code":"outcome-unknown","detail":"the request may still be applied: one attempt got no result, and the cluster then became unavailable; check the state before you try again"}'
      fi
      why=${ANSWER:-$why} ANSWER=$why
    done
    [ -z "$final" ] && [ $(($(now) + 1)) -lt "$end" ] || return 0
    sleep 1
  done
}

# Sends a JSON request; see with_retries.
call() { # method, path, body (may be empty), timeout in seconds, optional header
  with_retries "$4" "$2" attempt_call -X "$1" -H 'Content-Type: application/json' ${5:+-H "$5"} \
    -H 'Holdfast-Routing: forward' ${3:+--data-raw "$3"}
}

attempt_call() { # curl arguments; returns the exit code of curl
  local output code=0
  output=$(http -w '\n%{http_code}' "$@" 2>/dev/null) || code=$?
  STATUS=${output##*$'\n'}
  ANSWER=${output%$'\n'*}
  return "$code"
}

# Whether the last request failed with a TLS error, which a retry cannot fix; if so, sets STATUS, and ANSWER to the reason.
is_tls_failure() { # node, exit code of curl
  local why
  case $2/$STATUS/$ANSWER in
    51/* | 60/*) why="has an untrusted or expired certificate: specify its CA with --ca or HOLDFAST_CA, or run $SELF doctor" ;;
    77/*) why="cannot be verified: curl finds no certificate in ${HOLDFAST_CA:-its default file}; correct --ca or HOLDFAST_CA" ;;
    */400/*'requires TLS'*) why="requires TLS: use https:// in its URL" ;;
    *) return 1 ;;
  esac
  STATUS=000
  ANSWER="{\"detail\":$(quote "$1 $why")}"
}

# Whether there was no answer, no leader, or an unknown outcome, so that the request must be retried at the next node.
is_ambiguous() {
  case $STATUS in
    000 | '' | 500 | 502 | 503 | 504) STATUS=000 ;;
    *) return 1 ;;
  esac
}

# Prints the detail of a problem with advice for the command line. The code selects the advice, because details may be reworded.
with_command_hints() { # code, detail
  case $1 in
    queue-unknown) say "${2%; create it*}; see $SELF queue list, or $SELF queue create" ;;
    cache-unknown) say "${2%; create it*}; see $SELF cache list, or $SELF cache create" ;;
    schedule-unknown) say "${2%; create it*}; see $SELF schedule list, or $SELF schedule create" ;;
    version-differs) say "${2/ does not have the required version;*/ was changed by another client}; run the command again" ;;
    lock-held) replace_advice "$2" 'send "wait": "30s"' 'add --wait 30s' ;;
    too-few-voters)
      # The last node cannot be removed, even with --force.
      if [ "$(member left)" = 0 ]; then say "${2%, or send force*}"; else replace_advice "$2" 'send force=true' 'add --force'; fi ;;
    *) say "$2" ;;
  esac
}

replace_advice() { # detail, advice for HTTP clients, replacement; appends the replacement if the detail lacks that advice
  case $1 in
    *"$2"*) say "${1%"$2"*}$3${1##*"$2"}" ;;
    *) say "$1; $3" ;;
  esac
}

reason() { # prints why the last call failed
  local detail
  detail=$(member detail)
  if [ -n "$detail" ]; then
    with_command_hints "$(member code)" "$detail"
  elif [ "$STATUS" = 000 ]; then
    say "no node responds"
  else
    say "the response was HTTP $STATUS"
  fi
}

fail_request() { # optional description of the failure; prints the reason and exits with the code for the last response
  [ "$(member code)" != outcome-unknown ] || set -- # the description would deny what may have happened
  note "holdfast: ${1:+$1: }$(reason)"
  print_if_json || true
  case $STATUS in
    000) exit "$UNREACHABLE" ;;
    401 | 403) exit "$DENIED" ;;
  esac
  exit 1
}

fetch() { # path; sets ANSWER, or exits
  call GET "$1" "" 15
  [ "$STATUS" = 200 ] || fail_request
}

require_supported() { # feature; exits unless the last request succeeded
  [ "$STATUS" != 404 ] || fail "the server does not support $1: upgrade it to version $VERSION"
  [ "$STATUS" = 200 ] || fail_request
}

# Like call, for binary content: the body is read from a file, and the response is written to $WORK/answer. Sets STATUS, and
# after a failure also ANSWER.
exchange() { # method, path, body file, timeout in seconds, curl options...
  with_retries "$4" "$2" attempt_exchange -X "$1" --data-binary "@$3" "${@:5}"
}

attempt_exchange() { # curl arguments; returns the exit code of curl
  local code=0
  : >"$WORK/answer"
  STATUS=$(http -D "$WORK/headers" -o "$WORK/answer" -w '%{http_code}' "$@" 2>/dev/null) || code=$?
  [[ $STATUS = 2?? ]] || ANSWER=$(tr -d '\000' <"$WORK/answer")
  return "$code"
}

header() { # name in lower case; prints that response header of the last exchange
  tr -d '\r' <"$WORK/headers" | awk -v name="$1:" 'tolower($1) == name { sub(/^[^ ]* /, ""); print; exit }'
}

make_work_dir() { # creates a temporary directory, which is deleted on exit
  WORK=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-queue.XXXXXX")
  trap 'rm -rf "$WORK"' EXIT
}

# Fetches all pages of a list; prints one line per item, or the raw pages with -o json.
pages() { # path with a query, list, fields...
  local path=$1 cursor="" incomplete='"(missingNodes|unavailable|total":[0-9]+,"unavailableGroups)":\[[^]]'
  shift
  while :; do
    fetch "$path&cursor=$(encoded "$cursor")"
    if ! print_if_json; then rows "$@"; fi
    [[ ! $ANSWER =~ $incomplete ]] || note "holdfast: warning: the list may be incomplete, because a node or shard did not respond"
    cursor=$(member cursor)
    [ -n "$cursor" ] || return 0
  done
}
