# shellcheck shell=bash
# The environment of the jobs. Sourced from the top of the checkout.

CI_STATE=$PWD/target/ci

# A program that starts a container engine with the base images. It is optional: a running engine pulls its images.
: "${CI_BASE_IMAGES:=../shared/tools/base-images}"

if [ -z "${JAVA_HOME:-}" ]; then
  JAVA_HOME=$(command -v javac) || { echo "no JDK found; install JDK 25, or set JAVA_HOME to it" >&2; exit 2; }
  JAVA_HOME=$(readlink -f "$JAVA_HOME")
  export JAVA_HOME=${JAVA_HOME%/bin/javac}
fi
export PATH=$PWD/target/tools/bin:$PWD/target/tools/conda/bin:$PATH
export HOLDFAST_DISPOSABLE_CACHE=$PWD/target/disposable-cache

# Maven and the tests run too briefly for the second tier of the JIT, which would take processor time from the nodes.
TEST_JVM="-XX:TieredStopAtLevel=1 -XX:MetaspaceSize=256m"
# Otherwise the growth of the code cache triggers full collections, which pause embedded nodes.
TEST_JVM+=" -XX:ReservedCodeCacheSize=240m -XX:SweeperThreshold=50"
# These JVMs load thousands of classes each. The processes of nodes still verify their bytecode.
TEST_JVM+=" -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
if grep -qs '\[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then TEST_JVM+=" -XX:+UseTransparentHugePages"; fi
export MAVEN_OPTS=${MAVEN_OPTS:-$TEST_JVM -XX:+UseParallelGC}

# Reports a missing prerequisite. If stages or jobs were requested by name, those that need it fail.
skip() { # name, what, why
  if [ -n "$CI_REQUESTED" ]; then
    require "$1"
    echo "UNAVAILABLE $2: $3"
  else
    echo "SKIPPED $2: $3"
  fi >>"$CI_STATE/skipped"
}

# Makes the tests that need this fail without it, instead of being skipped.
require() { # name
  echo "-Dholdfast.$1=required" >>"$CI_STATE/required"
}

is_required() { # name
  grep -qs "holdfast.$1=" "$CI_STATE/required"
}
