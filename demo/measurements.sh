# shellcheck shell=bash
# The step that measures the cluster. A measurement counts only if all of its requests succeed.

# Sends a request for each value of the ranges in a URL. Writes the headers, bodies, statuses and durations to $TOUR/series.
send_series() { # arguments for curl
  print_command curl -sL "$@"
  local_curl -sL --no-progress-meter -i -w '\nresult %{http_code} %{time_total}\n' "$@" >"$TOUR/series" || true
}

series_has() { # count, status
  local count
  count=$(grep -c "^result $2 " "$TOUR/series")
  say "    $count responses with status $2"
  [ "$count" -eq "$1" ]
}

percentile_millis() { # percent
  grep '^result ' "$TOUR/series" | cut -d ' ' -f 3 | LC_ALL=C sort -n |
    LC_ALL=C awk -v percent="$1" '{ seconds[NR] = $1 } END { printf "%.1f", 1000 * seconds[int(NR * percent / 100)] }'
}

measure_locks() {
  find_leader n1 >/dev/null || return 1
  send_series "$(api_url "$LEADER" "/locks/run$ATTEMPT-[1-200]/acquire")" --json '{"owner":"frank"}'
  series_has 200 200
}

measure_sends() {
  stopwatch send_series --parallel --parallel-immediate --parallel-max 32 \
    "$(api_url n1 "/queues/orders/messages?deduplicationId=run$ATTEMPT-[1-2000]")" --json '{"order":0}'
  series_has 2000 201
}

measure_reads() {
  send_series -X PUT "$(api_url n1 "/caches/prices/entries/run$ATTEMPT-[1-20]")" --json 5
  series_has 20 201 || return 1
  send_series "$(api_url n2 "/caches/prices/entries/run$ATTEMPT-[1-20]#[1-50]")"
  series_has 1000 200
}

tour_measurements() {
  local latency rate hits
  narrate "curl repeats a request for each number in a range."
  check_eventually "one client acquired 200 locks" measure_locks
  latency="$(percentile_millis 50) ms median, $(percentile_millis 99) ms 99th percentile"
  check_eventually "32 clients sent 2000 messages" measure_sends
  rate=$((2000 * 1000 / ELAPSED))
  check_eventually "20 entries were written at n1, and each was read 50 times at n2" measure_reads
  hits=$(grep -ciE '^cache-status: .*hit.*detail=[MES][[:space:]]*$' "$TOUR/series") || fail "demo: no read was served from a copy"

  say
  say "  Election time   $ELECTION_MILLIS ms from the crash to the next granted lock"
  say "  Lock latency    $latency"
  say "  Throughput      $rate messages/s, each on the disks of a majority"
  say "  Cache hit rate  $((hits / 10)).$((hits % 10)) % of the reads came from the node's own copy"
  narrate "These nodes share one machine and have just started. For figures after a warm-up, run $SELF bench."
}
