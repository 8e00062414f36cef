# Parsing and validation of options and arguments.

# Parses the options that all commands share. Sets REST to the remaining arguments, GIVEN to the last option, if any, and
# CONNECTION to the options with which another command reaches the same cluster.
options() {
  local url="" key="" ca="" context="" reordered=""
  # Read by the launcher.
  # shellcheck disable=SC2034
  GIVEN=""
  CONNECTION=()
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help | --version) break ;;
      --output=* | --context=* | --url=* | --key-file=* | --ca=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
      -o | --output | --context | --url | --key-file | --ca)
        [ -n "${2:-}" ] || misused "$1 needs a value"
        # shellcheck disable=SC2034
        GIVEN=$1
        case $1 in -o | --output) ;; *) CONNECTION+=("$1" "$2") ;; esac
        case $1 in
          --context) context=$2 ;;
          --url) url=$2 ;;
          --key-file) read_key "$2"; key=$KEY ;;
          --ca) require_readable "$2"; ca=$2 ;;
          *) set_output "$2" ;;
        esac
        shift 2
        ;;
      -*) misused "unknown option '$1'" ;;
      *)
        [ -z "$reordered" ] || break
        reorder_options "$@"
        set -- "${REST[@]}"
        reordered=yes
        ;;
    esac
  done
  REST=("$@")
  # The variable may have been set for this command only.
  if [ -z "$url$context" ] && [ -n "${HOLDFAST_URL:-}" ]; then CONNECTION+=(--url "$HOLDFAST_URL"); fi
  if [ -n "$context" ]; then
    [ -z "$url" ] || misused "use either --context or --url, not both"
    HOLDFAST_KEY="" HOLDFAST_CA=""
    read_context "$context"
  fi
  if [ -n "$url" ]; then HOLDFAST_URL=$url; fi
  if [ -n "$key" ]; then HOLDFAST_KEY=$key; fi
  if [ -n "$ca" ]; then HOLDFAST_CA=$ca; fi
}

set_output() {
  case $1 in
    json | table) OUTPUT=$1 ;;
    *) misused "the output format must be json or table, not '$1'" ;;
  esac
}

read_synopsis() { SYNOPSIS=$(client_help | help_entries "$1" "${2:-}"); }

takes_value() { # option; whether SYNOPSIS shows it with a value
  case $SYNOPSIS in *"[$1 "[!\|]* | *" $1 "[[:upper:]]*) ;; *) return 1 ;; esac
}

# Moves the shared options in front of the command. Sets REST.
reorder_options() { # command and its arguments
  local name
  local -a shared=() own=("$1")
  REST=("$@")
  case " $*" in *' --'[a-z]*) ;; *) return 0 ;; esac
  read_synopsis "$@"
  [ -n "$SYNOPSIS" ] || return 0
  shift
  while [ $# -gt 0 ] && [ "$1" != -- ]; do
    name=${1%%=*}
    if [[ $name = --[a-z]* ]] && takes_value "$name"; then
      if [ "$name" = "$1" ] && [ $# -gt 1 ]; then own+=("$1" "$2"); shift; else own+=("$1"); fi
    else
      case $name in
        --output | --context | --url | --key-file | --ca)
          if [ "$name" != "$1" ]; then shared+=("$1"); elif [ $# -gt 1 ]; then shared+=("$1" "$2"); shift; else misused "$1 needs a value"; fi
          ;;
        *) own+=("$1") ;;
      esac
    fi
    shift
  done
  REST=(${shared[@]+"${shared[@]}"} "${own[@]}" "$@")
}

# Splits --name=value into two words, and sets REST. Done earlier, this would turn a value such as --help or -o into an option.
split_option_values() { # command and its arguments
  read_synopsis "$@"
  REST=()
  while [ $# -gt 0 ] && [ "$1" != -- ]; do
    if [[ $1 != --[a-z]* ]] || ! takes_value "${1%%=*}"; then REST+=("$1")
    elif [[ $1 = *=* ]]; then REST+=("${1%%=*}" "${1#*=}")
    elif [ $# -gt 1 ]; then REST+=("$1" "$2"); shift
    else REST+=("$1")
    fi
    shift
  done
  REST+=("$@")
}

# Validates a command's options against its help text in SYNOPSIS, so that an unknown option is never mistaken for a name.
check_options() { # command and its arguments
  local word name=$1 is_value=""
  [ -n "$SYNOPSIS" ] || return 0
  shift
  for word in "$@"; do
    case $is_value$word in
      --) return 0 ;;
      --[A-Za-z]*)
        case $SYNOPSIS in
          *[\ \[]"$word"[\]\ ]*) if takes_value "$word"; then is_value='='; fi ;;
          *) note "holdfast: $name: unknown option '$word'; put a name that begins with a dash after --"; note "$SYNOPSIS"; exit 2 ;;
        esac
        ;;
      *) is_value="" ;;
    esac
  done
}

