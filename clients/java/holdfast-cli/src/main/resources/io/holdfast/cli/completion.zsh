# For ~/.zshrc, after compinit: eval "$(holdfast completion zsh)"
_holdfast() {
  local -a found
  found=(${(f)"$("${words[1]}" complete "${(@Q)words[2,CURRENT]}" 2>/dev/null)"})
  compadd -a found
}
compdef _holdfast holdfast
