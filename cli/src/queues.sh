# Queues and messages.

queue() {
  case ${1:-} in
    create | set | send | receive | peek | message | stats | redrive | retry | deliver) dispatch_named queue "$@" ;;
    *) dispatch queue "$@" ;;
  esac
}

queue_create() { define queue "$@"; }

queue_set() { change_settings queue "$@"; }

queue_describe() { describe queue "$@"; }

queue_delete() { delete_definition queue "$@"; }

queue_list() {
  local lines query
  split_arguments "queue list" "$@"
  [ "${#OPERANDS[@]}" -le 1 ] || misused "queue list: expected at most one prefix"
  query=prefix=$(encoded "${OPERANDS[0]:-}")$(option_query search sort)
  if ! is_for_reading; then pages "/queues?limit=500&$query" queues queue; return; fi
  lines=$(rows_with_stats queue "$query" \
    stats.{ready,inFlight,delayed,dead,bytes,oldestReadyMillis,sendingPaused,receivingPaused,full,oldestBlockedMillis,fullGroups}) || exit
  printf '%s' "$lines" | awk -F "$PART" -v OFS="$PART" '{
    $8 = $8 == "true" ? ($9 == "true" ? "paused" : "sending paused") : ($9 == "true" ? "receiving paused" : "active")
    if ($10 == "true") $8 = $8 == "active" ? "full" : "full, " $8
    if ($11 + 0 > $7 + 0) $7 = $11
    if ($12 > 0) $8 = ($8 == "active" ? "" : $8 ", ") $12 " full group(s)"
    if ($13 != "") $8 = "unavailable; counts are incomplete"
    print
  }' | print_table "QUEUE READY IN-FLIGHT DELAYED DEAD SIZE:size OLDEST:time STATE"
}

queue_groups() {
  local path titles="GROUP READY IN-FLIGHT DELAYED BLOCKED:flag WAITS-FOR"
  parse_arguments "queue groups" queue "$@"
  path="/queues/$(encoded "$NAME")/groups?limit=100$(option_query sort)"
  [ -z "$(option --paused)" ] || path="$path&paused=true"
  [ -z "$(option --full)" ] || path="$path&full=true"
  if is_for_reading; then titles="$titles DEAD OLDEST:time SEND-PAUSED:flag RECEIVE-PAUSED:flag FULL:flag"; fi
  print_list "$titles" "$path" groups group ready inFlight delayed blocked waitReason dead oldestMillis sendingPaused receivingPaused full
}

queue_consumers() {
  parse_arguments "queue consumers" queue "$@"
  print_list "CONSUMER WAITING IN-FLIGHT IDLE:time NODES ADDRESSES" "/queues/$(encoded "$NAME")/consumers?limit=100" \
    consumers consumer waiting inFlight idleMillis 'nodes.*' 'addresses.*'
}

queue_or_group() { # prints what a command with NAME and --group applies to
  if [ -n "$(option --group)" ]; then printable "the group $(option --group) of $NAME"; else say "$NAME"; fi
}

queue_pause() {
  local members what time
  parse_arguments "queue pause" queue "$@"
  members=$(option_members for group)
  case $(option --only) in
    '') ;;
    send | receive) members=",\"$(option --only)\":true$members" ;;
    *) misused "queue pause: --only must be send or receive, not '$(option --only)'" ;;
  esac
  time=$(option --for)
  [[ $time != *0* || $time = *[1-9]* ]] || misused "queue pause: --for must be longer than 0; omit it to pause until resumed"
  call POST "/queues/$(encoded "$NAME")/pause" "{${members#,}}" 15
  [ "$STATUS" = 200 ] || fail_request
  case $(member sendingPaused),$(member receivingPaused) in
    true,true) what="sending to and receiving from" ;;
    true,*) what="sending to" ;;
    *) what="receiving from" ;;
  esac
  print_if_json || say "Paused $what $(queue_or_group)${time:+ for $time}."
}

queue_resume() {
  parse_arguments "queue resume" queue "$@"
  if [ -n "$(option --group)" ]; then
    # An earlier release would ignore the group in a request to /resume, and resume the queue.
    call POST "/queues/$(encoded "$NAME")/pause" "{\"send\":false,\"receive\":false$(option_members group)}" 15
  else
    call POST "/queues/$(encoded "$NAME")/resume" "" 15
  fi
  [ "$STATUS" = 200 ] || fail_request
  print_if_json || say "Resumed $(queue_or_group)."
}

