# shellcheck shell=bash disable=SC2034
# The temporary cluster of the tour: its files, ports and processes, and its first election.

# Points the launcher's functions at a temporary directory and free ports.
prepare_tour() {
  local name base=$((HTTP_BASE + 100))
  build_if_needed
  find_java java
  HOLDFAST_JAR=${HOLDFAST_JAR:-$ROOT/target/holdfast.jar}
  # The user's settings could lead to the user's cluster or Redis.
  for name in ${!HOLDFAST_@} ${!SPRING_@} ${!SERVER_@} ${!MANAGEMENT_@} ${!LOGGING_@} ${!OTEL_@}; do
    case $name in HOLDFAST_JAR | HOLDFAST_JAVA_OPTS | HOLDFAST_UP_SECONDS) ;; *) unset "$name" ;; esac
  done
  until are_ten_ports_free "$base"; do base=$((base + 10)); done
  HOLDFAST_HTTP_BASE=$base HOLDFAST_PEER_BASE=$((base + 5)) HOLDFAST_DATA_GROUPS=3

  TOUR=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-demo.XXXXXX")
  TOUR=$(cd "$TOUR" && pwd)
  ROOT=$TOUR STATE=$TOUR/.holdfast REDIS_PID=""
  # A signal may arrive while output is redirected.
  exec 4>&2
  trap 'end_tour >&4 2>&4' EXIT
  trap 'exit 130' INT TERM HUP PIPE
  read_settings
  if command -v redis-server >/dev/null; then start_redis "$base"; fi
}

are_ten_ports_free() { # first port
  local port
  for ((port = $1; port < $1 + 10; port++)); do
    if port_taken "$port"; then return 1; fi
  done
}

start_redis() { # port
  redis-server --bind "$HOST" --port "$1" --dir "$TOUR" --save '' >"$TOUR/redis.log" 2>&1 &
  REDIS_PID=$!
  until port_taken "$1"; do
    kill -0 "$REDIS_PID" 2>/dev/null || fail "demo: redis-server did not start: $(tail -n 3 "$TOUR/redis.log")"
    sleep 0.1
  done
  export HOLDFAST_CACHE_REDIS_ENABLED=true SPRING_DATA_REDIS_URL=redis://$HOST:$1
}

started_nodes() {
  local node
  for node in n1 n2 n3 n4; do [ ! -f "$STATE/$node/node.log" ] || say "$node"; done
}

end_tour() {
  local code=$? pid node
  set +e
  trap '' INT TERM HUP PIPE
  if [ "$code" -ne 0 ] && [ "$code" -ne 130 ]; then
    for node in $(started_nodes); do
      say "The last log lines of $node:"
      tail -n 10 "$STATE/$node/node.log" | indented
    done
  fi
  { for pid in $(jobs -p); do kill -KILL "$pid"; done; wait; } 2>/dev/null
  for node in $(started_nodes); do
    # A node that was just started records its process id a moment later.
    [ -s "$STATE/$node/pid" ] || sleep 2
    signal KILL "$node"
    await_exit "$node" 10
  done
  rm -rf "${TOUR:?}"
  printf '\nThe temporary cluster is stopped and deleted.\n'
  exit "$code"
}

# Runs a command of the launcher: in the background, because only then does bash handle a signal at once.
run_launcher() {
  print_command "$SELF" "$@"
  main "$@" >"$TOUR/launcher.log" &
  wait "$!"
  read_settings
}

find_leader() { # node to query; sets LEADER and LEADER_TERM
  SHOWN="node leader term" api "$1" GET /cluster
  LEADER=$(member leader) LEADER_TERM=$(member term)
  [ "$STATUS" = 200 ] && [ -n "$LEADER" ]
}

agree_on_leader() { # nodes...
  local node first=""
  for node in "$@"; do
    find_leader "$node" || return 1
    [ "${first:=$LEADER/$LEADER_TERM}" = "$LEADER/$LEADER_TERM" ] || return 1
  done
}

tour_election() {
  narrate "Three nodes start, which can take a minute, and elect a leader with Raft. Each election begins a new term."
  run_launcher up
  check_eventually "all nodes name the same leader and term" agree_on_leader n1 n2 n3
  narrate "The leader keeps its role by sending heartbeats. The logs omit them, and report only changes of state.
$(url n1)/actuator/health shows the last contact with each peer."
  narrate "$LEADER leads in term $LEADER_TERM. Follow the tour in the console: $(url n1)/console/"
}
