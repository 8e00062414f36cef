# shellcheck shell=bash
# The tour of "./holdfast demo". The launcher sources this file, so its functions and those of cli/holdfast are available.

for part in narration cluster locks queues cache failover measurements; do
  # shellcheck source=/dev/null
  . "$ROOT/demo/$part.sh"
done

run_tour() {
  PAUSES=yes
  case $* in
    --no-pause) PAUSES="" ;;
    '') [ -t 0 ] || misused "demo waits for Enter between steps, but its input is not a terminal: add --no-pause" ;;
    *) misused "demo: expected no argument or --no-pause, not '$*'" ;;
  esac
  curl --json '{}' --version >/dev/null 2>&1 || fail "the demo needs curl 7.82 or later"
  prepare_tour
  narrate "This tour runs on a temporary cluster, which is deleted at the end or on Ctrl-C. Every request is real, and every
response is checked. Like a client, the tour adds an Idempotency-Key to each write, and retries during elections."

  tour_step 1 "A leader is elected" tour_election
  tour_step 2 "Shared and exclusive locks" tour_locks
  tour_step 3 "A deadlock is found and resolved" tour_deadlock
  tour_step 4 "Producers, consumers and a redelivery" tour_queue
  tour_step 5 "A node joins, and the queues rebalance" tour_rebalancing
  tour_step 6 "A cache entry in the MESI states" tour_cache
  tour_step 7 "The leader crashes and rejoins" tour_failover
  tour_step 8 "Measurements" tour_measurements

  narrate "All checks passed. For a cluster of your own, run $SELF up, and continue with docs/start/tutorial.md."
  await_enter "delete the cluster"
}

tour_step() { # number, title, function
  [ "$1" -eq 1 ] || await_enter "continue with \"$2\""
  printf '\n%s== %s. %s ==%s\n' "$TOUR_BOLD" "$1" "$2" "$TOUR_PLAIN"
  "$3"
}

await_enter() { # what happens next
  [ -n "$PAUSES" ] || return 0
  printf '\nPress Enter to %s ' "$1"
  read -r || exit 130
}
