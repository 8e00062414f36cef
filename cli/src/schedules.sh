# The schedules of a queue.

schedule() { dispatch schedule "$@"; }

parse_schedule() { # action, arguments...; sets OPTIONS, OPERANDS, NAME, and SCHEDULE to its path
  local count=2 expected="a queue and a schedule"
  [ "$1" != create ] || count=3 expected="a queue, a schedule and a body; quote values that contain spaces or asterisks"
  split_arguments "schedule $1" "${@:2}"
  if [ "${#OPERANDS[@]}" -ne "$count" ] || [ -z "${OPERANDS[0]}" ] || [ -z "${OPERANDS[1]}" ]; then
    misused "schedule $1: expected $expected"
  fi
  NAME=${OPERANDS[1]}
  require_path_safe "${OPERANDS[0]}"
  require_path_safe "$NAME"
  SCHEDULE=/queues/$(encoded "${OPERANDS[0]}")/schedules/$(encoded "$NAME")
}

schedule_create() {
  local body message priority
  parse_schedule create "$@"
  [ -n "$(option --cron)$(option --every)" ] || misused "schedule create: specify --cron or --every"
  body=${OPERANDS[2]}
  [ "$body" != - ] || misused "schedule create: give the body as an argument, not on standard input"
  if [ -z "$(option --type)" ] && is_json_document "$body"; then message="\"body\":$body"; else message="\"text\":$(quote "$body")"; fi
  priority=$(option --priority)
  case $priority in '' | [0-9]) ;; *) misused "schedule create: --priority must be 0 to 9, not '$priority'" ;; esac
  message=$message${priority:+,\"priority\":$priority}$(option_members group ttl type=contentType)
  call PUT "$SCHEDULE" "{\"message\":{$message}$(option_members cron every zone overlap catch-up=catchUp)}" 15
  case $STATUS in
    200) report_schedule Updated ;;
    201) report_schedule Created ;;
    *) fail_request "$NAME was not saved" ;;
  esac
}

report_schedule() { # what happened to the schedule in ANSWER
  print_warnings
  if print_if_json; then return; fi
  if [ "$(member paused)" = true ]; then say "$1 $NAME; it is paused."; else say "$1 $NAME; it is next due at $(member next.0)."; fi
}

schedule_list() {
  local path=/schedules lines titles="SCHEDULE WHEN ZONE NEXT SENT SKIPS-IN-A-ROW STATE"
  local -a keys=(schedule)
  split_arguments "schedule list" "$@"
  if [ "${#OPERANDS[@]}" -eq 0 ]; then
    keys=(queue schedule) titles="QUEUE $titles"
  else
    parse_arguments "schedule list" queue "$@"
    path=/queues/$(encoded "$NAME")/schedules
  fi
  path="$path?limit=100$(option_query prefix)"
  if ! is_for_reading; then pages "$path" schedules "${keys[@]}" | tr "$PART" '\t'; return "${PIPESTATUS[0]}"; fi
  lines=$(pages "$path" schedules "${keys[@]}" cron zone next.0 sent consecutiveSkips blocked every paused) || exit
  printf '%s' "$lines" | awk -F "$PART" -v OFS="$PART" -v n="${#keys[@]}" '{
    cron = n + 1; skips = n + 5; state = n + 6; every = n + 7; paused = n + 8
    if ($every != "") $cron = "every " $every
    if ($state == "") $state = $paused == "true" ? "paused" : ($skips > 0 ? "skipping" : "active")
    print
  }' | print_table "$titles"
}

schedule_describe() {
  parse_schedule describe "$@"
  fetch "$SCHEDULE"
  print_warnings
  print_if_json || fields Cron=cron Every=every Zone=zone Overlap=overlap "Catch up=catchUp" Paused:flag=paused Principal=principal \
    Next=next.0 Then=next.1 Then=next.2 "Blocked by=blocked" Sent=sent "Last message=lastMessage.id" \
    "Last message due=lastMessage.scheduledAt" "Skipped (overlap)=skipped.overlap" "Skipped (missed)=skipped.missed" \
    "Skipped (queue full)=skipped.queueFull" "Skipped (queue paused)=skipped.queuePaused" "Last skip=lastSkip.reason" \
    "Last skip due=lastSkip.scheduledAt" Message=message | columns
}

post_to_schedule() { # action, arguments...
  parse_schedule "$@"
  call POST "$SCHEDULE/$1" "" 15
  [[ $STATUS = 20[01] ]] || fail_request
}

schedule_pause() { post_to_schedule pause "$@"; print_if_json || say "Paused $NAME."; }

schedule_resume() { post_to_schedule resume "$@"; report_schedule Resumed; }

schedule_run() { post_to_schedule run "$@"; print_if_json || member id; }

schedule_delete() {
  parse_schedule delete "$@"
  confirm "delete the schedule $NAME of ${OPERANDS[0]}"
  call DELETE "$SCHEDULE" "" 15
  [ "$STATUS" = 200 ] || fail_request "$NAME was not deleted"
  print_if_json || say "Deleted $NAME."
}
