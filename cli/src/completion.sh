# Shell completion.

completion() {
  [ $# -eq 1 ] || misused "completion: expected bash, zsh or fish"
  case $1 in
    bash)
      cat <<'TEXT'
# For ~/.bashrc: eval "$(holdfast completion bash)"
_holdfast() {
  local line=${COMP_LINE:0:COMP_POINT} word last
  local -a words
  read -r -a words <<<"$line"
  case $line in *' ') words+=("") ;; esac
  last=${words[${#words[@]} - 1]}
  # Readline treats a colon as a word break, and replaces only the text after it.
  last=${last%"${last##*[:=]}"}
  COMPREPLY=()
  while IFS= read -r word; do
    printf -v word %q "$word"
    COMPREPLY+=("${word#"$last"}")
  done < <("${words[0]}" complete "${words[@]:1}" 2>/dev/null)
}
complete -F _holdfast holdfast
TEXT
      ;;
    zsh)
      cat <<'TEXT'
# For ~/.zshrc, after compinit: eval "$(holdfast completion zsh)"
_holdfast() {
  local -a found
  found=(${(f)"$("${words[1]}" complete "${(@Q)words[2,CURRENT]}" 2>/dev/null)"})
  compadd -a found
}
compdef _holdfast holdfast
TEXT
      ;;
    fish)
      cat <<'TEXT'
# For ~/.config/fish/completions/holdfast.fish
complete -c holdfast -f -a '(holdfast complete (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'
TEXT
      ;;
    *) misused "completion: unsupported shell '$1'; use bash, zsh or fish" ;;
  esac
}

# Prints the completions of the last word, one per line.
complete() { # words of a command line, the last one perhaps unfinished
  local part="" word
  [ $# -eq 0 ] || part=${!#}
  {
    case $#/${1:-} in
      0/ | 1/* | 2/help) say "$COMMANDS" | tr ' ' '\n' | sort -u ;;
      2/queue | 2/schedule | 2/topic | 2/cache | 2/session | 2/group | \
        2/definitions | 2/regions | 2/node | 2/keys | 2/backup | 2/context | 2/audit)
        actions_of "$1" ;;
      2/completion) printf '%s\n' bash zsh fish ;;
      2/mirror) printf '%s\n' restore discard ;;
      3/context) context_list | sed 's/^..\([^ ]*\).*/\1/' ;;
      2/lock | 2/unlock | 2/locks | 2/who | 2/why) names locks lock "$part" ;;
      2/semaphores) names semaphores semaphore "$part" ;;
      2/elections) names elections election "$part" ;;
      3/queue | 3/schedule) names queues queue "$part" ;;
      4/schedule) names "queues/$(encoded "$3")/schedules" schedule "$part" ;;
      3/topic) names topics topic "$part" ;;
      3/group) names groups group "$part" ;;
      3/cache) names caches cache "$part" ;;
    esac
  } | while IFS= read -r word; do
    case $word in "$part"*) say "$word" ;; esac
  done
}

names() { # path of a list, field, prefix; prints the first matching names, with a short timeout for interactive use
  ASKED=$(nodes_to_ask)
  call GET "/$1?limit=100&prefix=$(encoded "$3")" "" 2
  [ "$STATUS" != 200 ] || rows "${1##*/}" "$2"
}
