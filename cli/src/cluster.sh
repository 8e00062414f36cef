# Cluster status, load, regions, events and replica verification.

status() {
  [ $# -eq 0 ] || misused "status takes no arguments"
  ASKED=$(nodes_to_ask)
  call GET /cluster "" 15
  [ "$STATUS" = 200 ] || fail_request
  local leader node state standing role url group leads leaders up=0 all=0 lines=""
  leader=$(member leader)
  leaders=$(rows groups leader group)
  while IFS=$PART read -r node state standing role url; do
    leads=""
    if [ "$standing" != REMOVED ]; then
      all=$((all + 1))
      [ "$state" != ALIVE ] || up=$((up + 1))
    fi
    while IFS=$PART read -r first group; do
      [ "$first" != "$node" ] || leads="$leads $group"
    done <<<"$leaders"
    lines="$lines$node$PART$state$PART$standing$PART$role$PART$url$PART${leads# }"$'\n'
  done < <(rows nodes node state standing role client)
  if ! print_if_json; then
    printf '%s' "$lines" | columns NODE STATE STANDING ROLE URL LEADS
    if [ -n "$leader" ]; then say "$leader leads; $up of $all nodes are alive."; else say "There is no leader; $up of $all nodes are alive."; fi
  fi
  [ -n "$leader" ]
}

events() {
  [ "${1:-}" != -- ] || shift
  [ $# -le 1 ] || misused "events: expected at most one prefix"
  local node path
  path="/events?prefix=$(encoded "${1:-}")"
  ASKED=$(nodes_to_ask)
  call GET "$path&limit=1" "" 15
  [ "$STATUS" = 200 ] || fail_request
  for node in $ASKED; do
    if http -s -m 2 -o /dev/null "${node%/}/api/v1/cluster"; then
      http -sN -H 'Accept: text/event-stream' "${node%/}/api/v1$path" | sed -un 's/^data: //p'
      return
    fi
  done
  fail "no node responds"
}

# Prints a line for each replica with the verdict of the checks in STARTED; PENDING if its result is still to come.
check_verdicts() {
  local group node id verdict overall started alive
  alive=$(rows nodes state node)
  while IFS=$PART read -r group node overall id verdict; do
    started=$(say "$STARTED" | sed -n "s/^$group$PART//p")
    if [ "$overall" = DIVERGED ] || [ "$overall" = CONFLICTING ]; then
      verdict=$overall
    elif ! say "$alive" | grep -qxF "ALIVE$PART$node" || [ "$SECONDS" -gt "$BEGIN_BY" ] && [ "${id:-0}" -lt "$started" ]; then
      verdict=UNVERIFIED
    elif [ "${id:-0}" -lt "$started" ]; then
      verdict=PENDING
    fi
    say "$group$PART$node$PART$verdict"
  done < <(replicas node verdict fullCheck.id fullCheck.verdict)
}

verify() {
  [ $# -eq 0 ] || misused "verify takes no arguments"
  local verdicts=PENDING
  ASKED=$(nodes_to_ask)
  call POST /cluster/verify "" 30
  [ "$STATUS" = 202 ] || fail_request "no check was started"
  STARTED=$(rows groups group id)
  # A replica that has not begun the check by then lags far behind, or has restarted since.
  BEGIN_BY=$((SECONDS + 30))
  while say "$verdicts" | grep -q 'PENDING$'; do
    sleep 1
    call GET /cluster "" 15
    [ "$STATUS" = 200 ] || fail_request "the checks are still running, but their verdicts cannot be read"
    verdicts=$(check_verdicts)
  done
  say "$verdicts" | columns GROUP NODE VERDICT
  if say "$verdicts" | grep -qv 'MATCHING$'; then fail "not every replica matches a majority of its group: see '$SELF doctor'"; fi
  say "All replicas match."
}
