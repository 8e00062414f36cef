# Inspecting locks, and running a command under a lock.

locks() {
  parse_prefix locks "$@"
  print_list "LOCK MODE TOKEN HELD:time WAITERS OWNERS" "/locks?limit=500&prefix=$PREFIX" \
    locks lock mode token holders.0.heldMillis waiterCount 'holders.*.owner'
}

deadlocks() {
  local ago victim owner lock mode next index=0
  parse_arguments deadlocks "" "$@"
  ASKED=$(nodes_to_ask)
  fetch /deadlocks
  if print_if_json; then return; fi
  while IFS=$PART read -r ago victim; do
    format_duration "$ago"
    say "$TIME ago, with the victim $victim:"
    rows "deadlocks.$index.cycle" owner waitsFor mode next.owner | while IFS=$PART read -r owner lock mode next; do
      say "  $owner waited for $lock in mode $mode, blocked by $next"
    done
    index=$((index + 1))
  done < <(rows deadlocks agoMillis victim.owner)
  [ "$index" -gt 0 ] || say "No deadlocks were found."
}

get_lock() { # command, its arguments; sets NAME, and ANSWER to the state of the lock
  local command=$1
  shift
  [ "${1:-}" != -- ] || shift
  if [ $# -ne 1 ] || [ -z "$1" ]; then misused "$command: specify one lock"; fi
  require_path_safe "$1"
  NAME=$1
  ASKED=$(nodes_to_ask)
  fetch "/locks/$(encoded "$1")"
}

who() {
  get_lock who "$@"
  if print_if_json; then return; fi
  local owner mode token time session position
  if [ "$(member state)" = FREE ]; then say "$NAME is free."; return; fi
  print_lock_delay "$NAME"
  {
    while IFS=$PART read -r owner mode token time session; do
      format_duration "$time"
      printf '%s\n' "holds$PART$mode$PART$token$PART$TIME$PART$session$PART$owner"
    done < <(rows holders owner mode token heldMillis session)
    while IFS=$PART read -r owner mode position time session; do
      format_duration "$time"
      printf '%s\n' "waits, $position.$PART$mode$PART$PART$TIME$PART$session$PART$owner"
    done < <(rows waiters owner mode position waitingMillis session)
  } | columns "" MODE TOKEN FOR SESSION OWNER
}

why() {
  get_lock why "$@"
  local ticket owner lock blocker mode held left last="" ends=""
  ticket=$(member waiters.0.ticket)
  if [ -z "$ticket" ]; then
    if ! print_if_json; then say "Nobody waits for $NAME."; fi
    return
  fi
  fetch "/wait-graph?ticket=$ticket"
  if print_if_json; then return; fi
  while IFS=$PART read -r owner lock blocker mode held left; do
    format_duration "$held"
    if [ -n "$mode" ]; then say "$owner waits for $lock, which $blocker has held for $TIME in mode $mode."
    else say "$owner waits for $lock, and $blocker is before it in the queue."
    fi
    last=$blocker ends=$left
  done < <(rows links owner lock blocker held.mode held.heldMillis blockerSessionRemainingMillis)
  print_lock_delay "$NAME"
  if [ -n "$last" ]; then
    format_duration "$ends"
    say "$last waits for nobody; its session ends in $TIME unless it is kept alive."
  fi
}

print_lock_delay() { # lock; prints its remaining lock-delay, if any
  local delay
  delay=$(member delayRemainingMillis)
  [ -n "$delay" ] || return 0
  format_duration "$delay"
  say "$1 stays closed for another $TIME."
}

unlock() {
  local name="" force="" why="" ended=""
  while [ $# -gt 0 ]; do
    case $ended$1 in
      --force) force=yes ;;
      --reason) [ $# -ge 2 ] || misused "unlock: --reason needs a value"; why=$2; shift ;;
      --) ended='=' ;;
      -*) misused "unlock: unknown option '$1'" ;;
      *) [ -z "$name" ] || misused "unlock: specify one lock"; name=$1 ;;
    esac
    shift
  done
  [ -n "$name" ] || misused "unlock: specify a lock"
  require_path_safe "$name"
  if [ -z "$force" ] || [ -z "$why" ]; then
    misused "unlock force-releases the lock from all its holders, so it requires --force and --reason TEXT"
  fi
  ASKED=$(nodes_to_ask)
  call POST "/locks/$(encoded "$name")/force-release" "{\"reason\":$(quote "$why"),\"by\":$(quote "$(caller_name)")}" 15
  [ "$STATUS" = 200 ] || fail_request "$name was not released"
  if print_if_json; then return; fi
  say "Released $name by force; it had $(member holders) holder(s)."
}

