#!/usr/bin/env bash
# Measures how many messages pass from a producer to a consumer in a second: tools/demo/throughput.sh [PROGRAM]
# PROGRAM is the command line. The time includes its start.
set -euo pipefail

HOLDFAST=${1:-holdfast}
MESSAGES=10000
STALL_SECONDS=90
QUEUE=throughput-$$

transfer() {
  local received previous=-1 deadline
  "$HOLDFAST" queue receive "$QUEUE" --follow --ack >"$work/received" &
  consumer=$!
  seq "$MESSAGES" | "$HOLDFAST" queue send "$QUEUE" --lines >/dev/null
  until received=$(wc -l <"$work/received"); [ "$received" -ge "$MESSAGES" ]; do
    [ "$received" -eq "$previous" ] || previous=$received deadline=$((SECONDS + STALL_SECONDS))
    if [ "$SECONDS" -ge "$deadline" ] || ! kill -0 "$consumer"; then
      echo "throughput: the consumer did not receive all $MESSAGES messages" >&2
      exit 1
    fi
    sleep 0.05
  done
}

work=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-throughput.XXXXXX")
consumer=""
trap '[ -z "$consumer" ] || kill "$consumer"; wait; rm -rf "$work"' EXIT
: >"$work/received"
"$HOLDFAST" queue create "$QUEUE" >/dev/null

# In bash 3.2, only "time" has a resolution of milliseconds.
TIMEFORMAT=%3R
{ time transfer 2>&3; } 3>&2 2>"$work/elapsed"
echo "Throughput: $((MESSAGES * 1000 / 10#$(tr -cd 0-9 <"$work/elapsed"))) messages/s"
