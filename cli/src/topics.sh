# Topics and their subscriptions.

topic() {
  case ${1:-} in
    publish | describe | listen) dispatch_named topic "$@" ;;
    *) dispatch topic "$@" ;;
  esac
}

topic_publish() {
  post_message "topic publish" "$@"
  if [ "$(member queues)$(member duplicates)$(member skipped)" = 000 ] && [[ " $* " != *' --optional '* ]]; then
    note "holdfast: warning: no subscription matches the subject, so the message was dropped; --mandatory makes this an error"
  fi
  print_if_json || say "Published to $(member queues) queue(s); $(member duplicates) duplicate(s), $(member skipped) skipped."
}

topic_list() {
  local path
  parse_prefix "topic list" "$@"
  path="/topics?limit=500&prefix=$PREFIX"
  call GET "/topics?limit=1&prefix=$PREFIX" "" 15
  if [[ $STATUS = 40[34] && -z $PREFIX ]]; then
    # A key with rules only for queues, or an earlier release, finds the topics in the settings of the queues.
    OUTPUT=text pages "/queues?limit=500" queues topic | sed '/^$/d' | LC_ALL=C sort -u
  elif [ "$STATUS" != 200 ]; then
    fail_request
  elif is_for_reading; then
    print_list "TOPIC SUBSCRIPTIONS TEMPORARY" "$path" topics topic subscriptions temporary
  else
    pages "$path" topics topic
  fi
}

topic_describe() {
  [ $# -eq 1 ] || misused "topic describe: expected one topic"
  print_list "QUEUE MATCH WHEN-FULL SESSION" "/queues?limit=500&topic=$(encoded "$1")" queues queue 'match.*' whenFull session
}

print_publication() { # in the last exchange, if there is one; sets RECEIPT
  local subject
  if [ "$OUTPUT" = json ]; then
    # Parsing a large body would take seconds. The receipt precedes the body and the attributes.
    RECEIPT=$(LC_ALL=C grep -o '"receipt":"[^"]*' "$WORK/answer" | sed -n '1s/.*"//p') || return 0
  else
    RECEIPT=$(header holdfast-receipt)
  fi
  if is_for_reading; then
    subject=$(decoded "$(header holdfast-subject)")
    [ -z "$subject" ] || printf '[%s] ' "${subject//[[:cntrl:]]/ }"
  fi
  if [ "$OUTPUT" = json ]; then tr -d '\r\n' <"$WORK/answer"; else cat "$WORK/answer"; fi
  say
}

topic_listen() {
  local name=$1 path pattern patterns="" renewed raw=true
  [ "$OUTPUT" != json ] || raw=false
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
  print_warnings
  note "Listening to $name."
  while :; do
    if [ "$(now)" -ge $((renewed + 10)) ]; then
      renewed=$(now)
      call POST "/sessions/$SESSION/keepalive" "" 15
    fi
    exchange POST "$path/receive?raw=$raw&wait=5s" "$WORK/body" 20 -H 'Content-Type:'
    case $STATUS in
      200)
        print_publication
        [ -z "$RECEIPT" ] || call DELETE "$path/receipts/$RECEIPT" "" 15
        ;;
      204) ;;
      404) note "holdfast: the subscription has ended, so messages may have been missed"; exit "$LOST" ;;
      *) fail_request "no message was received from $name" ;;
    esac
  done
}
