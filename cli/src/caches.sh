# Caches and their entries.

cache() {
  [ "${1:-}" != purge ] || reject_short_options "cache purge" "${@:2}"
  case ${1:-} in
    create | set | keys | get | put | purge | line | stats | view | watch) dispatch_named cache "$@" ;;
    *) dispatch cache "$@" ;;
  esac
}

entry_path() { # cache, key; sets ENTRY
  require_path_safe "$2"
  ENTRY=/caches/$(encoded "$1")/entries/$(encoded "$2")
}

cache_create() { define cache "$@"; }

cache_set() { change_settings cache "$@"; }

cache_describe() { describe cache "$@"; }

cache_list() {
  local lines
  parse_prefix "cache list" "$@"
  if ! is_for_reading; then pages "/caches?limit=500&prefix=$PREFIX" caches cache; return; fi
  lines=$(rows_with_stats cache "prefix=$PREFIX" stats.entries stats.bytes maxBytes) || exit
  printf '%s' "$lines" | awk -F "$PART" -v OFS="$PART" '$5 != "" { $2 = "at least " $2 } { print }' |
    print_table "CACHE ENTRIES SIZE:size LIMIT:size"
}

cache_keys() {
  [ $# -le 2 ] || misused "cache keys: expected a cache, and at most one prefix"
  pages "/caches/$(encoded "$1")/entries?limit=500${2:+&prefix=$(encoded "$2")}" keys key
}

cache_view() {
  [ $# -le 2 ] || misused "expected a cache, and at most one prefix"
  VIEW="/caches/$(encoded "$1")/view?prefix=$(encoded "${2:-}")"
  fetch "$VIEW"
  print_view
}

print_view() { print_if_json || rows entries key version value | print_table "KEY VERSION VALUE"; }

cache_watch() {
  local state
  cache_view "$@"
  while :; do
    say
    state=$(member state)
    while
      call GET "$VIEW&after=$state&wait=10s" "" 25
      [ "$STATUS" = 000 ] || [ "$STATUS/$(member state)" = "200/$state" ]
    do
      [ "$STATUS" != 000 ] || { note "holdfast: $(reason); retrying"; sleep 1; }
    done
    [ "$STATUS" = 200 ] || fail_request
    print_view
  done
}

cache_get() {
  [ $# -eq 2 ] || misused "cache get: expected a cache and a key"
  entry_path "$@"
  make_work_dir
  : >"$WORK/body"
  exchange GET "$ENTRY" "$WORK/body" 15 -H 'Content-Type:'
  case $STATUS in
    200) cat "$WORK/answer" ;;
    404)
      case $(member code) in entry-*) exit "$NOTHING" ;; esac
      fail_request "$2 was not read"
      ;;
    *) fail_request "$2 was not read" ;;
  esac
}

cache_put() {
  if [ "${2:-}" = -- ] && [ $# -gt 2 ]; then set -- "$1" "$3" -- "${@:4}"; fi
  [ $# -ge 2 ] || misused "cache put: expected a cache and a key"
  local key=$2 type=application/octet-stream tags="" ttl=""
  local -a more
  more=()
  entry_path "$1" "$2"
  shift 2
  while [ $# -gt 0 ]; do
    case $1 in
      --ttl | --tag | --type)
        [ $# -ge 2 ] || misused "cache put: $1 needs a value"
        case $1 in
          --ttl)
            case $2 in [0-9Pp]*) ;; *) misused "cache put: --ttl must be a duration such as 500ms, 30s, 5m or 1h, not '$2'" ;; esac
            ttl="?ttl=$(encoded "$2")"
            ;;
          --tag)
            require_header_safe --tag "$2"
            [ -n "$2" ] || misused "cache put: --tag needs a value"
            case $2 in *[\ ,\"]*) tags="$tags $(quote "$2")" ;; *) tags="$tags $2" ;; esac
            ;;
          --type) require_header_safe --type "$2"; type=$2 ;;
        esac
        shift 2
        ;;
      --) shift; break ;;
      -?*) misused "cache put: unknown option '$1'; put a value that begins with a dash after --" ;;
      *) break ;;
    esac
  done
  [ $# -le 1 ] || misused "cache put: expected one value, after the options"
  make_work_dir
  if [ $# -eq 1 ]; then printf '%s' "$1" >"$WORK/body"; else cat >"$WORK/body"; fi
  [ -z "$tags" ] || more+=(-H "Cache-Tag:$tags")
  exchange PUT "$ENTRY$ttl" "$WORK/body" 15 -H "Content-Type: $type" ${more[@]+"${more[@]}"}
  case $STATUS in
    2??) ;;
    *) fail_request "$key was not written" ;;
  esac
}

