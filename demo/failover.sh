# shellcheck shell=bash disable=SC2034
# The step in which the leader crashes.

crash_and_acquire() { # process id of the leader, surviving node
  print_command kill -KILL "$1"
  kill -KILL "$1"
  tour_acquire "$2" audit '{"owner":"erin","ttl":"10m"}'
}

require_holder() { # node, lock, token
  SHOWN="state holders.0.owner token" api "$1" GET "/locks/$2"
  require_response 200 state=HELD "token=$3"
}

tour_failover() {
  local crashed term payroll audit survivor=n1
  narrate "Dave holds a lock, $BACKLOG orders are waiting, and the cache has a price."
  tour_acquire n1 payroll '{"owner":"dave","ttl":"30m"}'
  require_response 200 state=HELD
  payroll=$(member token)
  check_eventually "the cluster has a leader" find_leader n1
  crashed=$LEADER term=$LEADER_TERM
  [ "$crashed" != n1 ] || survivor=n2

  narrate "The leader, $crashed, is killed. Erin requests a lock at once, and retries until a new leader grants it."
  stopwatch crash_and_acquire "$(pid_of "$crashed")" "$survivor"
  ELECTION_MILLIS=$ELAPSED
  check_that "the lock was granted $ELECTION_MILLIS ms after the crash" response_has 200 state=HELD
  audit=$(member token)
  check_eventually "another node leads, in a later term" has_successor "$survivor" "$crashed" "$term"

  narrate "The cluster reports what is wrong, and how to repair it."
  await_exit "$crashed" 10
  check_eventually "doctor reports that $crashed is down" doctor_reports_down "$crashed"

  narrate "$crashed starts again and catches up. All of these requests go to it."
  run_launcher start "$crashed"
  require_holder "$crashed" payroll "$payroll"
  require_holder "$crashed" audit "$audit"
  read_price "$crashed"
  check_eventually "nothing was lost: both locks with their tokens, the price, and all orders" has_backlog "$crashed"
}

has_successor() { # node to query, former leader, its term
  find_leader "$1" && [ "$LEADER" != "$2" ] && [ "$LEADER_TERM" -gt "$3" ]
}

doctor_reports_down() { # node
  local report code=0
  print_command "$SELF" doctor
  report=$(main --output table doctor) || code=$?
  say "$report" | indented
  [ "$code" -eq 1 ] && grep -q "^WRONG $1 .* \[node-down\]$" <<<"$report"
}
