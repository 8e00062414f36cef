#!/bin/sh
# The Holdfast command line: this script, followed by its jar. It needs Java 25, from JAVA_HOME or else the PATH.

java=$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java") || {
  echo "holdfast: there is no java in ${JAVA_HOME:-the PATH}: install Java 25, or set JAVA_HOME to it" >&2
  exit 1
}
options="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xms32m -Xlog:disable"

# Java decodes its arguments by the locale, which is ASCII in cron. Programs that it starts get the caller's locale.
locale=${LC_ALL-}
export LC_ALL=C.UTF-8

# An archive of loaded classes shortens each start. It fits only one JDK and one build, so its name has their times.
archive=${HOLDFAST_CLI_ARCHIVE:-}
if [ -z "$archive" ]; then
  cache=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/holdfast
  archive=$cache/cli-$(date -r "$java" +%s)-$(date -r "$0" +%s).aot
  # A failed training leaves an empty archive, which the JVM ignores, so that it is not repeated.
  if [ ! -e "$archive" ] && mkdir -p "$cache" 2>/dev/null && true 2>/dev/null >"$archive"; then
    # shellcheck disable=SC2086 # several options
    "$java" $options "-XX:AOTCacheOutput=$archive.$$" -cp "$0" io.holdfast.cli.Training </dev/null >/dev/null 2>&1 &&
      mv -f "$archive.$$" "$archive"
    find "$cache" -name 'cli-*.aot*' -mtime +7 -exec rm -f {} +
  fi
fi

terminal=
[ ! -t 0 ] || terminal=input
[ ! -t 1 ] || terminal=$terminal,output
checkout=${HOLDFAST_CLI_CHECKOUT:-}
unset HOLDFAST_CLI_CHECKOUT

# shellcheck disable=SC2086
exec "$java" $options "-XX:AOTCache=$archive" "-Dholdfast.program=$0" "-Dholdfast.checkout=$checkout" \
  "-Dholdfast.terminal=$terminal" "-Dholdfast.locale=$locale" -jar "$0" "$@"