# Sends one message to a queue or topic, and sets ANSWER. check_options has rejected the options that the command lacks.
post_message() { # command, name, arguments...
  local command=$1 name=$2 body="" given="" type="" path ended=""
  path="/${1% *}s/$(encoded "$2")/messages?"
  shift 2
  while [ $# -gt 0 ]; do
    case $ended$1 in
      --group | --delay | --ttl | --priority | --id | --type | --subject)
        [ $# -ge 2 ] || misused "$command: $1 needs a value"
        case $1 in
          --type) type=$2 ;;
          --id) path="${path}deduplicationId=$(encoded "$2")&" ;;
          *) path="$path${1#--}=$(encoded "$2")&" ;;
        esac
        shift 2
        ;;
      --optional | --mandatory) path="$path${1#--}=true&"; shift ;;
      --) ended='='; shift ;;
      -?*) misused "$command: unknown option '$1'; put a value that begins with a dash after --" ;;
      *) [ -z "$given" ] || misused "$command: expected one body; quote it if it contains spaces"; body=$1 given=yes; shift ;;
    esac
  done
  require_header_safe --type "$type"
  make_work_dir
  if [ -n "$given" ] && [ "$body" != - ]; then printf '%s' "$body" >"$WORK/body"; else cat >"$WORK/body"; fi
  if [ -z "$type" ] && is_json_document "$body"; then type=application/json; fi
  exchange POST "${path%[?&]}" "$WORK/body" 15 -H "Content-Type: ${type:-text/plain}"
  case $STATUS in
    200 | 201) ;;
    *) fail_request "nothing was sent to $name" ;;
  esac
  ANSWER=$(cat "$WORK/answer")
}

queue_send() {
  post_message "queue send" "$@"
  if print_if_json; then return; fi
  [ "$(member duplicate)" != true ] || note "holdfast: duplicate not sent: a message with this --id already exists; printing its id"
  member id
}

# Extends the visibility timeout of the message while the command runs.
extend_visibility() { # path of the receipt, milliseconds
  local pause=$(($2 / 3000 > 0 ? $2 / 3000 : 1))
  while sleep "$pause"; do
    call PATCH "$1" "{\"visibility\":\"$2ms\"}" "$pause"
    [ "$STATUS" != 410 ] || { note "holdfast: the visibility timeout has expired, and the message may be redelivered"; return; }
  done
}

queue_receive() {
  local name=$1 wait=0s visibility="" ack="" timeout receipt code=0 keeper path
  shift
  while [ $# -gt 0 ]; do
    case $1 in
      --) shift; break ;;
      --ack) ack=yes; shift ;;
      --wait | --visibility)
        [ -n "${2:-}" ] || misused "queue receive: $1 needs a value"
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
  seconds_of "${visibility:-0s}" >/dev/null ||
    misused "queue receive: --visibility must be a duration such as 30s, 2m or 1h, not '$visibility'"
  make_work_dir
  : >"$WORK/body"
  path=/queues/$(encoded "$name")
  exchange POST "$path/receive?raw=true&wait=$wait${visibility:+&visibility=$visibility}&consumer=cli-$$" "$WORK/body" \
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
  HOLDFAST_SUBJECT=$(decoded "$(header holdfast-subject)")
  HOLDFAST_SCHEDULE=$(decoded "$(header holdfast-attribute-schedule)")
  HOLDFAST_SCHEDULED_AT=$(decoded "$(header holdfast-attribute-scheduled-at)")
  export HOLDFAST_QUEUE=$name HOLDFAST_MESSAGE HOLDFAST_ATTEMPT HOLDFAST_FENCE HOLDFAST_SUBJECT HOLDFAST_SCHEDULE HOLDFAST_SCHEDULED_AT
  cp "$WORK/answer" "$WORK/message"
  visibility=$(header holdfast-visibility-millis)
  extend_visibility "$receipt" "${visibility:-30000}" &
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
  if is_for_reading; then print_messages "$1" "${2:-all}"; return; fi
  fetch "/queues/$(encoded "$1")/messages?limit=100&state=$(encoded "${2:-all}")"
  if print_if_json; then return; fi
  local id state attempts failures age group why
  printf '%-14s  %-9s  %8s  %8s  %12s  %s\n' ID STATE ATTEMPTS FAILURES "AGE (ms)" GROUP
  while IFS=$PART read -r id state attempts failures age group why; do
    printf '%-14s  %-9s  %8s  %8s  %12s  %s\n' "$id" "$state" "$attempts" "$failures" "$age" "$group${why:+  ($why)}"
  done < <(rows messages id state attempts failures ageMillis group reason)
}

print_messages() { # queue, state
  local path
  path="/queues/$(encoded "$1")/messages?limit=10&state=$(encoded "$2")"
  fetch "$path&bodies=true"
  if [ "${#ANSWER}" -gt 200000 ]; then # awk would take many seconds to parse it
    note "holdfast: the bodies are too large to list; show one with $SELF queue message"
    fetch "$path"
  fi
  rows messages id state attempts ageMillis bytes group failure body reason bodyEncoding | awk -F "$PART" -v OFS="$PART" '{
    if ($7 == "") $7 = $9
    if ($10 == "base64") $8 = "(binary)"
    print
  }' | print_table "ID STATE ATTEMPTS AGE:time SIZE:size GROUP FAILURE:short BODY:short"
  [ -z "$(member cursor)" ] || say "More may follow; in a pipe, this command lists up to 100 messages, without bodies."
}

