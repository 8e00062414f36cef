#!/bin/sh
# The Holdfast command line: this script, followed by its jar. It needs Java 25, from JAVA_HOME or else the PATH.

java=$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java") || {
  echo "holdfast: there is no java in ${JAVA_HOME:-the PATH}: install Java 25, or set JAVA_HOME to it" >&2
  exit 1
}
options="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xms32m -Xlog:disable"
options="$options -Dpicocli.disable.closures=true -Dpicocli.converters.excludes=java.(sql|time).+"

# Java decodes its arguments by the locale, which is ASCII in cron. Programs that it starts get the caller's locale.
locale=${LC_ALL-}
export LC_ALL=C.UTF-8

# Writes an archive of the classes that commands load, which shortens each start. If that fails, the archive stays empty,
# so that the JVM ignores it and the attempt is not repeated. Resolved constants would exclude the classes of picocli.
# shellcheck disable=SC2086 # several options
train() {
  "$java" $options "-XX:DumpLoadedClassList=$archive.loaded" -cp "$0" io.holdfast.cli.Training &&
    grep -v '^@cp' "$archive.loaded" >"$archive.classes" &&
    "$java" $options -Xshare:dump "-XX:SharedClassListFile=$archive.classes" "-XX:SharedArchiveFile=$archive.new" -cp "$0" &&
    mv -f "$archive.new" "$archive"
  rm -f "$archive".*
  find "${archive%/*}" -name 'cli-*-*.jsa' -mtime +7 -exec rm -f {} +
}

# An archive fits only one JDK and one build, so its name has their times.
archive=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/holdfast/cli-$(date -r "$java" +%s)-$(date -r "$0" +%s).jsa
archive=${HOLDFAST_CLI_ARCHIVE:-$archive}
if [ ! -e "$archive" ] && (mkdir -p "${archive%/*}" && set -C && : >"$archive") 2>/dev/null; then
  train </dev/null >/dev/null 2>&1
fi

terminal=
[ ! -t 0 ] || terminal=input
[ ! -t 1 ] || terminal=$terminal,output
# The launcher of a checkout sets these.
checkout=${HOLDFAST_CLI_CHECKOUT:-} program=${HOLDFAST_CLI_PROGRAM:-$0}
unset HOLDFAST_CLI_CHECKOUT HOLDFAST_CLI_PROGRAM

# shellcheck disable=SC2086
exec "$java" $options "-XX:SharedArchiveFile=$archive" "-Dholdfast.program=$program" "-Dholdfast.checkout=$checkout" \
  "-Dholdfast.terminal=$terminal" "-Dholdfast.locale=$locale" -jar "$0" "$@"
