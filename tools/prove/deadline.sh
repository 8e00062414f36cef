# shellcheck shell=bash
# Runs a command until a deadline, and then removes its processes and mounts. Times are values of SECONDS.

TIMED_OUT=124

grace=20 # the seconds between SIGTERM and SIGKILL
group=   # the process group of the running command
mounts_before=

mounts_in_target() {
  local mount root
  root=$(pwd -P)
  findmnt -ln -o TARGET 2>/dev/null | while IFS= read -r mount; do
    case $mount in "$root"/target/*) echo "$mount" ;; esac
  done
}

for_new_mounts() { # command...
  local mount
  mounts_in_target | while IFS= read -r mount; do
    grep -qxF "$mount" <<<"$mounts_before" || "$@" "$mount"
  done
}

await_exit() { # time, process or negated group
  while kill -0 -- "$2" 2>/dev/null; do
    [ "$SECONDS" -lt "$1" ] || return 1
    sleep 0.1
  done
}

# SIGTERM lets the tests remove their containers and clusters. A process cannot exit while its disk is frozen.
stop_command() {
  [ -n "$group" ] || return 0
  {
    kill -TERM -- "-$group"
    kill -CONT -- "-$group"
    await_exit $((SECONDS + grace)) "-$group" || kill -KILL -- "-$group"
    for_new_mounts fsfreeze --unfreeze
    wait "$group"
  } 2>/dev/null
  for_new_mounts umount --lazy
  group=
}

# run_until TIME COMMAND...: returns the command's exit code, or TIMED_OUT.
run_until() {
  local code=$TIMED_OUT
  [ "$SECONDS" -lt "$1" ] || return "$code"
  mounts_before=$(mounts_in_target)
  set -m
  "${@:2}" </dev/null &
  group=$!
  set +m
  if await_exit "$1" "$group"; then
    wait "$group"
    code=$?
  fi
  stop_command
  return "$code"
}

# The terminal's signals do not reach the command's process group.
trap stop_command EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
