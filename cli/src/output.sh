# Tables, sizes, times and confirmation prompts.

print_if_json() { # with -o json, prints the response and succeeds; otherwise fails
  [ "$OUTPUT" = json ] || return 1
  printf '%s' "$ANSWER"
}

print_warnings() { # of ANSWER, on standard error
  local number=0 warning
  [[ $ANSWER = *'"warnings"'* ]] || return 0
  while warning=$(member "warnings.$number") && [ -n "$warning" ]; do
    note "holdfast: warning: $warning"
    number=$((number + 1))
  done
}

# Whether to format for a person. In a pipe, commands keep the formats that scripts parse.
is_for_reading() { [ "$OUTPUT" = table ] || { [ "$OUTPUT" = text ] && [ -t 1 ]; }; }

# Matches a control character, a line or paragraph separator, or a change of text direction. Requires LC_ALL=C.
UNPRINTABLE=$'[[:cntrl:]]|\302[\200-\237]|\342\200[\250-\256]|\342\201[\246-\251]'

printable() { # text; prints it on one line, with a space for each unprintable character
  local LC_ALL=C text=$1
  while [[ $text =~ $UNPRINTABLE ]]; do text=${text//"${BASH_REMATCH[0]}"/ }; done
  say "$text"
}

# Prints a text as one word for a shell. Backslashes stay outside the quotation marks, because fish interprets them inside.
shell_word() { # text
  local LC_ALL=C text=$1 special="$UNPRINTABLE|['\\\\]" found plain
  case $text in
    '') printf "''"; return ;;
    =* | *[!A-Za-z0-9_./:=,@+-]*) ;;
    *) printf '%s' "$text"; return ;;
  esac
  while [[ $text =~ $special ]]; do
    found=${BASH_REMATCH[0]}
    plain=${text%%"$found"*} text=${text#*"$found"}
    [ -z "$plain" ] || printf "'%s'" "$plain"
    case $found in
      \' | \\) printf '\\%s' "$found" ;;
      *) printf "\$'%s'" "$(printf '%s' "$found" | od -An -to1 | sed 's/ *\([0-7]\{3\}\) */\\\1/g')" ;;
    esac
  done
  [ -z "$text" ] || printf "'%s'" "$text"
}

# Prints the $PART-separated rows from standard input as an aligned table. A very long cell shifts only its own row.
columns() { # headings, if any...
  { [ $# -eq 0 ] || (IFS=$PART; printf '%s\n' "$*"); cat; } | LC_ALL=C awk -F "$PART" '
    function width(s) { gsub(/[\200-\277]/, "", s); return length(s) } # in characters, not bytes
    {
      fields[NR] = NF
      for (i = 1; i <= NF; i++) { cell[NR, i] = $i; if (width($i) > widest[i] && width($i) <= 64) widest[i] = width($i) }
    }
    END {
      for (row = 1; row <= NR; row++) {
        line = ""
        for (i = 1; i < fields[row]; i++) {
          padding = widest[i] - width(cell[row, i])
          line = line cell[row, i] sprintf("%" (padding > 0 ? padding + 2 : 2) "s", "")
        }
        line = line cell[row, fields[row]]
        sub(/ +$/, "", line)
        print line
      }
    }'
}

# Like columns, but a heading may end in a format: AGE:time.
print_table() { # headings, separated by spaces
  local i line
  local -a headings cells
  read -r -a headings <<<"$1"
  while IFS=$PART read -r -a cells; do
    line=""
    for ((i = 0; i < ${#headings[@]}; i++)); do
      format_cell "${headings[i]}" "${cells[i]:-}"
      line=$line$CELL$PART
    done
    say "$line"
  done | columns "${headings[@]%:*}"
}

# Prints all pages of a list as a table, or nothing if a request fails.
print_list() { # headings, path with a query, list, fields...
  local lines
  if [ "$OUTPUT" = json ]; then pages "${@:2}"; return; fi
  lines=$(pages "${@:2}") || exit
  { [ -z "$lines" ] || say "$lines"; } | print_table "$1"
}

print_section() { # title, headings, list, fields...; prints a table of a list in ANSWER, unless it is empty
  local lines
  lines=$(rows "${@:3}")
  [ -n "$lines" ] || return 0
  printf '\n%s:\n' "$1"
  say "$lines" | print_table "$2"
}

fields() { # LABEL[:FORMAT]=PATH...; prints a row for each of these values in ANSWER that is not empty
  local value label
  printf '%s' "$ANSWER" | json values "${@#*=}" | while IFS= read -r value; do
    label=${1%%=*}
    shift
    format_cell "$label" "$value"
    [ -z "$CELL" ] || say "${label%:*}$PART$CELL"
  done
}

format_cell() { # heading with an optional format, value; sets CELL
  CELL=$2
  [ -n "$2" ] || return 0
  case $1 in
    *:time) format_duration "$2"; CELL=$TIME ;;
    *:limit) format_duration "$2"; if [ "$2" = 0 ]; then CELL=""; else CELL=$TIME; fi ;; # 0 means none
    *:size) format_size "$2"; CELL=$SIZE ;;
    *:flag) if [ "$2" = true ]; then CELL=yes; else CELL=no; fi ;;
    *:short) [ "${#2}" -le 48 ] || CELL=${2:0:45}... ;;
  esac
}

format_duration() { # milliseconds; sets TIME
  local seconds=$((${1:-0} / 1000))
  if [ "$seconds" -lt 120 ]; then TIME=$seconds's'
  elif [ "$seconds" -lt 7200 ]; then TIME=$((seconds / 60))m
  elif [ "$seconds" -lt 172800 ]; then TIME=$((seconds / 3600))h
  else TIME=$((seconds / 86400))d
  fi
}

format_size() { # bytes; sets SIZE
  local unit scale=1 tenths
  for unit in B KiB MiB GiB TiB; do
    tenths=$((($1 * 10 + scale / 2) / scale))
    [ "$tenths" -ge 10240 ] || break
    scale=$((scale * 1024))
  done
  SIZE=$((tenths / 10)).$((tenths % 10))
  SIZE="${SIZE%.0} $unit"
}

exact_duration() { # milliseconds; prints them in the largest unit that needs no rounding
  local unit
  if [ "$1" -eq 0 ]; then say 0s; return; fi
  for unit in d:86400000 h:3600000 m:60000 s:1000 ms:1; do
    if [ $(($1 % ${unit#*:})) -eq 0 ]; then say "$(($1 / ${unit#*:}))${unit%:*}"; return; fi
  done
}

confirm() { # what the command will do; exits unless the user agrees, or has given --yes
  local reply=""
  [ -z "$(option --yes)" ] || return 0
  [ -t 0 ] || misused "this would $1; add --yes to confirm without a terminal"
  read -r -p "This will $1. Continue? [y/N] " reply || true
  case $reply in [Yy] | [Yy][Ee][Ss]) ;; *) fail "cancelled; nothing was changed" ;; esac
}
