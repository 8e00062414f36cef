# Topics and their subscriptions.

topic() {
  case ${1:-} in
    publish | describe | listen) dispatch_named topic "$@" ;;
    *) dispatch topic "$@" ;;
  esac
}

topic_publish() {
  post_message "topic publish" "$@"
  print_if_json || say "Published to $(member queues) queue(s); $(member duplicates) duplicate(s), $(member skipped) skipped."
}

# A topic exists only through its subscriptions, so this reads the queues.
topic_list() {
  local lines
  parse_arguments "topic list" "" "$@"
  lines=$(OUTPUT=text pages "/queues?limit=500" queues topic) || exit
  lines=$(say "$lines" | sed '/^$/d' | LC_ALL=C sort -u)
  [ -z "$lines" ] || say "$lines"
}

topic_describe() {
  [ $# -eq 1 ] || misused "topic describe: expected one topic"
  print_list "QUEUE MATCH WHEN-FULL SESSION" "/queues?limit=500&topic=$(encoded "$1")" queues queue 'match.*' whenFull session
}

topic_listen() {
  local name=$1 path pattern patterns="" renewed
  for pattern in "${@:2}"; do patterns="$patterns,$(quote "$pattern")"; done
  make_work_dir
  : >"$WORK/body"
  renewed=$(now)
  call POST /sessions "{\"name\":$(quote "$(caller_name)"),\"ttl\":\"1m\"}" 15
  [ "$STATUS" = 201 ] || fail_request "could not open a session"
  SESSION=$(member session)
  trap 'end_session; rm -rf "$WORK"' EXIT
  path=/queues/$(encoded "$name.tmp-${SESSION:0:16}")
  call PUT "$path" "{\"topic\":$(quote "$name"),\"session\":\"$SESSION\"${patterns:+,\"match\":[${patterns#,}]}}" 15
  [ "$STATUS" = 201 ] || fail_request "could not subscribe to $name"
  note "Listening to $name."
  while :; do
    if [ "$(now)" -ge $((renewed + 10)) ]; then
      renewed=$(now)
      call POST "/sessions/$SESSION/keepalive" "" 15
    fi
    exchange POST "$path/receive?raw=true&wait=5s" "$WORK/body" 20 -H 'Content-Type:'
    case $STATUS in
      200)
        cat "$WORK/answer"
        say
        call DELETE "$path/receipts/$(header holdfast-receipt)" "" 15
        ;;
      204) ;;
      404) note "holdfast: the subscription has ended, so messages may have been missed"; exit "$LOST" ;;
      *) fail_request "no message was received from $name" ;;
    esac
  done
}
