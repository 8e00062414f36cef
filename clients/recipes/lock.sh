#!/usr/bin/env bash
# Does some work while holding a lock: ./lock.sh LOCK STEPS
set -euo pipefail

URL=${HOLDFAST_URL:-http://127.0.0.1:8081}/api/v1
TTL=15 # seconds after which others get the lock if this process dies
answer=$(mktemp)

authorization() { # passed as a file, because other users can see command-line arguments
  [ -z "${HOLDFAST_KEY:-}" ] || printf 'header = "Authorization: Bearer %s"\n' "$HOLDFAST_KEY"
}

request() { # METHOD PATH [OPTIONS...]: prints the status
  curl -sS -X "$1" "$URL/$2" -o "$answer" -w '%{http_code}' -H 'Holdfast-Routing: forward' \
    -K <(authorization) "${@:3}"
}

# Sends a request, and retries it with the same idempotency key until the outcome is known.
send() { # METHOD PATH [JSON]
  local status
  status=$(request "$1" "$2" ${3:+-d "$3"} -H "Idempotency-Key: $$-$RANDOM-$RANDOM" \
    --max-time 5 --retry 50 --retry-delay 1 --retry-max-time "$TTL" --retry-all-errors)
  [ "$status" -lt 400 ] || { cat "$answer" >&2; return 1; }
}

field() { # NAME: prints this member of the response
  grep -o "\"$1\":\"[^\"]*" "$answer" | head -n 1 | cut -d '"' -f 4
}

# Terminates this process before another client can acquire the lock. The time counts from when a keepalive was sent.
keep_alive() { # SENT
  local confirmed=$1 sent status answer=/dev/null
  while [ $((SECONDS - confirmed)) -lt $((TTL - 5)) ]; do # one round takes up to 4 seconds
    sleep 1
    if [ $((SECONDS - confirmed)) -lt 3 ]; then continue; fi
    sent=$SECONDS
    status=$(request POST "sessions/$session/keepalive" --max-time 3) || true
    if [ "$status" = 200 ]; then confirmed=$sent; fi
    if [ "$status" = 410 ]; then break; fi
  done
  echo "the lock may be lost: stop" >&2
  kill $$
}

sent=$SECONDS
send POST sessions "{\"name\":\"lock.sh\",\"ttl\":\"${TTL}s\"}"
session=$(field session)
keep_alive "$sent" >/dev/null &
keeper=$!
trap 'kill $keeper 2>/dev/null || true; rm -f "$answer"' EXIT

lock=$(printf %s "$1" | sed 's|%|%25|g; s|/|%2F|g; s| |%20|g')
send POST "locks/$lock/acquire?poll=0s" "{\"session\":\"$session\",\"wait\":\"1m\",\"claim\":\"10s\"}"
while [ "$(field state)" = WAITING ]; do
  send GET "tickets/$(field ticket)?wait=3s"
done
token=$(field token)
for ((step = 1; step <= $2; step++)); do
  echo "step $step under token $token" # pass the token to the protected resource
  sleep 1
done
send POST "locks/$lock/release" "{\"session\":\"$session\",\"token\":\"$token\"}"
kill $keeper # it would report the end of the session as a loss
send DELETE "sessions/$session"
