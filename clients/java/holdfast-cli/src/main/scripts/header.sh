#!/usr/bin/env bash
# The Holdfast command line: this script, followed by its jar. It needs Java 25, from JAVA_HOME or else the PATH.
# The commands that it runs get the caller's variables, so its own have a prefix. Other shells than bash would drop some.

hf_java=$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java") || {
  echo "holdfast: there is no java in ${JAVA_HOME:-the PATH}: install Java 25, or set JAVA_HOME to it" >&2
  exit 1
}
hf_options="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xms32m -Xmx1g -Xlog:disable"
hf_options="$hf_options -Dpicocli.disable.closures=true -Dpicocli.converters.excludes=java.(sql|time).+"

# Java decodes its arguments by the locale, which is ASCII in cron. Programs that it starts get the caller's locale.
export HOLDFAST_CALLER_LC_ALL="${LC_ALL-}"
export LC_ALL=C.UTF-8
# Likewise, options for the caller's own Java programs could conflict with those above.
export HOLDFAST_CALLER_JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS-}" HOLDFAST_CALLER_JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS-}"
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS

# Writes an archive of the classes that commands load, which shortens each start. If that fails, the archive stays empty,
# so that the JVM ignores it and the attempt is not repeated. Resolved constants would exclude the classes of picocli.
# shellcheck disable=SC2086 # several options
hf_train() {
  "$hf_java" $hf_options "-XX:DumpLoadedClassList=$hf_archive.loaded" -cp "$0" io.holdfast.cli.Training &&
    grep -v '^@cp' "$hf_archive.loaded" >"$hf_archive.classes" &&
    "$hf_java" $hf_options -Xshare:dump "-XX:SharedClassListFile=$hf_archive.classes" "-XX:SharedArchiveFile=$hf_archive.new" -cp "$0" &&
    mv -f "$hf_archive.new" "$hf_archive"
  rm -f "$hf_archive".*
  find "${hf_archive%/*}" -name 'cli-*-*.jsa' -mtime +7 -exec rm -f {} +
}

# An archive fits only one JDK and one build, so its name has their times.
hf_archive=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/holdfast/cli-$(date -r "$hf_java" +%s)-$(date -r "$0" +%s).jsa
hf_archive=${HOLDFAST_CLI_ARCHIVE:-$hf_archive}
if [ ! -e "$hf_archive" ] && (mkdir -p "${hf_archive%/*}" && set -C && : >"$hf_archive") 2>/dev/null; then
  hf_train </dev/null >/dev/null 2>&1
fi

hf_terminal=
[ ! -t 0 ] || hf_terminal=input
[ ! -t 1 ] || hf_terminal=$hf_terminal,output
# The launcher of a checkout sets these.
hf_checkout=${HOLDFAST_CLI_CHECKOUT:-} hf_program=${HOLDFAST_CLI_PROGRAM:-$0}
unset HOLDFAST_CLI_CHECKOUT HOLDFAST_CLI_PROGRAM

# shellcheck disable=SC2086
exec "$hf_java" $hf_options "-XX:SharedArchiveFile=$hf_archive" "-Dholdfast.program=$hf_program" "-Dholdfast.checkout=$hf_checkout" \
  "-Dholdfast.terminal=$hf_terminal" -jar "$0" "$@"
