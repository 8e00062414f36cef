# Backups.

backup() {
  local word
  case "$#/${1:-}" in
    */restore) parse_arguments "backup restore" file "${@:2}"; backup_restore "$NAME" "$(option --nodes)" ;;
    2/save | 2/verify | 2/inspect)
      case $2 in --from-disk | --drop-from) misused "backup save --from-disk needs a data directory and a file" ;; esac
      "backup_$1" "$2"
      ;;
    */save)
      if [ $# -lt 4 ] || [ "$2" != --from-disk ]; then misused "usage: backup save FILE, or backup save --from-disk DIR... FILE"; fi
      for word in "$@"; do
        [ "$word" != - ] || misused "backup save --from-disk cannot write to standard output: specify a file"
      done
      run_server backup "$@"
      ;;
    *) misused "usage: backup save|verify|inspect|restore FILE, or backup save --from-disk DIR... FILE" ;;
  esac
}

run_server() { # arguments for the server's jar; the launcher overrides this function
  local home java=${JAVA_HOME:+$JAVA_HOME/bin/}java jar=${HOLDFAST_JAR:-}
  if [ -z "$jar" ]; then
    # In a package this file is in bin/, beside the jar and its runtime.
    home=$(dirname "$(readlink -f "${BASH_SOURCE[0]}" 2>/dev/null || say "${BASH_SOURCE[0]}")")/..
    jar=$home/holdfast.jar
    [ -f "$jar" ] || fail "this command needs the server's jar: set HOLDFAST_JAR to its path"
    [ ! -x "$home/runtime/bin/java" ] || java=$home/runtime/bin/java
  fi
  command -v "$java" >/dev/null || fail "this command needs Java 25: set JAVA_HOME to it"
  run_jar "$java" "$jar" "$@"
}

run_jar() { # java, jar, arguments
  [ -f "$2" ] || fail "$2 does not exist: set HOLDFAST_JAR to the server's jar"
  "$1" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -jar "${@:2}"
}

format_backup_size() { # kibibytes; sets SIZE
  if is_for_reading; then format_size "$(($1 * 1024))"; else SIZE="$1 KB"; fi
}

# Has no overall timeout, because the duration depends on the amount of data; aborts after five minutes without progress.
download_backup() { # node, curl options...
  http -sL --location-trusted --connect-timeout 2 --speed-limit 1 --speed-time 300 "${@:2}" "${1%/}/api/v1/backup"
}

# Copies an archive to standard output, and any other response to $WORK/answer.
pass_archive() {
  local start=""
  IFS= read -r -n 11 start || true
  if [ "$start" = backup.json ]; then printf '%s' "$start" && cat; else { printf '%s' "$start"; cat; } >"$WORK/answer"; fi
}

# Tries another node only while nothing has been written.
stream_backup() {
  local node code
  [ ! -t 1 ] || misused "backup save - writes an archive to standard output: redirect it, or pipe it to a program"
  [ "$OUTPUT" != json ] || misused "backup save - writes an archive, not JSON: omit -o json"
  ASKED=$(nodes_to_ask)
  make_work_dir
  for node in $ASKED; do
    code=0
    rm -f "$WORK/answer"
    : >"$WORK/headers"
    download_backup "$node" -D "$WORK/headers" | pass_archive || code=$?
    if [ ! -e "$WORK/answer" ]; then
      [ "$code" -eq 0 ] || fail "the backup was interrupted: discard the output, which is incomplete"
      return
    fi
    STATUS=$(awk '/^HTTP\// { status = $2 } END { printf "%03d", status }' "$WORK/headers")
    ANSWER=$(head -c 4096 "$WORK/answer" | tr -d '\000')
    is_tls_failure "$node" "$code" || is_ambiguous || break
  done
  fail_request "nothing was saved"
}

# Downloads to a temporary file, and renames it when it is complete.
backup_save() { # file
  local node
  if [ "$1" = - ]; then stream_backup; return; fi
  [ ! -e "$1" ] || fail "$1 already exists: choose another file name"
  ASKED=$(nodes_to_ask)
  PARTIAL=$(mktemp -- "$1.part.XXXXXX" 2>/dev/null) || fail "cannot write $1"
  trap 'rm -f -- "$PARTIAL"' EXIT
  for node in $ASKED; do
    STATUS=$(download_backup "$node" -o "$PARTIAL" -w '%{http_code}') || STATUS=000
    if [ "$STATUS" = 200 ]; then
      mv -- "$PARTIAL" "$1"
      format_backup_size "$(($(wc -c <"$1") / 1024))"
      say "Saved the cluster in $1, $SIZE."
      return
    fi
    # Do not mistake a partial download for an error response.
    ANSWER=$(head -c 4096 -- "$PARTIAL" | tr -d '\000')
    case $ANSWER in '{'*) ;; *) ANSWER="" ;; esac
    is_ambiguous || break
  done
  fail_request "nothing was saved"
}

