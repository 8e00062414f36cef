# Settings of queues and caches, and the definitions file.

define() { # queue or cache, name, settings as JSON
  [ $# -le 3 ] || misused "$1 create: expected a name, and settings as one argument"
  if [ -n "${3:-}" ]; then
    call PUT "/$1s/$(encoded "$2")" "$3" 15
  else
    call PUT "/$1s/$(encoded "$2")" '{}' 15 'If-None-Match: *'
    if [ "$STATUS" = 412 ]; then
      fetch "/$1s/$(encoded "$2")"
      print_if_json || say "$2 exists already, and keeps its settings."
      return
    fi
  fi
  case $STATUS in
    200 | 201) ;;
    *) fail_request "$2 was not created" ;;
  esac
  print_warnings
  if print_if_json; then return; fi
  if [ "$STATUS" = 201 ]; then say "Created $2."; else say "Changed $2."; fi
}

current_settings() { # prints the settings of the queue or cache in ANSWER in request format, one per line: name, JSON value
  local name value period
  printf '%s' "$ANSWER" | json members | while IFS=$PART read -r name value; do
    case $name=$value in
      queue=* | cache=* | version=* | birth=* | pending* | warnings=* | *=null) ;;
      *Millis=*) say "${name%Millis} \"$(exact_duration "$value")\"" ;;
      rate=* | groupRate=*)
        period=$(say "$value" | json values perMillis)
        say "$name ${value%%\"perMillis\"*}\"per\":\"$(exact_duration "$period")\"${value#*\"perMillis\":"$period"}"
        ;;
      *) say "${name%Percent} $value" ;;
    esac
  done
}

# Lists queues or caches. A node counts only its own replicas, so incomplete rows are requested separately.
# The last field of a row is empty unless it is still incomplete.
rows_with_stats() { # queue or cache, query, fields...
  local kind=$1 query=$2 line
  shift 2
  pages "/${kind}s?stats=true&limit=50&$query" "${kind}s" "$kind" "$@" stats.unavailableGroups.0 | while IFS= read -r line; do
    if [ -n "${line##*"$PART"}" ]; then
      call GET "/${kind}s/$(encoded "${line%%"$PART"*}")/stats" "" 3
      if [ "$STATUS/$(member unavailable.0)$(member unavailableGroups.0)" = 200/ ]; then
        line=$(printf '%s' "$ANSWER" | json values "$kind" "${@#stats.}" | tr '\n' "$PART")
      fi
    fi
    say "$line"
  done
}

describe() { # queue or cache, arguments...
  local settings name value
  parse_arguments "$1 describe" "$@"
  fetch "/$1s/$(encoded "$NAME")"
  if print_if_json; then return; fi
  print_warnings
  settings=$(current_settings)
  OUTPUT=table
  "$1_stats" "$NAME"
  printf '\nSettings:\n'
  while read -r name value; do
    case $name in bytesMax | maxBytes) format_size "$value"; value="$value ($SIZE)" ;; esac
    say "  $name$PART${value//\"/}"
  done <<<"$settings" | columns
}

delete_definition() { # queue or cache, arguments...
  local path version contents="all its data"
  parse_arguments "$1 delete" "$@"
  path=/$1s/$(encoded "$NAME")
  fetch "$path"
  version=$(member version)
  if [ -z "$(option --yes)" ]; then
    call GET "$path/stats" "" 15
    # Counts are too low while a data group is unavailable.
    case $STATUS/$1/$(member unavailable.0)$(member unavailableGroups.0) in
      200/queue/) contents="$(($(member ready) + $(member inFlight) + $(member delayed) + $(member dead))) message(s)" ;;
      200/cache/) contents="$(member entries) key(s)" ;;
    esac
    if [ "$1" = queue ]; then
      call GET "$path/schedules?limit=1" "" 15
      if [ "$STATUS" = 200 ] && [ -n "$(member schedules.0.schedule)" ]; then contents="$contents and its schedules"; fi
    fi
  fi
  confirm "delete the $1 $NAME with $contents"
  call DELETE "$path" "" 30 "If-Match: \"$version\""
  [ "$STATUS" = 200 ] || fail_request "$NAME was not deleted"
  print_if_json || say "Deleted $NAME."
}

