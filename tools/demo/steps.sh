# shellcheck shell=bash disable=SC2016
# The steps of the tour. Commands in single quotes are expanded by the shell that runs them.

PRICE=/caches/prices/entries/tea

show_election() {
  local node
  narrate "Three nodes start, which can take a minute, and elect a leader with Raft. Each election begins a new term."
  run holdfast up
  await '^\{"node":"n1","leader":"n' request n1 /cluster
  for node in n2 n3; do await "^\{\"node\":\"$node\",\"leader\":\"$(field leader)\"" request "$node" /cluster; done
  check "all nodes name the same leader, $(field leader)"
  narrate "The leader keeps its role by sending heartbeats. $(url n1)/actuator/health shows the last contact with each peer.
Follow the tour in the console: $(url n1)/console/"
}

show_locks() {
  local shared
  narrate "\"holdfast lock\" holds a lock while a command runs. Alice and Bob both read the catalog, so they use the shared mode (S)."
  run holdfast lock catalog --mode S --owner alice -- holdfast lock catalog --mode S --owner bob -- holdfast who catalog
  check "two readers hold the lock together" 'holds +S .* alice' 'holds +S .* bob'
  shared=$(awk '/alice/ { print $3 }' <<<"$OUTPUT")

  narrate "Carol wants to write, and needs the exclusive mode (X), which is the default."
  EXITS=75 run holdfast lock catalog --mode S --owner alice -- holdfast lock catalog --owner carol -- true
  check "the writer is rejected while Alice reads" alice

  narrate "Now nobody reads. Carol's fencing token lets a database reject late requests from earlier holders."
  run holdfast lock catalog --owner carol -- printenv HOLDFAST_TOKEN
  [ "$(grep -xE '[0-9]+' <<<"$OUTPUT")" -gt "$shared" ] || fail "the token is not higher than $shared"
  check "the writer holds the lock, with a higher token"
}

show_deadlock() {
  local alice bob locks
  locks=$(url n1)/api/v1/locks
  narrate "Alice holds the ledger and Bob the report. Then each requests the other's lock, over HTTP and in the same session."
  run curl -s "$locks/ledger/acquire" --json '{"owner":"alice","ttl":"30m"}'
  alice=$(field session)
  run curl -s "$locks/report/acquire" --json '{"owner":"bob","ttl":"30m"}'
  bob=$(field session)
  run curl -s "$locks/report/acquire?poll=0s" --json "{\"owner\":\"alice\",\"session\":\"$alice\",\"wait\":\"5m\",\"claim\":\"60s\"}"
  check "Alice waits" WAITING
  run curl -s "$locks/ledger/acquire" --json "{\"owner\":\"bob\",\"session\":\"$bob\",\"wait\":\"5m\"}"
  check "the deadlock is detected by the request that completes the cycle" '"code":"deadlock"'
  run holdfast deadlocks

  narrate "Bob, the younger owner, is the victim. He ends his session."
  run holdfast session delete "$bob" --yes
  run holdfast who report
  check "the deadlock is resolved: Alice gets the report" 'holds +X .* alice'
}

show_queue() {
  local abandoned
  narrate "A producer sends three orders to a queue with three shards. Messages are stored on the nodes' disks. They can also be
mirrored to Redis: docs/reference/queue-mirror.md"
  run holdfast queue create orders '{"shards":3}'
  run sh -c 'seq -f order-%g 3 | holdfast queue send orders --lines'

  narrate "A consumer receives an order, which hides it for one second, and never acknowledges it."
  run sh -c 'holdfast queue receive orders --wait 20s --visibility 1s 2>/dev/null'
  abandoned=$OUTPUT

  narrate "A worker runs a command for each order, and acknowledges the order if the command succeeds."
  local worker=(holdfast queue receive orders --follow -- sh -c 'echo "$(cat), attempt $HOLDFAST_ATTEMPT"')
  print_command "${worker[@]}"
  "${worker[@]}" >"$TOUR/handled" &
  await 'order-1.*order-2.*order-3' sh -c 'sort "$0" | xargs' "$TOUR/handled"
  kill "$!"
  wait "$!" || true
  print_output "$TOUR/handled"
  check "each order was handled, and the abandoned $abandoned was redelivered" order-1 order-2 order-3 "$abandoned, attempt [2-9]"
}

# Makes writes (w) and reads (r) at the given nodes, and prints the state of each node's copy.
use_price() { # operations, such as w:n1 r:n2; a number is a pause in seconds
  local operation
  for operation in "$@"; do
    case $operation in
      w:*) request "${operation#*:}" "$PRICE" -X PUT --json "$VALUE" >/dev/null ;;
      r:*) request "${operation#*:}" "$PRICE" >/dev/null ;;
      *) sleep "$operation" ;;
    esac
  done
  request n1 "$PRICE/line" | grep -o '"node":"n.","state":"[A-Z]*' | cut -d '"' -f 4,8 | tr '"' = | sort | xargs
}

# A node keeps copies only once it has a lease, which its first read requests. A transition may therefore be repeated.
show_transition() { # claim, states of the copies, operations of use_price...
  await "$2" use_price "${@:3}"
  echo "    copies: $OUTPUT"
  check "$1"
}

