# Queues and messages.

queue() {
  local what=${1:-}
  [ $# -eq 0 ] || shift
  case $what in
    create | set | send | receive | peek | stats | redrive | purge)
      [ "${1:-}" != -- ] || shift
      [ -n "${1:-}" ] || misused "queue $what: specify a queue"
      require_path_safe "$1"
      ASKED=$(nodes_to_ask)
      "queue_$what" "$@"
      ;;
    list)
      [ "${1:-}" != -- ] || shift
      [ $# -le 1 ] || misused "queue list: expected at most one prefix"
      ASKED=$(nodes_to_ask)
      queue_list "${1:-}"
      ;;
    '') misused "queue: specify an action: create, set, list, send, receive, peek, stats, redrive or purge" ;;
    *) misused "queue: unknown action '$what'" ;;
  esac
}

queue_create() { define queue "$@"; }

queue_set() { change_settings queue "$@"; }

queue_list() { pages "/queues?limit=500&prefix=$(encoded "$1")" queues queue; }

queue_send() {
  local name=$1 body="" given="" type=text/plain path ended=""
  path="/queues/$(encoded "$1")/messages?"
  shift
  while [ $# -gt 0 ]; do
    case $ended$1 in
      --group | --delay | --ttl | --priority | --id | --type)
        [ $# -ge 2 ] || misused "queue send: $1 needs a value"
        case $1 in
          --type) type=$2 ;;
          --id) path="${path}deduplicationId=$(encoded "$2")&" ;;
          *) path="$path${1#--}=$(encoded "$2")&" ;;
        esac
        shift 2
        ;;
      --) ended='='; shift ;;
      -?*) misused "queue send: unknown option '$1'; put a value that begins with a dash after --" ;;
      *) [ -z "$given" ] || misused "queue send: expected one body; quote it if it contains spaces"; body=$1 given=yes; shift ;;
    esac
  done
  require_header_safe --type "$type"
  make_work_dir
  if [ -n "$given" ] && [ "$body" != - ]; then printf '%s' "$body" >"$WORK/body"; else cat >"$WORK/body"; fi
  case $body in '{'*'}' | '['*']') [ "$type" != text/plain ] || type=application/json ;; esac
  exchange POST "${path%[?&]}" "$WORK/body" 15 -H "Content-Type: $type"
  case $STATUS in
    200 | 201) ;;
    *) fail_request "nothing was sent to $name" ;;
  esac
  if [ "$OUTPUT" = json ]; then cat "$WORK/answer"; return; fi
  ANSWER=$(cat "$WORK/answer")
  [ "$(member duplicate)" != true ] || note "holdfast: duplicate not sent: a message with this --id already exists; printing its id"
  member id
}

# Extends the visibility timeout of the message while the command runs.
extend_visibility() { # path of the receipt, seconds
  while sleep "$(($2 / 3 > 0 ? $2 / 3 : 1))"; do
    call PATCH "$1" "{\"visibility\":\"$2s\"}" "$(($2 / 3 > 1 ? $2 / 3 : 1))"
    [ "$STATUS" != 410 ] || { note "holdfast: the visibility timeout has expired, and the message may be redelivered"; return; }
  done
}

