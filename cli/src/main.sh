# The entry point.

client() { # command and its arguments
  parse_output_option "$@"
  set -- "${REST[@]}"
  if [ "$1" != complete ]; then
    show_help_if_asked client_help "$@"
    split_option_values "$@"
    set -- "${REST[@]}"
    check_options "$@"
  fi
  case " $COMMANDS complete " in
    *" $1 "*) "$@" ;;
    *) misused "unknown command '$1'" ;;
  esac
}

version() {
  local commit=${BUILD_COMMIT##\$*}
  if is_for_reading; then say "$VERSION (${commit:+commit $commit, }feature level $FEATURE_LEVEL)"; else say "$VERSION"; fi
}

client_main() {
  options "$@"
  set -- ${REST[@]+"${REST[@]}"}
  if [ "${1:-}" = help ] && [ $# -gt 1 ]; then show_help_if_asked client_help "${@:2}" --help; fi
  case ${1:-} in
    '' | -h | --help | help) client_help; return ;;
    --version) version; return ;;
  esac
  case "$1 ${2:-}" in
    context\ * | completion\ * | version\ * | certs\ * | audit\ * | 'keys mint' | 'backup verify' | 'backup inspect' | 'backup restore') ;;
    *)
      command -v curl >/dev/null 2>&1 || fail "curl is required: install it, e.g. apt install curl"
      [ -n "${HOLDFAST_URL:-}" ] || [ -z "$(current_context)" ] || read_context "$(current_context)" ;;
  esac
  client "$@"
}

if [ "${BASH_SOURCE[0]}" = "$0" ]; then client_main "$@"; fi
