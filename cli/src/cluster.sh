# Cluster status, load, regions, events and replica verification.

status() {
  [ $# -eq 0 ] || misused "status takes no arguments"
  ASKED=$(nodes_to_ask)
  fetch /cluster
  print_if_json || print_status
  print_diagnosis_hint
  [ -n "$(member leader)" ] || exit "$UNREACHABLE"
}

print_status() { # of the cluster in ANSWER
  local leader node state standing role url region zone configured group leads leaders up=0 all=0 lines="" regions zones roles=""
  leaders=$(rows groups leader group)
  regions=$(rows nodes region)
  zones=$(rows nodes zone)
  case $(rows nodes configuredRole) in *data* | *edge*) roles=yes ;; esac
  while IFS=$PART read -r node state standing role url region zone configured; do
    leads=""
    if [ "$standing" != REMOVED ]; then
      all=$((all + 1))
      [ "$state" != ALIVE ] || up=$((up + 1))
    fi
    case $state/$standing in FAILED/* | */DATA | */EDGE) role=- ;; esac
    while IFS=$PART read -r leader group; do
      [ "$leader" != "$node" ] || leads="$leads $group"
    done <<<"$leaders"
    lines="$lines$node$PART$state$PART$standing$PART$role$PART$url${regions:+$PART${region:--}}${zones:+$PART${zone:--}}"
    lines="$lines${roles:+$PART${configured:--}}$PART${leads# }"$'\n'
  done < <(rows nodes node state standing role client region zone configuredRole)
  printf '%s' "$lines" | columns NODE STATE STANDING ROLE URL ${regions:+REGION} ${zones:+ZONE} ${roles:+CONFIGURED} LEADS
  print_topology
  leader=$(member leader)
  if [ -n "$leader" ]; then say "$leader leads; $up of $all nodes are alive."; else say "There is no leader; $up of $all nodes are alive."; fi
}

print_topology() { # of the cluster in ANSWER; the launcher calls it, too
  local summary regions
  summary=$(member survives.summary)
  if [ "$(member survives.nodes)" = 0 ]; then
    say "Cannot survive the loss of a node: $(member survives.reason)."
  elif [ -n "$summary" ]; then
    say "Survives the loss of $summary."
  fi
  regions=$(member 'leaderRegions.*')
  [ -z "$regions" ] || say "Preferred leader regions: ${regions//,/, }."
  print_rebalancing
}

print_rebalancing() { # of the cluster in ANSWER; prints nothing if all groups are in place
  local remaining total group adding removing
  remaining=$(member rebalancing.remaining)
  [ "${remaining:-0}" -gt 0 ] || return 0
  total=$(member rebalancing.groups)
  say "Rebalancing: $((total - remaining)) of $total groups are in place."
  rows rebalancing.moves group 'adding.*' 'removing.*' | while IFS=$PART read -r group adding removing; do
    say "  $group:${adding:+ adding $adding}${adding:+${removing:+;}}${removing:+ removing $removing}"
  done
}

# The launcher replaces these two functions with its own, which also stop the node's process.
node() { dispatch node "$@"; }

node_remove() {
  local force
  parse_arguments "node remove" node "$@"
  force=$(option --force)
  confirm "remove the node $NAME from the cluster"
  call DELETE "/cluster/nodes/$(encoded "$NAME")${force:+?force=true}" "" 15
  [ "$STATUS" = 202 ] || fail_request "$NAME was not removed"
  print_if_json || say "Removing $NAME. Stop its process when $SELF status shows it as REMOVED."
}

load() {
  local missing
  parse_arguments load "" "$@"
  ASKED=$(nodes_to_ask)
  call GET /cluster/load "" 15
  require_supported "the load report"
  if print_if_json; then return; fi
  format_duration "$(member windowMillis)"
  say "Averages over the last $TIME:"
  # Converts the bytes, which may have a fraction or an exponent, to an integer.
  rows groups group leader writesPerSecond readsPerSecond bytesPerSecond waitMillis saturatedMillis |
    LC_ALL=C awk -F "$PART" -v OFS="$PART" '{ $5 = sprintf("%.0f", $5); $6 = $6 "ms"; if ($7 == 0) $7 = ""; print }' |
    print_table "GROUP LEADER WRITES/S READS/S BYTES/S:size WAIT SATURATED:time"
  print_section "Most read keys" "REQUESTS/S CACHE KEY" readKeys requestsPerSecond cache key
  print_section "Most written keys" "REQUESTS/S CACHE KEY" writtenKeys requestsPerSecond cache key
  print_section "Busiest queues" "REQUESTS/S QUEUE" queues requestsPerSecond queue
  print_section "Busiest locks" "REQUESTS/S LOCK" locks requestsPerSecond lock
  missing=$(member 'missing.*.node')
  [ -z "$missing" ] || note "holdfast: the report lacks the requests of nodes that are down or run an earlier version: $missing"
}

regions() { dispatch regions "$@"; }

regions_list() {
  parse_arguments "regions list" "" "$@"
  call GET /cluster/placement "" 15
  print_regions
}

regions_prefer() {
  local region list=""
  [ $# -gt 0 ] || misused "regions prefer: specify one or more regions"
  operands "$@"
  for region in "${REST[@]}"; do list="$list,$(quote "$region")"; done
  call PUT /cluster/placement "{\"leaderRegions\":[${list#,}]}" 15
  print_regions
}

regions_clear() {
  parse_arguments "regions clear" "" "$@"
  call PUT /cluster/placement '{"leaderRegions":[]}' 15
  print_regions
}

print_regions() { # of the last response
  local all preferred
  require_supported "leader regions"
  if print_if_json; then return; fi
  all=$(member 'regions.*') all=${all//,/, }
  preferred=$(member 'leaderRegions.*') preferred=${preferred//,/, }
  say "Regions: ${all:-none; set holdfast.node.region on the nodes}."
  say "Preferred leader regions: ${preferred:-none}."
}

events() {
  [ "${1:-}" != -- ] || shift
  [ $# -le 1 ] || misused "events: expected at most one prefix"
  local node path
  path="/events?prefix=$(encoded "${1:-}")"
  ASKED=$(nodes_to_ask)
  fetch "$path&limit=1"
  for node in $ASKED; do
    if http -s -m 2 -o /dev/null "${node%/}/api/v1/cluster"; then
      http -sN -H 'Accept: text/event-stream' "${node%/}/api/v1$path" | while IFS= read -r line; do
        case $line in 'data: '*) say "${line#data: }" ;; esac
      done
      return
    fi
  done
  fail "no node responds"
}

replicas() { # fields...; prints a line for each replica of the cluster in ANSWER: its group, then these fields
  local group index=0
  for group in $(rows groups group); do
    rows "groups.$index.replicas" "$@" | sed "s/^/$group$PART/"
    index=$((index + 1))
  done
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
