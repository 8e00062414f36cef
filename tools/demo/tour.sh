#!/usr/bin/env bash
# A narrated tour on a temporary cluster: ./holdfast demo [--no-pause]
set -euo pipefail
DEMO=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
USAGE="usage: ./holdfast demo [--no-pause]
Takes a narrated tour on a temporary cluster. With --no-pause, it does not wait for Enter between steps."

# shellcheck source=tools/demo/narration.sh
. "$DEMO/narration.sh"
# shellcheck source=tools/demo/cluster.sh
. "$DEMO/cluster.sh"
# shellcheck source=tools/demo/steps.sh
. "$DEMO/steps.sh"

case $* in
  -h | --help) echo "$USAGE"; exit ;;
  --no-pause) PAUSES="" ;;
  '') [ -t 0 ] || fail "it waits for Enter between steps, but its input is not a terminal: add --no-pause" 2 ;;
  *) fail "expected no argument or --no-pause, not '$*'" 2 ;;
esac
curl --json '{}' --version >/dev/null 2>&1 || fail "curl 7.82 or later is required"

prepare_cluster
narrate "This tour runs on a temporary cluster, which is deleted at the end or on Ctrl-C. Every command is real, and its
output is checked."

step "A leader is elected" show_election
step "Shared and exclusive locks" show_locks
step "A deadlock is found and resolved" show_deadlock
step "Producers, consumers and a redelivery" show_queue
step "A cache entry in the MESI states" show_cache
step "A node joins, and the queues rebalance" show_rebalancing
step "The leader crashes and rejoins" show_failover
step "Measurements" show_measurements

narrate "All checks passed. For a cluster of your own, run ./holdfast up, and continue with docs/start/tutorial.md."
await_enter "delete the cluster"
