# The findings of the server's diagnosis, for doctor and status.

read_diagnosis() { # sets ANSWER; fails unless it is a diagnosis
  call GET /cluster/diagnosis "" 5
  [ "$STATUS" = 200 ] && [ -n "$(member status)" ]
}

print_diagnosis() { # in ANSWER; sets WRONG
  local code severity fails summary remedy arguments count missing
  [ "$(member status)" != ok ] || check_ok "the diagnosis of $(member node) finds no problem in the cluster"
  while IFS=$PART read -r code severity fails summary remedy arguments; do
    # In a pipe, a script that selects lines by their prefix also gets the remedy.
    is_for_reading || summary="$summary $remedy"
    summary=$(printable "$summary [$code]")
    case $fails/$severity in
      true/*) check_failed "$summary" ;;
      */note) say "note  $summary" ;;
      *) check_warning "$summary" ;;
    esac
    ! is_for_reading || printable "      $remedy"
    [ -z "$arguments" ] || print_remedy_command "$arguments"
  done < <(rows findings code severity failsDoctor summary remedy command)
  while IFS=$PART read -r code count; do
    say "note  further findings that are not shown: $count [$code]"
  done < <(member omitted | json members)
  missing=$(member 'missing.*')
  [ -z "$missing" ] || say "note  these nodes did not report their findings: ${missing//,/, }"
}

print_remedy_command() { # its arguments, as a JSON list
  local item word
  local -a words=()
  while IFS= read -r item; do
    printf -v word '%b' "$item"
    # An argument cannot contain NUL, and options drop their trailing line breaks, so the command would select another name.
    if [[ $item = *'\0000'* || $word = *$'\n' ]]; then
      say "      # The command line cannot express this name: use the console or the HTTP API."
      return
    fi
    words+=("$word")
  done < <(printf '%s' "$1" | json items)
  say "      $(pasteable ${words[@]+"${words[@]}"})"
}

# Prints a shell command that runs this program with other arguments, on the same cluster.
pasteable() { # arguments...
  local word line=""
  set -- ${CONNECTION[@]+"${CONNECTION[@]}"} "$@"
  if [ "$(type -P -- "${0##*/}")" = "$0" ]; then set -- "${0##*/}" "$@"
  elif [[ $0 = */* && -x $0 ]]; then set -- "$0" "$@"
  else set -- bash "$0" "$@"
  fi
  for word in "$@"; do line="$line $(shell_word "$word")"; done
  say "${line# }"
}

# Refers to doctor unless the diagnosis is ok or unavailable. Prints nothing in a pipe, where scripts read the last line of status.
print_diagnosis_hint() {
  local ANSWER STATUS codes
  if ! is_for_reading || ! read_diagnosis || [ "$(member status)" = ok ]; then return 0; fi
  codes=$(rows findings severity code | awk -F "$PART" '$1 != "note" && !seen[$2]++ { printf ", %s", $2 }')
  say "Diagnosis: $(member status) (${codes#, }). For remedies, run: $(pasteable doctor)"
}