backup_verify() { # file; temporarily needs as much disk space as the file
  local file sums="shasum -a 256" wrong
  make_work_dir
  if [ "$1" = - ]; then
    cat >"$WORK/input"
    file=input
    set -- "standard input"
  else
    require_readable "$1"
    file=$(cd "$(dirname -- "$1")" && pwd)/$(basename -- "$1")
  fi
  ! command -v sha256sum >/dev/null || sums=sha256sum
  cd "$WORK"
  # tar would accept a compressed archive, but a node does not.
  [ "$(head -c 11 "$file" | tr -d '\000')" = backup.json ] ||
    fail "$1 is not a backup: use another file, or decompress it first if it is compressed"
  if ! wrong=$(LC_ALL=C tar -xf "$file" 2>&1); then
    case $wrong in
      *"No space"*) fail "not enough space in ${TMPDIR:-/tmp} to extract $1: set TMPDIR to a directory with more space" ;;
    esac
    fail "$1 is truncated: use another backup"
  fi
  [ -r SHA256SUMS ] || fail "$1 is truncated (its checksums are missing): use another backup"
  if ! LC_ALL=C $sums -c SHA256SUMS >checked 2>/dev/null; then
    wrong=$(sed -n 's/: FAILED.*//p' checked | sed 1q)
    fail "$1 is damaged: ${wrong:-its list of checksums} failed verification; use another backup"
  fi
  ANSWER=$(cat backup.json)
  say "$1 is whole: $(member cluster), saved at $(member taken), with holdfast.data-groups=$(member dataGroups)."
}

backup_inspect() { # file
  backup_verify "$1"
  local group size lines=""
  for group in coordination data-*; do
    [ -d "$group" ] || continue
    read -r size _ < <(du -sk "$group")
    format_backup_size "$size"
    lines="$lines$group$PART$SIZE"$'\n'
  done
  printf '%s' "$lines" | columns GROUP SIZE
  if is_for_reading; then
    print_inventory queues messages "QUEUE MESSAGES"
    print_inventory caches entries "CACHE ENTRIES"
  fi
}

print_inventory() { # section of the description in ANSWER, what it counts, headings
  local count qualifier=about
  count=$(member "inventory.$1.count")
  if [ -z "$count" ]; then say "This backup has no summary of its $1."; return; fi
  if [ "$count" = 0 ]; then printf '\nNo %s.\n' "$1"; return; fi
  [ "$(member "inventory.$1.complete")" = true ] || qualifier="at least"
  format_size "$(member "inventory.$1.bytes")"
  print_section "$count ${1%s}(s) with $qualifier $(member "inventory.$1.items") $2, $SIZE; the largest" "$3 SIZE:size FULLY-COUNTED:flag" \
    "inventory.$1.largest" name items bytes complete
}

# Only the launcher defines "up" and can start a local cluster; otherwise this prints instructions.
backup_restore() { # file, number of nodes or nothing
  local file start=up
  [ -z "$2" ] || declare -F "$start" >/dev/null || misused "backup restore: --nodes needs ./holdfast of a checkout, which starts local nodes"
  require_readable "$1"
  file=$(cd "$(dirname -- "$1")" && pwd)/$(basename -- "$1")
  (backup_verify "$1") || exit
  if ! declare -F "$start" >/dev/null; then
    say "To begin a new cluster with it, copy it to each node that forms the cluster, and start them with empty data directories and"
    say "  holdfast.restore=/path/to/$(basename -- "$1")"
    return
  fi
  [ "${FOUNDERS:-0}" -eq 0 ] || fail "a local cluster exists, but a restore creates a new one: '$SELF down' and '$SELF clean' \
delete the old one with its data"
  ANSWER=$(tar -xOf "$file" backup.json)
  HOLDFAST_DATA_GROUPS=${HOLDFAST_DATA_GROUPS:-$(member dataGroups)}
  export HOLDFAST_RESTORE=$file HOLDFAST_DATA_GROUPS
  "$start" ${2:+--nodes "$2"}
}
