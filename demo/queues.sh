# shellcheck shell=bash
# The steps about queues.

BACKLOG=6

produce_orders() { # node
  local order
  for order in 1 2; do
    api "$1" POST /queues/orders/messages "{\"order\":${1#n}0$order}"
    require_response 201
    member id >>"$TOUR/sent"
  done
}

receive_order() { # node, options
  SHOWN="messages.0.id messages.0.attempt messages.0.body" api "$1" POST /queues/orders/receive "$2"
}

consume_orders() { # node; runs until the consumers have acknowledged as many messages as were sent
  local end=$((SECONDS + TOUR_TIMEOUT)) delivery
  while [ "$(wc -l <"$TOUR/acknowledged")" -lt "$BACKLOG" ] && [ "$SECONDS" -lt "$end" ]; do
    receive_order "$1" '{"wait":"1s"}' >"$TOUR/receive-$1"
    [ "$STATUS" != 204 ] || continue
    cat "$TOUR/receive-$1"
    require_response 200
    delivery="$(member messages.0.id) $(member messages.0.attempt)"
    api "$1" DELETE "/queues/orders/receipts/$(member messages.0.receipt)"
    require_response 204
    say "$delivery" >>"$TOUR/acknowledged"
  done
}

send_backlog() {
  : >"$TOUR/sent"
  : >"$TOUR/acknowledged"
  concurrently produce_orders n1 n2 n3
}

has_backlog() { # node
  SHOWN="ready inFlight dead" api "$1" GET /queues/orders/stats
  response_has 200 "ready=$BACKLOG"
}

tour_queue() {
  local abandoned
  narrate "Three producers send orders at the same time, each to a different node. The queue has three shards.
Messages are stored on the nodes' disks. They can also be mirrored to Redis: docs/reference/queue-mirror.md"
  SHOWN=queue api n1 PUT /queues/orders '{"shards":3,"visibility":"1m"}'
  require_response '20[01]'
  send_backlog

  narrate "A consumer receives an order, which hides it for one second, and never acknowledges it."
  receive_order n1 '{"wait":"20s","visibility":"1s"}'
  require_response 200
  abandoned=$(member messages.0.id)

  narrate "Two other consumers share the work, and acknowledge each order."
  concurrently consume_orders n2 n3
  check_that "each of the $BACKLOG orders was acknowledged once" \
    test "$(cut -d ' ' -f 1 "$TOUR/acknowledged" | sort)" = "$(sort "$TOUR/sent")"
  check_that "the abandoned order $abandoned was redelivered" grep -q "^$abandoned [2-9]" "$TOUR/acknowledged"
}

# Prints the replicas of each data group. Succeeds if no group is moving, and the node has its share.
is_placed_on() { # node, minimum number of replicas
  local group leader members allotted count=0 moving=""
  SHOWN=leader api n1 GET /cluster
  while IFS=$PART read -r group leader members allotted; do
    [ "$group" != coordination ] || continue
    members=$(sorted_names "$members")
    say "    $group: replicas on $members, leader $leader"
    case " $members " in *" $1 "*) count=$((count + 1)) ;; esac
    if [ -z "$leader" ] || [ "$members" != "$(sorted_names "${allotted:-$members}")" ]; then moving=yes; fi
  done < <(rows groups group leader 'nodes.*' 'allotted.*')
  [ "$count" -ge "$2" ] && [ -z "$moving" ]
}

sorted_names() { say "$1" | tr ',' '\n' | sort | paste -s -d ' ' -; }

tour_rebalancing() {
  narrate "The producers send $BACKLOG more orders. Each shard belongs to a data group: a Raft group with three replicas."
  send_backlog
  check_eventually "the orders are waiting" has_backlog n1
  rows shards shard group ready | awk -F "$PART" '{ print "shard " $1 " in " $2 ": " $3 " ready" }' | indented
  check_eventually "the data groups are on the three nodes" is_placed_on n3 3

  narrate "A fourth node joins. The cluster moves replicas to it, one group at a time."
  run_launcher node add
  check_eventually "replicas have moved to n4" is_placed_on n4 2
  check_eventually "all orders are still there" has_backlog n4
}