change_settings() { # queue or cache, name, settings as JSON
  [ $# -eq 3 ] || misused "$1 set: expected a name, and settings as one argument"
  local path before after name value old given=${3#"${3%%[![:space:]]*}"} changed=""
  case $given in '{'*'"'*) ;; *) misused "$1 set: settings must be a JSON object, such as '{\"ttl\":\"1h\"}'" ;; esac
  path=/$1s/$(encoded "$2")
  fetch "$path"
  before=$(current_settings)
  # A change to the pending mode does not carry over the old window.
  if [ "$(say "$given" | json values deduplicationMode | tr '[:upper:]' '[:lower:]')" = pending ]; then
    [[ $'\n'$(say "$given" | json members) = *$'\n'"deduplication$PART"* ]] || given="{\"deduplication\":null,${given#?}"
  fi
  call PATCH "$path" "$given" 15
  [ "$STATUS" != 405 ] || fail "the cluster runs an earlier release: finish its upgrade, or use the script that its leader serves at /cli/holdfast"
  [ "$STATUS" = 200 ] || fail_request "$2 was not changed"
  print_warnings
  if print_if_json; then return; fi
  after=$(current_settings)
  for name in $(printf '%s\n' "$after" "$before" | awk '!seen[$1]++ { print $1 }'); do
    old=$(say "$before" | sed -n "s/^$name //p")
    old=${old:-none}
    value=$(say "$after" | sed -n "s/^$name //p")
    value=${value:-none}
    [ "$old" = "$value" ] || { say "$name: ${old//\"/} -> ${value//\"/}"; changed=yes; }
  done
  [ -n "$changed" ] || say "$2 has these settings already."
}

definitions() { dispatch definitions "$@"; }

definitions_export() {
  parse_arguments "definitions export" "" "$@"
  call GET "/definitions?prefix=$(encoded "$(option --prefix)")" "" 60
  require_supported "definitions files"
  print_if_json || say "$ANSWER" | indent_json
}

# The server validates the whole file and computes the changes; each is then made with an ordinary, conditional PUT.
definitions_apply() {
  local creates updates unchanged summary
  parse_arguments "definitions apply" file "$@"
  [ "$NAME" = - ] || require_readable "$NAME"
  make_work_dir
  cat -- "$NAME" >"$WORK/body"
  exchange POST /definitions/plan "$WORK/body" 60 -H 'Content-Type: application/json' -H 'Holdfast-Routing: forward'
  case $STATUS in 400 | 413) fail_request "nothing was applied" ;; esac
  require_supported "definitions files"
  ANSWER=$(cat "$WORK/answer")
  rows changes action kind queue name version settings >"$WORK/changes"
  creates=$(grep -c ^CREATE "$WORK/changes") || true
  updates=$(grep -c ^UPDATE "$WORK/changes") || true
  unchanged=$(member unchanged)
  print_if_json || print_plan
  if [ -n "$(option --dry-run)" ]; then
    summary="Dry run: $creates to create, $updates to update, $unchanged unchanged."
  else
    [ "$updates" -eq 0 ] || confirm "change the settings of $updates existing resource(s)"
    apply_changes "$((creates + updates))" <"$WORK/changes"
    summary="Applied: $creates created, $updates updated, $unchanged unchanged."
  fi
  [ "$OUTPUT" = json ] || say "$summary"
}

print_plan() { # of ANSWER
  local action kind queue name differences setting before after
  rows changes action kind queue name differences | while IFS=$PART read -r action kind queue name differences; do
    if [ "$action" = CREATE ]; then say "create $kind $name${queue:+ of $queue}"; else say "update $kind $name${queue:+ of $queue}"; fi
    say "{\"all\":${differences:-[]}}" | json rows all setting before after | while IFS=$PART read -r setting before after; do
      if [ "$action" = CREATE ]; then say "  $setting: $after"; else say "  $setting: ${before:-none} -> ${after:-none}"; fi
    done
  done
  print_warnings 2>&1 # they are part of the plan, which is often saved or reviewed
}

apply_changes() { # their number; reads them from standard input
  local action kind queue name version settings condition applied=0
  while IFS=$PART read -r action kind queue name version settings; do
    condition=""
    if [ "$action" = CREATE ]; then condition='If-None-Match: *'; elif [ -n "$version" ]; then condition="If-Match: \"$version\""; fi
    call PUT "${queue:+/queues/$(encoded "$queue")}/${kind}s/$(encoded "$name")" "$settings" 30 "$condition"
    case $STATUS in
      200 | 201) applied=$((applied + 1)); print_warnings ;;
      *) fail_request "stopped at the $kind $name, after $applied of $1 changes" ;;
    esac
  done
}