caller_name() { say "$(whoami 2>/dev/null || say somebody)@$(hostname 2>/dev/null || say here)"; }

end_session() { call DELETE "/sessions/$SESSION" "" 5; }

# Whether the session is alive but no longer holds the lock, for example after a force-release.
is_lock_lost() {
  call GET "/sessions/$SESSION" "" 3
  [ "$STATUS" = 200 ] || return 1
  ! rows holds token | grep -qx "$TOKEN"
}

terminate_command() { # process group, reason, time at which it is killed if it still runs
  trap '' TERM # this process receives SIGTERM as soon as the command exits, possibly before it has printed the reason
  kill -TERM -- "-$1" 2>/dev/null || true
  : >"$RUN.lost" || true
  note "holdfast: $2; terminating the command" || true
  while kill -0 "$1" 2>/dev/null && [ "$(now)" -lt "$3" ]; do sleep 1; done
  kill -KILL -- "-$1" 2>/dev/null || true
}

# Renews the session while the command runs, and checks that it still holds the lock. The TTL counts from the time at which the
# last successful keepalive was sent, not answered: after four fifths of it the command gets SIGTERM, and after nine tenths
# SIGKILL.
keep_alive() { # process group of the command
  local sent renewed next
  trap '' PIPE # the reader of standard error may have exited
  renewed=$SENT
  next=$((renewed + TTL / 3))
  while kill -0 "$1" 2>/dev/null; do
    sent=$(now)
    if [ "$sent" -ge "$next" ]; then
      call POST "/sessions/$SESSION/keepalive" "" "$((TTL / 3 > 1 ? TTL / 3 : 1))"
      case $STATUS in
        200)
          renewed=$sent
          if is_lock_lost; then
            terminate_command "$1" "the lock was lost" "$(($(now) + TTL / 10))"
            return
          fi
          ;;
        410) renewed=$((sent - TTL)) ;;
      esac
      next=$((sent + TTL / 3))
      [ "$renewed" = "$sent" ] || next=$((sent + 1))
    fi
    if [ "$(now)" -ge $((renewed + TTL * 4 / 5)) ]; then
      terminate_command "$1" "the lock's session could not be renewed" "$((renewed + TTL * 9 / 10))"
      return
    fi
    sleep 1
  done
}

# Requests the lock, and renews the session while it waits. Sets STATUS and ANSWER to the outcome.
await_lock() { # path of the lock, start of the request body, how long to wait
  call POST "$1/acquire?poll=1s" "$2,\"wait\":\"$3\"}" 15
  local end=$(($(now) + $(seconds_of "$3") + 5)) ticket sent
  while [ "$STATUS" = 202 ] || { [ "$STATUS" = 000 ] && [ -n "${ticket:-}" ] && [ "$(now)" -lt "$end" ]; }; do
    [ "$STATUS" = 000 ] || ticket=$(member ticket)
    sent=$(now)
    if [ "$sent" -ge $((SENT + TTL / 3)) ]; then
      call POST "/sessions/$SESSION/keepalive" "" "$((TTL / 3))"
      [ "$STATUS" != 200 ] || SENT=$sent
    fi
    call GET "/tickets/$ticket?wait=$((TTL / 6 > 1 ? TTL / 6 : 1))s" "" "$((TTL / 6 + 10))"
  done
}