# Separates the options that check_options has accepted from the operands. Sets OPTIONS and OPERANDS.
split_arguments() { # command, arguments...
  local command=$1 ended=""
  OPTIONS=() OPERANDS=()
  shift
  while [ $# -gt 0 ]; do
    case $ended$1 in
      --) ended='=' ;;
      --[A-Za-z]*)
        [ -z "$(option "$1")" ] || misused "$command: $1 can be given only once"
        if takes_value "$1"; then
          # Command substitution strips line breaks. A filter of nothing else would vanish, and widen a purge.
          [[ ${2:-} = *[!$'\n']* ]] || misused "$command: $1 needs a value"
          OPTIONS+=("$1=$2")
          shift
        else
          OPTIONS+=("$1=yes")
        fi
        ;;
      *) OPERANDS+=("$1") ;;
    esac
    shift
  done
}

# Like split_arguments, for a command with one operand or none. Also sets NAME.
parse_arguments() { # command, description of the operand or nothing, arguments...
  local command=$1 operand=$2 count
  split_arguments "$1" "${@:3}"
  NAME=${OPERANDS[0]:-} count=${#OPERANDS[@]}
  if [ -z "$operand" ]; then
    [ "$count" -eq 0 ] || misused "$command: unexpected argument '$NAME'"
  elif [ "$count" -ne 1 ] || [ -z "$NAME" ]; then
    misused "$command: specify one $operand"
  fi
  require_path_safe "$NAME"
}

# Sets REST to the arguments without the first --. In the last position it separates nothing, and is an operand.
operands() {
  REST=()
  while [ $# -gt 1 ] && [ "$1" != -- ]; do REST+=("$1"); shift; done
  [ $# -le 1 ] || shift
  REST+=("$@")
}

# For commands that would report success after taking -y for a name.
reject_short_options() { # command, arguments...
  local word
  for word in "${@:2}"; do
    case $word in
      --) return 0 ;;
      -[A-Za-z]*) misused "$1: unknown option '$word'; put a name that begins with a dash after --" ;;
    esac
  done
}

option() { # name; prints its value in OPTIONS, "yes" if it takes none, or nothing
  local given
  for given in ${OPTIONS[@]+"${OPTIONS[@]}"}; do
    case $given in "$1="*) say "${given#*=}" ;; esac
  done
}

option_members() { # OPTION[=FIELD]..., without dashes; prints ,"field":"value" for each that is in OPTIONS
  local name value
  for name in "$@"; do
    value=$(option "--${name%=*}")
    [ -z "$value" ] || printf ',"%s":%s' "${name#*=}" "$(quote "$value")"
  done
}

option_query() { # options without dashes; prints &name=value for each that is in OPTIONS
  local name value
  for name in "$@"; do
    value=$(option "--$name")
    [ -z "$value" ] || printf '&%s=%s' "$name" "$(encoded "$value")"
  done
}

# Runs the function COMMAND_ACTION, if the help lists that action.
dispatch() { # command, action, arguments...
  local action actions=""
  for action in $(actions_of "$1"); do
    if [ "$action" = "${2:-}" ]; then
      ASKED=$(nodes_to_ask)
      "$1_$2" "${@:3}"
      return
    fi
    actions="$actions, $action"
  done
  misused "$1: ${2:+unknown action $2; }specify an action:${actions#,}"
}

# Like dispatch, for an action whose first argument is the name of a resource.
dispatch_named() { # queue, topic or cache, action, arguments...
  local kind=$1 action=$2
  shift 2
  case $SYNOPSIS in
    *'[--'*) [ "${1:-}" != -- ] || shift ;; # the action parses its own options
    *) operands "$@"; set -- ${REST[@]+"${REST[@]}"} ;;
  esac
  [ -n "${1:-}" ] || misused "$kind $action: specify a $kind"
  require_path_safe "$1"
  ASKED=$(nodes_to_ask)
  "${kind}_$action" "$@"
}

# Strips a trailing "-o json" from commands that display data. In other commands, these words could be names.
parse_output_option() { # command and its arguments; sets REST, and OUTPUT
  REST=("$@")
  case "$1 ${2:-}" in
    status\ * | locks\ * | who\ * | why\ * | unlock\ * | semaphores\ * | elections\ *) ;;
    deadlocks\ * | session\ * | group\ * | definitions\ * | load\ * | regions\ * | node\ * | version\ *) ;;
    'queue list' | 'queue stats' | 'queue describe' | 'cache list' | 'cache stats' | 'cache describe' | 'keys list') ;;
    'queue peek' | 'queue message' | 'queue groups' | 'queue pause' | 'queue resume' | 'topic describe') ;;
    'queue consumers' | 'queue retry' | 'queue deliver' | 'topic list' | 'schedule list') ;;
    schedule\ * | 'topic listen' | 'backup inspect' | 'cache view' | 'cache watch') [ $# -gt 4 ] || return 0 ;;
    'cache line') [ $# -gt 5 ] || return 0 ;;
    *) return 0 ;;
  esac
  [ $# -gt 2 ] || return 0
  case "${*:$#-1:1}" in -o | --output) ;; *) return 0 ;; esac
  set_output "${!#}"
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
