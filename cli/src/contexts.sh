# Connection settings, and the contexts that save them.

read_key() { # file, or - for standard input; sets KEY
  if [ "$1" != - ]; then
    require_readable "$1"
    first_line <"$1"
  else
    first_line
  fi
  case $KEY in
    $'\377\376'* | $'\376\377'*) fail "$1 is encoded in UTF-16 (the default of > in PowerShell): save it as UTF-8" ;;
    '') fail "there is no key in $1" ;;
    *[[:space:][:cntrl:]]*) fail "$1 does not contain a valid key: it has spaces or control characters" ;;
  esac
}

# Sets KEY to the first line that is not blank, trimmed. The rest of the input remains for the command.
first_line() {
  local LC_ALL=C unread=yes
  KEY=""
  while [ -z "$KEY" ] && [ -n "$unread" ]; do
    IFS= read -r KEY || unread=""
    KEY=${KEY#$'\357\273\277'}
    KEY=${KEY#"${KEY%%[![:space:]]*}"}
    KEY=${KEY%"${KEY##*[![:space:]]}"}
  done
}

# The nodes to use, separated by spaces.
nodes_to_ask() {
  if [ -n "${HOLDFAST_URL:-}" ]; then say "$HOLDFAST_URL" | tr ',' ' '; else default_nodes; fi
}

default_nodes() { say "http://127.0.0.1:8080"; }

# Holds one file per cluster, readable only by its owner because it contains the key, and the name of the current context.
CONTEXTS=${XDG_CONFIG_HOME:-${HOME:-}/.config}/holdfast
IN_USE=$CONTEXTS/in-use

context() {
  local action=${1:-}
  [ $# -eq 0 ] || shift
  case $action in
    add) context_add "$@" ;;
    use | remove)
      [ $# -eq 1 ] || misused "context $action: specify one context"
      require_context "$1"
      "context_$action" "$1"
      ;;
    list) [ $# -eq 0 ] || misused "context list takes no arguments"; context_list ;;
    *) misused "context: expected add, use, list or remove" ;;
  esac
}

context_file() { # name; prints its file
  case $1 in
    '' | [!A-Za-z0-9]* | *[!A-Za-z0-9._-]*)
      misused "a context name must begin with a letter or digit and contain only letters, digits, dots, dashes and underscores: '$1'" ;;
  esac
  say "$CONTEXTS/$1.context"
}

require_context() { # name of a context; sets FILE
  FILE=$(context_file "$1")
  [ -f "$FILE" ] || fail "there is no context '$1': see $SELF context list"
}

current_context() { # prints the name of the context in use, or nothing
  local name=""
  [ ! -r "$IN_USE" ] || read -r name <"$IN_USE" || true
  say "$name"
}

context_add() {
  local name="" url="" key="" ca="" file
  while [ $# -gt 0 ]; do
    case $1 in
      --url | --key-file | --ca)
        [ -n "${2:-}" ] || misused "context add: $1 needs a value"
        case $1 in
          --url) url=$2 ;;
          --key-file) read_key "$2"; key=$KEY ;;
          --ca) require_readable "$2"; ca=$(cd "$(dirname -- "$2")" && pwd)/$(basename -- "$2") ;;
        esac
        shift 2
        ;;
      -*) misused "context add: unknown option '$1'" ;;
      *) [ -z "$name" ] || misused "context add: specify only one name"; name=$1; shift ;;
    esac
  done
  [ -n "$name" ] || misused "context add: specify a name"
  case $url in
    http://* | https://*) ;;
    *) misused "context add: --url must list the nodes, such as https://n1.example.org:8080,https://n2.example.org:8080" ;;
  esac
  case $url$ca in *[[:cntrl:]]*) misused "context add: URLs and paths must not contain control characters" ;; esac
  file=$(context_file "$name")
  (
    umask 077
    mkdir -p "$CONTEXTS"
    printf 'url=%s\nkey=%s\nca=%s\n' "$url" "$key" "$ca" >"$file.new"
    mv -f "$file.new" "$file"
  ) || fail "cannot write $file"
  if [ -n "$(current_context)" ]; then say "Added $name. Use it: $SELF context use $name"; else context_use "$name"; fi
}

context_use() {
  say "$1" >"$IN_USE"
  say "Commands now go to $1."
}

context_remove() {
  rm -f "$FILE"
  [ "$(current_context)" != "$1" ] || rm -f "$IN_USE"
  say "Removed $1."
}

context_list() {
  local file name used mark line
  used=$(current_context)
  for file in "$CONTEXTS"/*.context; do
    [ -f "$file" ] || continue
    name=${file##*/} name=${name%.context} mark=" "
    [ "$name" != "$used" ] || mark="*"
    IFS= read -r line <"$file"
    say "$mark $name  ${line#url=}"
  done
}

read_context() { # name; sets HOLDFAST_URL, and the key and the CA unless they are already set
  local line
  require_context "$1"
  [ -z "$(find "$FILE" \( -perm -040 -o -perm -004 \) 2>/dev/null)" ] ||
    fail "$FILE may contain a key but is readable by other users: run chmod 600 '$FILE'"
  while IFS= read -r line; do
    case $line in
      url=*) HOLDFAST_URL=${line#*=} ;;
      key=*) [ -n "${HOLDFAST_KEY:-}" ] || HOLDFAST_KEY=${line#*=} ;;
      ca=*) [ -n "${HOLDFAST_CA:-}" ] || HOLDFAST_CA=${line#*=} ;;
    esac
  done <"$FILE"
}
