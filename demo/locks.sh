# shellcheck shell=bash
# The steps about locks.

tour_acquire() { # node, lock, body; a request that has to wait returns a ticket at once
  local query=""
  case $3 in *'"wait"'*) query='?poll=0s' ;; esac
  SHOWN=${SHOWN:-state mode session token} api "$1" POST "/locks/$2/acquire$query" "$3"
}

hold_of_response() { say "{\"session\":\"$(member session)\",\"token\":\"$(member token)\"}"; }

tour_release() { # node, lock, hold
  api "$1" POST "/locks/$2/release" "$3"
  require_response 200 state=RELEASED
}

claim_ticket() { # node, ticket
  SHOWN="lock state mode owner token" api "$1" GET "/tickets/$2?wait=20s"
}

tour_locks() {
  local alice bob token ticket
  narrate "Alice and Bob both read the catalog, so they acquire its lock in shared mode (S), at different nodes."
  tour_acquire n1 catalog '{"owner":"alice","mode":"S","ttl":"10m"}'
  require_response 200 state=HELD mode=S
  alice=$(hold_of_response) token=$(member token)
  tour_acquire n2 catalog '{"owner":"bob","mode":"S","ttl":"10m"}'
  check_that "two readers hold the lock together" response_has 200 state=HELD mode=S "token=$token"
  bob=$(hold_of_response)

  narrate "Carol wants to write, and needs the lock in exclusive mode (X)."
  SHOWN="state ticket position" tour_acquire n3 catalog '{"owner":"carol","mode":"X","ttl":"10m","wait":"5m","claim":"60s"}'
  check_that "the writer waits" response_has 202 state=WAITING
  ticket=$(member ticket)

  narrate "The readers release the lock. Carol's fencing token lets a database reject late requests from them."
  tour_release n1 catalog "$alice"
  tour_release n2 catalog "$bob"
  claim_ticket n3 "$ticket"
  require_response 200 state=HELD mode=X owner=carol
  check_that "the writer holds the lock, with a higher token" test "$(member token)" -gt "$token"
}

tour_deadlock() {
  local alice bob hold ticket
  narrate "Alice holds the ledger and Bob the report. Then each requests the other's lock."
  tour_acquire n1 ledger '{"owner":"alice","ttl":"10m"}'
  require_response 200 state=HELD
  alice=$(member session)
  tour_acquire n2 report '{"owner":"bob","ttl":"10m"}'
  require_response 200 state=HELD
  bob=$(member session) hold=$(hold_of_response)
  SHOWN="state ticket" tour_acquire n1 report "{\"owner\":\"alice\",\"session\":\"$alice\",\"wait\":\"5m\",\"claim\":\"60s\"}"
  require_response 202 state=WAITING
  ticket=$(member ticket)
  SHOWN=code tour_acquire n2 ledger "{\"owner\":\"bob\",\"session\":\"$bob\",\"wait\":\"5m\"}"
  rows cycle owner waitsFor next.owner | awk -F "$PART" '{ print $1 " waits for " $2 ", which " $3 " holds" }' | indented
  check_that "the deadlock is detected by the request that completes the cycle" response_has 409 code=deadlock

  narrate "Bob, the younger owner, is the victim. He releases his lock."
  tour_release n2 report "$hold"
  claim_ticket n1 "$ticket"
  check_that "the deadlock is resolved: Alice gets the report" response_has 200 state=HELD owner=alice
}
