# shellcheck shell=bash
# The temporary cluster of the tour: its directory, ports and processes.

# A link to the launcher has a cluster of its own. This one is on the PATH, as "holdfast".
prepare_cluster() {
  local name base=$((${HOLDFAST_HTTP_BASE:-8080} + 100))
  # The user's settings could lead to the user's cluster or Redis.
  for name in ${!HOLDFAST_@} ${!SPRING_@} ${!SERVER_@} ${!MANAGEMENT_@} ${!LOGGING_@} ${!OTEL_@}; do
    case $name in HOLDFAST_JAR | HOLDFAST_JAVA_OPTS | HOLDFAST_UP_SECONDS) ;; *) unset "$name" ;; esac
  done
  while is_any_port_taken "$base" 10; do base=$((base + 10)); done
  export HOLDFAST_HTTP_BASE=$base HOLDFAST_PEER_BASE=$((base + 5)) HOLDFAST_DATA_GROUPS=3

  TOUR=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-demo.XXXXXX")
  TOUR=$(cd "$TOUR" && pwd)
  REDIS_PID=""
  # A signal may arrive while output is redirected.
  exec 4>&2
  trap 'delete_cluster >&4 2>&4' EXIT
  trap 'exit 130' INT TERM HUP PIPE

  ln -s "${DEMO%/*/*}/holdfast" "$TOUR/holdfast"
  grep -sE '^(export +)?(JAVA_HOME|HOLDFAST_(JAR|JAVA_OPTS|UP_SECONDS))=' "$DEMO/../../.env" >"$TOUR/.env" || true
  # curl retries during an election, and ignores the user's settings and proxy.
  printf '%s\n' 'max-time = 30' 'retry = 10' 'retry-delay = 1' >"$TOUR/.curlrc"
  export PATH=$TOUR:$PATH CURL_HOME=$TOUR no_proxy='*'
  if command -v redis-server >/dev/null; then start_redis "$base"; fi
}

is_any_port_taken() { # first port, number of ports
  local port
  for ((port = $1; port < $1 + $2; port++)); do
    if (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then return; fi
  done
  return 1
}

start_redis() { # port
  redis-server --bind 127.0.0.1 --port "$1" --dir "$TOUR" --save '' >"$TOUR/redis.log" 2>&1 &
  REDIS_PID=$!
  until is_any_port_taken "$1" 1; do
    kill -0 "$REDIS_PID" 2>/dev/null || fail "redis-server did not start: $(tail -n 3 "$TOUR/redis.log")"
    sleep 0.1
  done
  export HOLDFAST_CACHE_REDIS_ENABLED=true SPRING_DATA_REDIS_URL=redis://127.0.0.1:$1
}

url() { echo "http://127.0.0.1:$((HOLDFAST_HTTP_BASE + ${1#n}))"; } # node

# Sends a request. The tour polls with this function, because curl starts quickly.
request() { # node, path, options for curl...
  curl -s -H "Idempotency-Key: $RANDOM-$RANDOM-$RANDOM" "$(url "$1")/api/v1$2" "${@:3}"
}

# Prints the first string with this name in the JSON of the last output.
field() { grep -o "\"$1\":\"[^\"]*" <<<"$OUTPUT" | sed -n '1s/.*"//p'; }

delete_cluster() {
  local code=$? log pid
  set +e
  trap '' INT TERM HUP PIPE
  if [ "$code" -ne 0 ] && [ "$code" -ne 130 ]; then
    for log in "$TOUR"/.holdfast/n?/node.log; do
      [ -f "$log" ] || continue
      echo "The last log lines of $(basename "${log%/*}"):"
      tail -n 10 "$log"
    done
  fi
  {
    [ -z "$REDIS_PID" ] || kill -KILL "$REDIS_PID"
    for pid in $(jobs -p); do kill "$pid"; done
    wait
  } 2>/dev/null
  # A node that was just started records its process id a moment later.
  for log in "$TOUR"/.holdfast/n?/node.log; do [ ! -f "$log" ] || [ -s "${log%/*}/pid" ] || sleep 2; done
  [ ! -d "$TOUR/.holdfast" ] || HOLDFAST_DOWN_SECONDS=0 "$TOUR/holdfast" down >/dev/null 2>&1
  rm -rf "${TOUR:?}"
  printf '\nThe temporary cluster is stopped and deleted.\n'
  exit "$code"
}
