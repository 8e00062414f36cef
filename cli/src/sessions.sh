# Sessions, semaphores, elections and member groups.

session() { dispatch session "$@"; }

session_list() {
  parse_prefix "session list" "$@"
  print_list "SESSION TTL:time LOCKS WAITS NAME" "/sessions?limit=100&prefix=$PREFIX" \
    sessions session ttlMillis counts.holds counts.waits name
}

session_describe() {
  parse_arguments "session describe" "session id" "$@"
  fetch "/sessions/$(encoded "$NAME")?remaining=true"
  if print_if_json; then return; fi
  fields Session=session Name=name TTL:time=ttlMillis "Expires in:time=remainingMillis" Metadata=metadata Locks=counts.holds | columns
  print_section "Holds" "LOCK MODE TOKEN OWNER" holds lock mode token owner
  print_section "Waits for" "LOCK MODE POSITION OWNER" waits lock mode position owner
  print_section "Holds permits" "SEMAPHORE PERMITS OWNER" permits semaphore permits owner
  print_section "Waits for permits" "SEMAPHORE PERMITS POSITION OWNER" permitWaits semaphore permits position owner
  print_section "Leads" "ELECTION TERM CANDIDATE" leads election term candidate
  print_section "Candidate in" "ELECTION POSITION CANDIDATE" candidacies election position candidate
  print_section "Member of" "GROUP MEMBER" memberships group member
}

session_delete() {
  local owner locks
  parse_arguments "session delete" "session id" "$@"
  fetch "/sessions/$(encoded "$NAME")"
  owner=$(member name)
  locks=$(member counts.holds)
  confirm "end the session $NAME${owner:+ ($owner)} and release everything that it holds${locks:+, including $locks lock(s)}"
  call DELETE "/sessions/$(encoded "$NAME")" "" 15
  [ "$STATUS" = 200 ] || fail_request "the session was not ended"
  print_if_json || say "Ended the session $NAME."
}

semaphores() {
  parse_prefix semaphores "$@"
  print_list "SEMAPHORE PERMITS AVAILABLE WAITERS" "/semaphores?limit=500&prefix=$PREFIX" \
    semaphores semaphore permits available waiterCount
}

elections() {
  parse_prefix elections "$@"
  print_list "ELECTION LEADER TERM CANDIDATES VALUE" "/elections?limit=500&prefix=$PREFIX" \
    elections election leader.candidate leader.term candidateCount leader.value
}

group() { dispatch group "$@"; }

group_list() {
  parse_prefix "group list" "$@"
  print_list "GROUP MEMBERS" "/groups?limit=500&prefix=$PREFIX" groups group memberCount
}

group_describe() {
  parse_arguments "group describe" group "$@"
  print_list "MEMBER AGE:time SESSION VALUE" "/groups/$(encoded "$NAME")?limit=500" members member memberMillis session value
}
