# shellcheck shell=bash
# The step about cache coherence. A node keeps copies only once it has a lease, which its first read requests, and a leader
# change discards knowledge about copies. Each transition can therefore be repeated.

PRICE_ENTRY=/caches/prices/entries/tea
PRICE=0

# Sets WRITER and READER to nodes with a replica of the entry's data group: only those learn of a write-back.
choose_cache_nodes() {
  local group
  api n1 GET "$PRICE_ENTRY/line"
  require_response 200
  group=$(member group)
  api n1 GET /cluster
  read -r WRITER READER _ <<<"$(sorted_names "$(rows groups group 'nodes.*' | sed -n "s/^$group$PART//p")")"
  [ -n "$READER" ] || fail "demo: expected several replicas of $group, but the response was $STATUS $ANSWER"
}

write_price() {
  PRICE=$((PRICE + 1))
  api "$WRITER" PUT "$PRICE_ENTRY" "$PRICE"
  require_response '20[014]'
}

read_price() { # node; an outdated value ends the tour
  api "$1" GET "$PRICE_ENTRY"
  [ "$STATUS $ANSWER" = "200 $PRICE" ] || fail "demo: expected the value $PRICE at $1, but the response was $STATUS $ANSWER"
}

copies_are() { # NODE=STATE...
  local copies expected
  SHOWN="version dirty" api n1 GET "$PRICE_ENTRY/line"
  copies=$(rows nodes node state | tr "$PART" = | sort | paste -s -d ' ' -)
  say "    copies: $copies"
  for expected in "$@"; do
    case " $copies " in *" $expected "*) ;; *) return 1 ;; esac
  done
}

becomes_only_copy() { write_price && read_price "$WRITER" && copies_are "$WRITER=$1" "$READER=I"; } # state

becomes_clean() {
  # A new leader of the data group grants only shared copies until the next write.
  [ $((ATTEMPT % 10)) -ne 0 ] || write_price
  read_price "$WRITER" && copies_are "$WRITER=E" "$READER=I"
}

becomes_shared() { read_price "$READER" && read_price "$WRITER" && copies_are "$WRITER=S" "$READER=S"; }

becomes_invalid() { write_price && write_price && copies_are "$READER=I"; }

tour_cache() {
  narrate "Nodes serve reads from copies in their memory, and keep them coherent like CPU caches. A copy is Modified,
Exclusive, Shared or Invalid."
  SHOWN=cache api n1 PUT /caches/prices "{${REDIS_PID:+\"backing\":\"redis\"}}"
  require_response '20[01]'
  choose_cache_nodes >/dev/null
  if [ -n "$REDIS_PID" ]; then
    narrate "This cache writes back to a Redis. The tour pauses that Redis, so that the state before the write-back lasts."
    print_command kill -STOP "$REDIS_PID"
    kill -STOP "$REDIS_PID"
    check_eventually "Modified: $WRITER has the only copy, and Redis lacks the value" becomes_only_copy M
    print_command kill -CONT "$REDIS_PID"
    kill -CONT "$REDIS_PID"
    check_eventually "Exclusive: $WRITER has the only copy, and Redis has the value" becomes_clean
  else
    narrate "Modified means that a backing Redis lacks the value. To see that state, install redis-server."
    check_eventually "Exclusive: $WRITER has the only copy" becomes_only_copy E
  fi

  narrate "A second node reads the entry."
  check_eventually "Shared: $WRITER and $READER have copies" becomes_shared

  narrate "A write invalidates all copies before it commits. A copy that was in use is refreshed at once, so it takes two
writes without a read to leave $READER without one."
  check_eventually "Invalid: $READER has no copy" becomes_invalid
  read_price "$READER"
  print_passed "$READER returns the latest value"
}
