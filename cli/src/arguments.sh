# Parsing and validation of options and arguments.

# Parses the options before the command; sets REST to the remaining arguments, and GIVEN to the last option, if any.
options() {
  local url="" key="" ca="" context=""
  # Read by the launcher.
  # shellcheck disable=SC2034
  GIVEN=""
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help | --version) break ;;
      -o | --output | --context | --url | --key-file | --ca)
        [ -n "${2:-}" ] || misused "$1 needs a value"
        # shellcheck disable=SC2034
        GIVEN=$1
        case $1 in
          --context) context=$2 ;;
          --url) url=$2 ;;
          --key-file) read_key "$2"; key=$KEY ;;
          --ca) require_readable "$2"; ca=$2 ;;
          *) [ "$2" = json ] || misused "the output format must be json, not '$2'"; OUTPUT=json ;;
        esac
        shift 2
        ;;
      -*) misused "unknown option '$1'" ;;
      *) break ;;
    esac
  done
  REST=("$@")
  if [ -n "$context" ]; then
    [ -z "$url" ] || misused "use either --context or --url, not both"
    HOLDFAST_KEY="" HOLDFAST_CA=""
    read_context "$context"
  fi
  if [ -n "$url" ]; then HOLDFAST_URL=$url; fi
  if [ -n "$key" ]; then HOLDFAST_KEY=$key; fi
  if [ -n "$ca" ]; then HOLDFAST_CA=$ca; fi
}

# Validates a command's options against its help text, so that an unknown option is never mistaken for a name.
check_options() { # command and its arguments
  local text word name=$1 is_value=""
  text=$(client_help | help_entries "$1" "${2:-}")
  [ -n "$text" ] || return 0
  shift
  for word in "$@"; do
    case $is_value$word in
      --) return 0 ;;
      --[A-Za-z]*)
        case ${text//[][|]/ } in
          *" $word "[A-Z0-9]*) is_value='=' ;;
          *" $word "* | *" $word") ;;
          *) note "holdfast: $name: unknown option '$word'; put a name that begins with a dash after --"; note "$text"; exit 2 ;;
        esac
        ;;
      *) is_value="" ;;
    esac
  done
}

# Strips a trailing "-o json" from commands that display data. In other commands, these words could be names.
parse_output_option() { # command and its arguments; sets REST, and OUTPUT
  REST=("$@")
  case "$1 ${2:-}" in
    status\ * | locks\ * | who\ * | why\ * | unlock\ * | semaphores\ * | elections\ *) ;;
    'queue list' | 'queue stats' | 'cache stats' | 'keys list') ;;
    *) return 0 ;;
  esac
  [ $# -gt 2 ] || return 0
  case "${*:$#-1:1}" in -o | --output) ;; *) return 0 ;; esac
  [ "${!#}" = json ] || misused "the output format must be json, not '${!#}'"
  OUTPUT=json
  REST=("${@:1:$#-2}")
}

parse_prefix() { # command, its arguments; sets PREFIX, and ASKED
  local command=$1
  shift
  [ "${1:-}" != -- ] || shift
  [ $# -le 1 ] || misused "$command: expected at most one prefix"
  PREFIX=$(encoded "${1:-}")
  ASKED=$(nodes_to_ask)
}

require_readable() { if [ ! -r "$1" ] || [ -d "$1" ]; then fail "cannot read the file $1"; fi; }

seconds_of() { # duration such as 30s; prints whole seconds, or fails if it is not valid
  local count=${1%[smhd]} each
  case $1 in
    *ms) is_number "${1%ms}" && say $((10#${1%ms} / 1000)); return ;;
    *s) each=1 ;;
    *m) each=60 ;;
    *h) each=3600 ;;
    *d) each=86400 ;;
    *) return 1 ;;
  esac
  is_number "$count" && say $((10#$count * each))
}

is_number() { case $1 in '' | *[!0-9]*) return 1 ;; esac; }

require_path_safe() { # name or key; rejects the two that a server resolves as relative path segments
  case $1 in . | ..) misused "'$1' cannot be a name or a key in a request" ;; esac
}

require_header_safe() { # option, value; rejects values that cannot be sent in a header
  case $2 in *[[:cntrl:]]*) misused "$1 must be one line without control characters" ;; esac
}