delete_prefix() { # arguments of cache delete
  local deleted=0
  parse_arguments "cache delete" cache "$@"
  confirm "delete the entries of $NAME whose keys begin with '$(option --prefix)'"
  while :; do
    call DELETE "/caches/$(encoded "$NAME")/entries?prefix=$(encoded "$(option --prefix)")" "" 30
    [ "$STATUS" = 200 ] || fail_request "stopped after $deleted key(s)"
    deleted=$((deleted + $(member deleted)))
    print_if_json || true
    [ "$(member more)" = true ] || break
  done
  [ "$OUTPUT" = json ] || say "Deleted $deleted key(s) of $NAME."
}

cache_delete() {
  split_arguments "cache delete" "$@"
  if [ -n "$(option --prefix)" ]; then delete_prefix "$@"; return; fi
  reject_short_options "cache delete" "$@"
  if [ $# -gt 2 ] && [[ $1 = -- || ($2 = -- && $1 != --yes) ]]; then
    operands "$@"
    set -- "${REST[@]}"
  elif [ $# -lt 2 ] || [[ $1 = -- || $1 = --yes || $2 = --yes ]]; then
    delete_definition cache "$@"
    return
  fi
  if [ $# -ne 2 ] || [ -z "$1" ] || [ -z "$2" ]; then misused "cache delete: expected a cache, and either a key or --yes"; fi
  require_path_safe "$1"
  entry_path "$@"
  call DELETE "$ENTRY" "" 15
  [ "$STATUS" = 204 ] || fail_request "$2 was not deleted"
}

cache_purge() {
  local name=$1 tag tags=""
  shift
  if [ $# -eq 0 ]; then
    call POST "/caches/$(encoded "$name")/clear" "" 30
  else
    for tag in "$@"; do tags="$tags,$(quote "$tag")"; done
    call POST "/caches/$(encoded "$name")/purge" "{\"tags\":[${tags#,}]}" 30
  fi
  [ "$STATUS" = 200 ] || fail_request "$name was not purged"
  print_if_json || true
}

cache_line() {
  [ $# -eq 2 ] || misused "cache line: expected a cache and a key"
  entry_path "$@"
  fetch "$ENTRY/line"
  if print_if_json; then return; fi
  if ! is_for_reading; then say "$ANSWER"; return; fi
  fields Key=key State=state Version=version Group=group Home=home Age:time=ageMillis "Fresh for:time=freshMillis" \
    Dirty:flag=dirty "Tags=tags.*" | columns
  print_section Copies "NODE STATE VERSION READABLE:flag CLIENTS" nodes node state version readable 'clients.*'
}

cache_stats() {
  [ $# -eq 1 ] || misused "cache stats: expected one cache"
  fetch "/caches/$(encoded "$1")/stats"
  if print_if_json; then return; fi
  SIZE=$(member bytes)
  if is_for_reading; then format_size "$SIZE"; fi
  printf '%-10s %s\n' entries "$(member entries)" absent "$(member absent)" bytes "$SIZE"
  printf '%-10s %s\n' written "$(member counts.written)" deleted "$(member counts.deleted)" evicted "$(member counts.evicted)"
  printf '%-10s %s\n' dirty "$(member dirty)" reloaded "$(member counts.reloaded)"
  printf '%-10s %s\n' hits "$(($(member gets.hit_local) + $(member gets.hit_leader) + $(member gets.negative) + $(member gets.stale)))"
  printf '%-10s %s\n' misses "$(($(member gets.miss) + $(member gets.fill_wait)))"
}