show_cache() {
  narrate "Nodes serve reads from copies in their memory, and keep them coherent like CPU caches. A copy is Modified,
Exclusive, Shared or Invalid. n1 writes the price of tea, and reads it."
  run holdfast cache create prices "{${REDIS_PID:+\"backing\":\"redis\"}}"
  VALUE=4
  if [ -n "$REDIS_PID" ]; then
    narrate "This cache writes back to a Redis. The tour pauses that Redis, so that the state before the write-back lasts."
    run kill -STOP "$REDIS_PID"
    show_transition "Modified: n1 has the only copy, and Redis lacks the value" 'n1=M n2=I' w:n1 r:n1
    run kill -CONT "$REDIS_PID"
  else
    narrate "Modified means that a backing Redis lacks the value. To see that state, install redis-server."
  fi
  show_transition "Exclusive: n1 has the only copy, and nothing remains to be written back" 'n1=E n2=I' w:n1 1 r:n1

  narrate "n2 reads the entry too."
  show_transition "Shared: n1 and n2 have copies" 'n1=S n2=S' r:n2 r:n1
  run holdfast -o table cache line prices tea

  narrate "A write invalidates all copies before it commits. A copy that was in use is refreshed at once, so it takes two
writes without a read to leave n2 without one."
  VALUE=5
  show_transition "Invalid: n2 has no copy" 'n2=I' w:n1 w:n1
  run curl -s "$(url n2)/api/v1$PRICE"
  check "n2 returns the latest value" '^5$'
}

show_rebalancing() {
  narrate "A producer sends 100 more orders. Each shard belongs to a data group: a Raft group with three replicas."
  run sh -c 'seq 100 | holdfast queue send orders --lines >/dev/null'

  narrate "A fourth node joins. The cluster moves two of the nine replicas to it, one at a time."
  run holdfast node add
  await '("group":"data-[0-9]"[^[]*\[[^]]*"n4".*){2}"remaining":0' request n1 /cluster
  grep -oE '"group":"data-[0-9]"[^[]*\[[^]]*' <<<"$OUTPUT" | sed -E 's/"group":"([^"]*).*\[/    \1 has replicas on /' | tr -d '"'
  check "replicas have moved to n4"
  await '"ready":100,' request n4 /queues/orders/stats
  run holdfast --url "$(url n4)" -o table queue stats orders
  check "all orders are still there" 'Ready +100'
}

crash_and_acquire() { # leader, surviving node
  run kill -KILL "$(<"$TOUR/.holdfast/$1/pid")"
  await '"state":"HELD"' request "$2" /locks/audit/acquire --json '{"owner":"erin","ttl":"30m"}'
}

show_failover() {
  local leader survivor=n1
  await '"leader":"n' request n1 /cluster
  leader=$(field leader)
  [ "$leader" != n1 ] || survivor=n2

  narrate "Alice holds the ledger, 100 orders are waiting, and the cache has a price. The leader, $leader, is killed.
Erin requests a lock at once, and gets it from the next leader."
  stopwatch crash_and_acquire "$leader" "$survivor"
  ELECTION_SECONDS=$ELAPSED
  check "the lock was granted $ELECTION_SECONDS s after the crash"

  narrate "The cluster reports what is wrong, and how to repair it."
  await node-down request "$survivor" /cluster/diagnosis
  EXITS=1 run holdfast -o table doctor
  check "doctor reports that $leader is down" "^WRONG $leader .* \[node-down]$"

  narrate "$leader starts again and catches up. These commands go to it."
  run holdfast start "$leader"
  run holdfast --url "$(url "$leader")" locks
  check "it has both locks" '^ledger .* alice' '^audit .* erin'
  run holdfast --url "$(url "$leader")" cache get prices tea
  check "it has the price" '^5$'
  await '"ready":100,' request "$leader" /queues/orders/stats
  check "nothing was lost: it also has the 100 orders"
}

show_measurements() {
  local throughput latency hits
  narrate "One producer sends 10,000 messages with \"queue send --lines\", while a consumer takes them with \"queue receive --follow\"."
  run bash "$DEMO/throughput.sh"
  throughput=${OUTPUT##*Throughput: }

  narrate "One client acquires 200 locks. Then n1 writes 20 entries, and n2 reads each 50 times."
  await '"leader":"n' request n1 /cluster
  latency=$(curl -s "$(url "$(field leader)")/api/v1/locks/speed-[1-200]/acquire" --json '{"owner":"frank"}' \
    -o /dev/null -w '%{http_code} %{time_total}\n' | LC_ALL=C sort -n -k 2 |
    LC_ALL=C awk '$1 == 200 { seconds[++count] = $2 } END { printf "%.1f", 1000 * seconds[int((count + 1) / 2)]; exit !count }')
  await '"version"' curl -s -X PUT "$(url n1)/api/v1/caches/prices/entries/[1-20]" --json 5
  hits=$(curl -si "$(url n2)/api/v1/caches/prices/entries/[1-20]#[1-50]" | grep -ciE '^cache-status: .*hit.*detail=[MES][[:space:]]*$') ||
    fail "no read was served from a copy"

  echo
  echo "  Election time   $ELECTION_SECONDS s from the crash to the next granted lock"
  echo "  Lock latency    $latency ms (median)"
  echo "  Throughput      $throughput, each stored by a majority, received and acknowledged"
  echo "  Cache hit rate  $((hits / 10)).$((hits % 10)) % of the reads came from the node's own copy"
  narrate "These nodes share one machine and have just started. For figures after a warm-up, run ./holdfast bench."
}
