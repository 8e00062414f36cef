# Sessions, semaphores, elections and member groups.

semaphores() {
  parse_prefix semaphores "$@"
  set -- "/semaphores?limit=500&prefix=$PREFIX" semaphores semaphore permits available waiterCount
  if [ "$OUTPUT" = json ]; then pages "$@"; else pages "$@" | columns SEMAPHORE PERMITS AVAILABLE WAITERS; fi
}

elections() {
  parse_prefix elections "$@"
  set -- "/elections?limit=500&prefix=$PREFIX" elections election leader.candidate leader.term candidateCount leader.value
  if [ "$OUTPUT" = json ]; then pages "$@"; else pages "$@" | columns ELECTION LEADER TERM CANDIDATES VALUE; fi
}