queue_message() {
  if [ $# -ne 2 ] || [ -z "$2" ]; then misused "queue message: expected a queue and a message id"; fi
  require_path_safe "$2"
  fetch "/queues/$(encoded "$1")/messages/$(encoded "$2")"
  print_if_json || fields Id=id State=state Group=group Priority=priority Age:time=ageMillis Attempts=attempts Failures=failures \
    Consumer=consumer Reason=reason "Last failure=failure" Attributes=attributes "Content type=contentType" Size:size=bytes \
    "Waits for=waitReason" Encoding=bodyEncoding Body=body | columns
}

queue_stats() {
  [ $# -eq 1 ] || misused "queue stats: expected one queue"
  fetch "/queues/$(encoded "$1")/stats"
  if print_if_json; then return; fi
  if is_for_reading; then
    fields Ready=ready "In flight=inFlight" Delayed=delayed Dead=dead Size:size=bytes "Oldest ready:time=oldestReadyMillis" \
      "Oldest in flight:time=oldestInFlightMillis" "Message groups=groups" "Blocked groups=blockedGroups" \
      "Waiting consumers=waiters" "Sending paused:flag=sendingPaused" "Receiving paused:flag=receivingPaused" \
      Runnable=runnable "Throttled groups=throttledGroups" "Waits for=waitReason" "Missed publications=counts.skipped" \
      Full:flag=full "Oldest blocked:time=oldestBlockedMillis" "Paused groups=pausedGroups" "Missing nodes=missingNodes.*" \
      "Full groups=fullGroups" Schedules=schedules "Skipping schedules=skippingSchedules" \
      "Resumes in:limit=pauseRemainingMillis" "Unavailable shards=unavailable.*" | columns
    return
  fi
  local what
  for what in ready inFlight delayed dead bytes oldestReadyMillis oldestInFlightMillis groups blockedGroups waiters; do
    printf '%-20s  %12s\n' "$what" "$(member "$what")"
  done
}

queue_redrive() {
  [ $# -le 2 ] || misused "queue redrive: expected a name and an optional reason prefix"
  local body='{}'
  [ $# -lt 2 ] || [ -n "$2" ] || misused "queue redrive: the reason must not be empty; omit it to redrive all dead messages"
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

queue_retry() {
  [ $# -ge 2 ] || misused "queue retry: expected a queue and the ids of dead messages"
  local id ids="" skipped
  for id in "${@:2}"; do ids="$ids,$(quote "$id")"; done
  call POST "/queues/$(encoded "$1")/redrive" "{\"ids\":[${ids#,}]}" 15
  [ "$STATUS" = 200 ] || fail_request
  print_if_json || say "Redrove $(member redriven) dead message(s) of $1."
  skipped=$(rows skipped id code | awk -F "$PART" '{ printf ", %s (%s)", $1, $2 }')
  [ -z "$skipped" ] || fail "not redriven:${skipped#,}"
}

queue_deliver() {
  if [ $# -ne 2 ] || [ -z "$2" ]; then misused "queue deliver: expected a queue and a message id"; fi
  require_path_safe "$2"
  call PATCH "/queues/$(encoded "$1")/messages/$(encoded "$2")" '{"delay":"0s"}' 15
  [ "$STATUS" = 200 ] || fail_request
  print_if_json || say "The message $2 is ready."
}

queue_purge() {
  local states="" i body upto="" purged=0
  split_arguments "queue purge" "$@"
  NAME=${OPERANDS[0]:-}
  [ -n "$NAME" ] || misused "queue purge: specify a queue"
  [ "${!#}" != -- ] || [ "$NAME" = -- ] || misused "queue purge: expected a state after --"
  require_path_safe "$NAME"
  for ((i = 1; i < ${#OPERANDS[@]}; i++)); do states="$states,$(quote "${OPERANDS[i]}")"; done
  body=${states:+,\"states\":[${states#,}]}$(option_members group)
  body=${body#,}
  # Each request purges for a few seconds; the next one continues where it stopped.
  while :; do
    call POST "/queues/$(encoded "$NAME")/purge" "{$body${upto:+${body:+,}\"upTo\":$upto}}" 30
    [ "$STATUS" = 200 ] || fail_request
    purged=$((purged + $(member purged)))
    upto=$(member upTo)
    print_if_json || true
    [ -n "$upto" ] || break
  done
  [ "$OUTPUT" = json ] || say "Forgot $purged messages of $(queue_or_group)."
}