lock() {
  local name="" mode=X ttl=30s wait=0s owner="" body comment path
  while [ $# -gt 0 ]; do
    case $1 in
      --) shift; break ;;
      --mode | --ttl | --wait | --owner)
        [ $# -ge 2 ] || misused "lock: $1 needs a value"
        case $1 in
          --mode) mode=$2 ;;
          --ttl) ttl=$2 ;;
          --wait) wait=$2 ;;
          --owner) owner=$2 ;;
        esac
        shift 2
        ;;
      -*) misused "lock: unknown option '$1'" ;;
      *) [ -z "$name" ] || misused "lock: expected one name, then -- and the command"; name=$1; shift ;;
    esac
  done
  [ -n "$name" ] || misused "lock: specify a lock"
  [ $# -gt 0 ] || misused "lock: missing command; usage: $SELF lock $name -- COMMAND"
  require_path_safe "$name"
  TTL=$(seconds_of "$ttl") || misused "lock: --ttl must be a duration such as 30s, 2m or 1h, not '$ttl'"
  [ "$TTL" -ge 10 ] || misused "lock: --ttl must be at least 10s, or a short pause would terminate the command"
  local timeout
  timeout=$(seconds_of "$wait") || misused "lock: --wait must be a duration such as 30s, 2m or 1h, not '$wait'"
  [ -n "$owner" ] || owner=$(caller_name)
  ASKED=$(nodes_to_ask)

  SENT=$(now)
  call POST /sessions "{\"name\":$(quote "$owner"),\"ttl\":\"$ttl\"}" 15
  [ "$STATUS" = 201 ] || fail_request "could not open a session"
  SESSION=$(member session)
  trap 'end_session' EXIT

  body="{\"session\":\"$SESSION\",\"owner\":$(quote "$owner"),\"mode\":$(quote "$mode")"
  # Shows the start of the command to others who inspect the lock; iconv drops an incomplete character at the end.
  comment=$(printf '%s' "$*" | tr '\000-\037\177' ' ' | head -c 200 | iconv -f UTF-8 -t UTF-8 -c 2>/dev/null) || true
  body="$body,\"comment\":$(quote "$comment")"
  path=/locks/$(encoded "$name")
  # The server limits a wait to ten minutes, so a longer one takes several requests.
  while :; do
    [ "$timeout" -lt 600 ] || wait=600s
    await_lock "$path" "$body" "$wait"
    if [ "$timeout" -le 600 ] || [ "$(member code)" != wait-timeout ]; then break; fi
    timeout=$((timeout - 600)) wait=${timeout}s
  done
  case $STATUS/$(member code) in
    200/*) ;;
    409/* | */wait-timeout) note "holdfast: $(reason)"; exit "$NOT_ACQUIRED" ;;
    *) fail_request "$name was not acquired" ;;
  esac
  TOKEN=$(member token)

  RUN=$(mktemp "${TMPDIR:-/tmp}/holdfast-lock.XXXXXX")
  trap - EXIT # a child that is killed right after the fork would also run the trap
  export HOLDFAST_LOCK=$name HOLDFAST_TOKEN=$TOKEN HOLDFAST_SESSION=$SESSION
  set -m # puts the command and its children into one process group, so that all of them can be ended
  "$@" <&0 &
  local command=$! keeper code=0
  keep_alive "$command" &
  keeper=$!
  set +m
  trap 'end_session; rm -f "$RUN" "$RUN.lost"' EXIT
  trap 'kill -TERM -- "-$command" 2>/dev/null' TERM INT HUP
  while :; do
    code=0
    wait "$command" || code=$?
    kill -0 "$command" 2>/dev/null || break
  done
  kill -TERM -- "-$keeper" 2>/dev/null || true
  wait "$keeper" 2>/dev/null || true
  trap - TERM INT HUP
  [ ! -e "$RUN.lost" ] || code=$LOST
  call POST "$path/release" "{\"session\":\"$SESSION\",\"owner\":$(quote "$owner"),\"token\":\"$TOKEN\"}" 5
  if [[ $STATUS = 409 || $STATUS = 410 ]] && [ "$code" != "$LOST" ]; then
    note "holdfast: the lock was lost while the command ran"
    code=$LOST
  fi
  exit "$code"
}
