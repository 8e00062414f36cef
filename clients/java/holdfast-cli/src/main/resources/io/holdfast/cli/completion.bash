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
