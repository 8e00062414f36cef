# shellcheck shell=bash
# Runs the jobs of .ci/jobs from one queue, and records what each costs. Sourced by .ci/run.

SLOTS=7
# Two jobs of this width never fit together.
WIDE=4
JOB_SECONDS=2400
BACKGROUND_SECONDS=5400
BACKGROUND_NICENESS=10

JOBS=()
declare -A STARTS_MAX STAGE WIDTH LOCK NEEDS
while read -r name starts stage width lock needs; do
  JOBS+=("$name")
  STARTS_MAX[$name]=$starts STAGE[$name]=$stage WIDTH[$name]=$width LOCK[$name]=$lock NEEDS[$name]=$needs
done < <(grep -v '^#' .ci/jobs)

# The state of a selected job is waiting, running, passed, failed or blocked.
declare -A state=() session=() begun=() port=()
free_slots=$SLOTS
failed=()

select_job() { # job
  local need
  state[$1]=waiting
  for need in ${NEEDS[$1]}; do select_job "$need"; done
}

# With a session for each job, Linux divides the processors evenly among the jobs, however many threads each has.
# A niceness must therefore also be set for the session, in its autogroup. Background jobs reserve no ports.
start_job() { # job
  local first=10000 seconds=$JOB_SECONDS niceness=0
  if [ "${WIDTH[$1]}" -eq 0 ]; then
    seconds=$BACKGROUND_SECONDS niceness=$BACKGROUND_NICENESS
  else
    while [[ " ${port[*]} " = *" $first "* ]]; do first=$((first + 5000)); done
    port[$1]=$first
  fi
  mkdir "$CI_STATE/$1.nodes"
  # shellcheck disable=SC2016 # expanded by the inner shell
  setsid nice -n "$niceness" timeout --kill-after=30 "$seconds" bash -c '
    nice 2>/dev/null >/proc/self/autogroup
    TIMEFORMAT="%0U %0S"; time .ci/job "$1" "$2" >"$0" 2>&1' \
    "$CI_STATE/$1.log" "$1" "$first" </dev/null >"$CI_STATE/$1.cpu" 2>&1 &
  state[$1]=running session[$1]=$! begun[$1]=$SECONDS
  free_slots=$((free_slots - ${WIDTH[$1]}))
}

is_ready() { # job; marks it if it can never run
  local need
  [ "${state[$1]:-}" = waiting ] || return 1
  for need in ${NEEDS[$1]}; do
    case ${state[$need]} in
      passed) ;;
      failed | blocked) state[$1]=blocked; echo "$1: NOT RUN, because it needs $need"; return 1 ;;
      *) return 1 ;;
    esac
  done
}

is_lock_free() { # lock
  local job
  for job in "${!session[@]}"; do
    [ "$1" = - ] || [ "$1" != "${LOCK[$job]}" ] || return 1
  done
}

is_wide_job_running() {
  local job
  for job in "${!session[@]}"; do
    [ "${WIDTH[$job]}" -lt "$WIDE" ] || return 0
  done
  return 1
}

start_ready_jobs() {
  local job
  for job in "${JOBS[@]}"; do
    is_ready "$job" || continue
    is_lock_free "${LOCK[$job]}" || continue
    if [ "${WIDTH[$job]}" -le "$free_slots" ]; then
      start_job "$job"
    elif [ "${WIDTH[$job]}" -ge "$WIDE" ] && ! is_wide_job_running; then
      # This job keeps the free slots; otherwise narrow jobs would always overtake it.
      return
    fi
  done
}

# Writes a file for each process of a node. The launcher's nodes are no children of the job, so theirs has their CPU time.
record_node_processes() {
  local job id pid seconds command
  # shellcheck disable=SC2009 # pgrep prints no CPU time, and bash reads the long lines of other JVMs slowly
  while read -r id pid seconds command; do
    [[ $command = *-Dholdfast.launched-as=* ]] || seconds=0
    for job in "${!session[@]}"; do
      # Unit tests start only stubs.
      if [[ ${session[$job]} = "$id" && ${STAGE[$job]} != unit ]]; then echo "$seconds" >"$CI_STATE/$job.nodes/$pid"; fi
    done
  done < <(ps -ww -C java -o sid=,pid=,times=,args= | grep -E '^[0-9 ]+/.*holdfast\.jar .*--server\.port=' | grep -v '\.StubNode ')
}

finish_job() { # job
  local code=0 elapsed=$((SECONDS - ${begun[$1]})) cpu starts
  wait "${session[$1]}" || code=$?
  unset "session[$1]" "port[$1]"
  free_slots=$((free_slots + ${WIDTH[$1]}))
  cpu=$(find "$CI_STATE/$1".{cpu,nodes} -type f -exec awk '/^[0-9]/ { sum += $1 + $2 } END { print sum + 0 }' {} +)
  starts=$(find "$CI_STATE/$1.nodes" -type f | wc -l)
  echo "${STAGE[$1]} $1 $elapsed $cpu $starts" >>"$CI_STATE/costs"
  if [ "$starts" -gt "${STARTS_MAX[$1]}" ]; then
    echo "$starts nodes have started, but the budget in .ci/jobs is ${STARTS_MAX[$1]}. Use a shared cluster, or raise the budget." >>"$CI_STATE/$1.log"
    code=1
  fi
  if [ "$code" -eq 0 ]; then
    state[$1]=passed
    echo "[$(minutes "$SECONDS")] $1: passed in $elapsed s, with $cpu s of CPU time"
    # Tests that skipped themselves, each after its reason.
    grep -E '^org.opentest4j.TestAborted|^\[[0-9]+ s] ABORTED' "$CI_STATE/$1.log" | cut -c 1-300 || true
  else
    state[$1]=failed
    failed+=("$1")
    tail -n 100 "$CI_STATE/$1.log" | cut -c 1-600
    echo "[$(minutes "$SECONDS")] $1: FAILED with exit code $code after $elapsed s; see target/ci/$1.log"
  fi
}

run_selected_jobs() {
  local job silent next_sample=0
  # Unlike sleep, a read that times out needs no process.
  exec {silent}<> <(:)
  start_ready_jobs
  while [ ${#session[@]} -gt 0 ]; do
    read -r -t 0.25 -u "$silent" || true
    if [ "$SECONDS" -ge "$next_sample" ]; then
      record_node_processes
      next_sample=$((SECONDS + 2))
    fi
    for job in "${!session[@]}"; do
      if ! kill -0 "${session[$job]}" 2>/dev/null; then
        finish_job "$job"
        start_ready_jobs
      fi
    done
  done
}

stop_jobs() { [ ${#session[@]} -eq 0 ] || kill "${session[@]}" 2>/dev/null || true; }