queue_receive() {
  local name=$1 wait=0s visibility=30s ack="" timeout seconds receipt code=0 keeper path
  shift
  while [ $# -gt 0 ]; do
    case $1 in
      --) shift; break ;;
      --ack) ack=yes; shift ;;
      --wait | --visibility)
        [ $# -ge 2 ] || misused "queue receive: $1 needs a value"
        case $1 in
          --wait) wait=$2 ;;
          --visibility) visibility=$2 ;;
        esac
        shift 2
        ;;
      *) misused "queue receive: unknown option '$1'; put a command after --" ;;
    esac
  done
  [ -z "$ack" ] || [ $# -eq 0 ] || misused "queue receive: use either --ack or a command, not both"
  timeout=$(seconds_of "$wait") || misused "queue receive: --wait must be a duration such as 20s, not '$wait'"
  seconds=$(seconds_of "$visibility") || misused "queue receive: --visibility must be a duration such as 30s, 2m or 1h, not '$visibility'"
  make_work_dir
  : >"$WORK/body"
  path=/queues/$(encoded "$name")
  exchange POST "$path/receive?raw=true&wait=$wait&visibility=$visibility&consumer=cli-$$" "$WORK/body" \
    $((timeout + 15)) -H 'Content-Type:'
  case $STATUS in
    200) ;;
    204) exit "$NOTHING" ;;
    *) fail_request "no message was received from $name" ;;
  esac
  receipt="$path/receipts/$(header holdfast-receipt)"
  if [ $# -eq 0 ]; then
    cat "$WORK/answer"
    if [ -n "$ack" ]; then
      call DELETE "$receipt" "" 15
      [ "$STATUS" = 204 ] || fail_request "the message was not acknowledged"
    else
      note "receipt: $(header holdfast-receipt)"
    fi
    return
  fi
  HOLDFAST_MESSAGE=$(header holdfast-message-id)
  HOLDFAST_ATTEMPT=$(header holdfast-attempt)
  HOLDFAST_FENCE=$(header holdfast-fence)
  export HOLDFAST_QUEUE=$name HOLDFAST_MESSAGE HOLDFAST_ATTEMPT HOLDFAST_FENCE
  cp "$WORK/answer" "$WORK/message"
  extend_visibility "$receipt" "$seconds" &
  keeper=$!
  "$@" <"$WORK/message" || code=$?
  kill "$keeper" 2>/dev/null || true
  wait "$keeper" 2>/dev/null || true
  if [ "$code" -eq 0 ]; then
    call DELETE "$receipt" "" 15
    [ "$STATUS" = 204 ] || fail_request "the command succeeded, but the message was not acknowledged"
  else
    call POST "$receipt/fail" "{\"reason\":\"exit $code\"}" 15
  fi
  exit "$code"
}

queue_peek() {
  [ $# -le 2 ] || misused "queue peek: expected a name and an optional state"
  call GET "/queues/$(encoded "$1")/messages?limit=100&state=$(encoded "${2:-all}")" "" 15
  [ "$STATUS" = 200 ] || fail_request
  if print_if_json; then return; fi
  local id state attempts failures age group why
  printf '%-14s  %-9s  %8s  %8s  %12s  %s\n' ID STATE ATTEMPTS FAILURES "AGE (ms)" GROUP
  while IFS=$PART read -r id state attempts failures age group why; do
    printf '%-14s  %-9s  %8s  %8s  %12s  %s\n' "$id" "$state" "$attempts" "$failures" "$age" "$group${why:+  ($why)}"
  done < <(rows messages id state attempts failures ageMillis group reason)
}

queue_stats() {
  [ $# -eq 1 ] || misused "queue stats: expected one queue"
  call GET "/queues/$(encoded "$1")/stats" "" 15
  [ "$STATUS" = 200 ] || fail_request
  if print_if_json; then return; fi
  local what
  for what in ready inFlight delayed dead bytes oldestReadyMillis oldestInFlightMillis groups blockedGroups waiters; do
    printf '%-20s  %12s\n' "$what" "$(member "$what")"
  done
}

queue_redrive() {
  [ $# -le 2 ] || misused "queue redrive: expected a name and an optional reason prefix"
  local body='{}'
  [ $# -lt 2 ] || body="{\"reason\":$(quote "$2")}"
  call POST "/queues/$(encoded "$1")/redrive" "$body" 15
  [ "$STATUS" = 202 ] || fail_request
  if print_if_json; then return; fi
  local task
  task=$(member task)
  while call GET "/queues/$(encoded "$1")/redrive?task=$(encoded "$task")" "" 15 && [ "$(member state)" = RUNNING ]; do
    sleep 1
  done
  if [ "$STATUS" != 200 ]; then
    say "Started the redrive $task of $1; its result cannot be read: $(reason)"
  elif [ "$(member redriven)" = 0 ] && [ $# -eq 2 ] && [ "$(member total)" != 0 ]; then
    fail "none of the $(member total) dead messages of $1 has a reason or a last failure that begins with '$2'"
  else
    say "Redrove $(member redriven) of $(member total) dead messages of $1."
  fi
}

queue_purge() {
  local name=$1 states="" state body="" upto="" purged=0
  shift
  for state in "$@"; do states="$states,$(quote "$state")"; done
  [ -z "$states" ] || body="\"states\":[${states#,}]"
  # Each request purges for a few seconds; the next one continues where it stopped.
  while :; do
    call POST "/queues/$(encoded "$name")/purge" "{$body${upto:+${body:+,}\"upTo\":$upto}}" 30
    [ "$STATUS" = 200 ] || fail_request
    purged=$((purged + $(member purged)))
    upto=$(member upTo)
    print_if_json || true
    [ -n "$upto" ] || break
  done
  [ "$OUTPUT" = json ] || say "Forgot $purged messages of $name."
}
