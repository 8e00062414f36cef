# shellcheck shell=bash
# The environment of the stages, and functions that run their steps. Sourced from the top of the checkout.

CI_STATE=$PWD/target/ci
STEP_SECONDS=1800

# A directory with the published files of the releases, and a program that starts a container engine with the base images.
# Both are optional.
: "${CI_RELEASES:=../shared/releases}"
: "${CI_BASE_IMAGES:=../shared/tools/base-images}"

for home in "${JAVA_HOME:-}" /usr/lib/jvm/* ""; do
  if [ -x "$home/bin/javac" ] && grep -qs '^JAVA_VERSION="25' "$home/release"; then break; fi
done
[ -n "$home" ] || { echo ".ci/run: no JDK 25 found; install one or set JAVA_HOME to it" >&2; exit 2; }
export JAVA_HOME=$home
export PATH=$PWD/target/tools/bin:$PWD/target/tools/conda/bin:$PATH

# Maven and the tests run too briefly for the second tier of the JIT, which would take processor time from the nodes.
test_jvm="-XX:TieredStopAtLevel=1 -XX:MetaspaceSize=256m"
if grep -qs '\[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then test_jvm+=" -XX:+UseTransparentHugePages"; fi
export MAVEN_OPTS=${MAVEN_OPTS:-$test_jvm -XX:+UseParallelGC}
MAVEN=(./mvnw -B -ntp "-DargLine=$test_jvm" "-Dprocesses.jvm-options=$test_jvm")

# With a session for each step, Linux divides the processors evenly among concurrent steps, however many threads each has.
SESSION=(setsid)
steps=()

# start NAME COMMAND...: runs a step in the background.
start() {
  (
    log=$CI_STATE/${0##*/}-$1.log
    started=$SECONDS
    trap stop_steps EXIT
    "${SESSION[@]}" timeout --kill-after=30 "$STEP_SECONDS" "${@:2}" </dev/null >"$log" 2>&1 &
    if wait $!; then
      echo "$1: passed in $((SECONDS - started)) s"
    else
      code=$?
      tail -n 150 "$log" | cut -c 1-600
      echo "$1: FAILED with exit code $code after $((SECONDS - started)) s; see ${log#"$PWD"/}"
      exit 1
    fi
  ) &
  steps+=($!)
}

# Waits for all started steps, and ends the stage if one has failed.
await_steps() {
  local pid code=0
  for pid in "${steps[@]}"; do wait "$pid" || code=1; done
  steps=()
  [ "$code" -eq 0 ] || exit 1
}

stop_steps() {
  local pid
  for pid in $(jobs -pr); do kill "$pid" 2>/dev/null || true; done
}

skip() { # what, why
  echo "SKIPPED $1: $2" >>"$CI_STATE/skipped"
}

# Makes the tests that need this fail without it, instead of being skipped.
require() { # name
  echo "-Dholdfast.$1=required" >>"$CI_STATE/required"
}

is_required() { # name
  grep -qs "holdfast.$1=" "$CI_STATE/required"
}

# start_maven NAME ARGUMENT...
start_maven() {
  local required=()
  if [ -e "$CI_STATE/required" ]; then mapfile -t required <"$CI_STATE/required"; fi
  start "$1" "${MAVEN[@]}" "${required[@]}" "${@:2}"
}

# start_clients NAME ARGUMENT...: without this option, each build of the clients would compile them again.
start_clients() {
  start_maven "$1" -f clients/java -Dmaven.compiler.useIncrementalCompilation=false "${@:2}"
}

# start_lane LANE [ARGUMENT...]: runs the process tests of a lane in sequence; see io.holdfast.fixture.Lane.
start_lane() {
  local tags=$1
  if [ "$1" = untagged ]; then tags='!(sources | smoke | conformance | faults | interfaces | storage | loaded | delivery | demo | kubernetes)'; fi
  start_maven "$1" -Pprocesses "-Dgroups=$tags" -DexcludedGroups=speed "-Dprocesses.summary=$1-summary" "-DtempDir=failsafe-$1" \
    "-Dholdfast.ports=$((10000 + 2500 * ${#steps[@]}))" "${@:2}" failsafe:integration-test@processes failsafe:verify@processes
}

mark_provided() { # input
  touch "$CI_STATE/$1.provided"
}

# Waits for the inputs of a stage.
need() {
  start inputs .ci/provide "$@"
  await_steps
}

trap stop_steps EXIT
