# The queue mirror in Redis.

mirror() {
  ASKED=$(nodes_to_ask)
  case ${1:-status} in
    status) [ $# -le 1 ] || misused "mirror status takes no arguments" ;;
    restore) restore "${@:2}"; return ;;
    discard)
      [ $# -eq 1 ] || misused "mirror discard takes no arguments"
      call DELETE /mirror "" 30
      [ "$STATUS" = 200 ] || fail_request
      if print_if_json; then return; fi
      say "Discarded the data of the other cluster; the mirror now follows this cluster."
      return
      ;;
    *) misused "unknown command 'mirror $1'" ;;
  esac
  fetch /mirror
  if print_if_json; then return; fi
  say "$(member node) says: $(member state)"
}

# Starts a restore and reports its progress until it is complete.
restore() {
  [ $# -eq 0 ] || misused "restore takes no arguments; for a backup: backup restore FILE"
  ASKED=$(nodes_to_ask)
  call POST /mirror/restore "" 30
  [ "$STATUS" = 202 ] || fail_request
  local node leader
  leader=$(member node)
  while :; do
    for node in $(nodes_to_ask); do
      ANSWER=$(http -s -m 5 "${node%/}/api/v1/mirror") || continue
      [ "$(member node)" = "$leader" ] && break
    done
    [ -z "$(member restore.failure)" ] ||
      fail "the restore was interrupted: $(member restore.failure); run it again to continue"
    case $(member restore.done) in
      true) break ;;
      '') fail "the restore was interrupted because its node restarted; run it again to continue" ;;
    esac
    note "$(member restore.messages) messages restored so far"
    sleep 1
  done
  say "Restored $(member restore.queues) queues with $(member restore.messages) messages; refused $(member restore.refused), \
expired $(member restore.expired)."
  [ "$(member restore.refused)" = 0 ] || fail "the restore is incomplete, because messages were refused"
  local missing
  missing=$(member 'restore.missing.*')
  [ -z "$missing" ] || fail "the mirror was incomplete, and the cluster now runs without ${missing//,/, }"
}
