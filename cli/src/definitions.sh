# Settings of queues and caches, and the definitions file.

define() { # queue or cache, name, settings as JSON
  [ $# -le 3 ] || misused "$1 create: expected a name, and settings as one argument"
  if [ -n "${3:-}" ]; then
    call PUT "/$1s/$(encoded "$2")" "$3" 15
  else
    call PUT "/$1s/$(encoded "$2")" '{}' 15 'If-None-Match: *'
    if [ "$STATUS" = 412 ]; then
      call GET "/$1s/$(encoded "$2")" "" 15
      [ "$STATUS" = 200 ] || fail_request
      print_if_json || say "$2 exists already, and keeps its settings."
      return
    fi
  fi
  case $STATUS in
    200 | 201) ;;
    *) fail_request "$2 was not created" ;;
  esac
  if print_if_json; then return; fi
  if [ "$STATUS" = 201 ]; then say "Created $2."; else say "Changed $2."; fi
}

settings_of() { # queue or cache; prints the settings in ANSWER in request format, one per line: name, JSON value
  local name value names="maxBytes jitter backing" durations="ttl staleWhileRevalidate staleIfError negativeTtl"
  if [ "$1" = queue ]; then
    names="shards failuresMax attemptsMax onExpiry messagesMax bytesMax inFlightMax onFailure deduplicationMode"
    durations="visibility backoff backoffMax ttl deduplication keepDead"
  fi
  for name in $names; do
    value=$(member "${name/jitter/jitterPercent}")
    if is_number "$value"; then say "$name $value"; elif [ -n "$value" ]; then say "$name \"$value\""; fi
  done
  for name in $durations; do
    value=$(member "${name}Millis")
    if [ $((value % 1000)) -eq 0 ]; then say "$name \"$((value / 1000))s\""; else say "$name \"${value}ms\""; fi
  done
}

change_settings() { # queue or cache, name, settings as JSON
  [ $# -eq 3 ] || misused "$1 set: expected a name, and settings as one argument"
  local path before name value old kept="" given=${3#"${3%%[![:space:]]*}"} changed="" mode
  case $given in '{'*'"'*) ;; *) misused "$1 set: settings must be a JSON object, such as '{\"ttl\":\"1h\"}'" ;; esac
  path=/$1s/$(encoded "$2")
  call GET "$path" "" 15
  [ "$STATUS" = 200 ] || fail_request
  before=$(settings_of "$1")
  mode=$(say "$given" | json values deduplicationMode)
  while read -r name value; do
    # A change of the deduplication mode does not carry over the old window.
    [ "$name" != deduplication ] || [ -z "$mode" ] || [ "$mode" = "$(member deduplicationMode)" ] || continue
    [ -n "$(say "$given" | json values "$name")" ] || kept="$kept\"$name\":$value,"
  done <<<"$before"
  call PUT "$path" "{$kept${given#?}" 15 "If-Match: \"$(member version)\""
  [ "$STATUS" = 200 ] || fail_request "$2 was not changed"
  if print_if_json; then return; fi
  while read -r name value; do
    old=$(say "$before" | sed -n "s/^$name //p")
    [ "$old" = "$value" ] || { say "$name: ${old//\"/} -> ${value//\"/}"; changed=yes; }
  done < <(settings_of "$1")
  [ -n "$changed" ] || say "$2 has these settings already."
}
