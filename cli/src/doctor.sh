# The doctor command, and the checks that only a client can make: addresses, certificates, clocks, its key and its version.

RENEW="create a new one (holdfast certs) and replace the node's files, which it reloads automatically"
RENEW_DAYS=14 # a certificate that is renewed automatically never gets this close to expiry

check_ok() { say "ok    $*"; }
check_warning() { say "warn  $*"; }
check_failed() { say "WRONG $*"; WRONG=1; }

# Checks connectivity to a node. Omits the API key, which must only go to nodes that the user specified.
check_node() { # display name, URL, remedy for a wrong URL, "true" if clients need not reach the URL
  local code=0 output head asked skew fix=${3:-correct the URL}
  asked=$(date +%s)
  output=$(HOLDFAST_KEY='' http -sv -m 5 --connect-timeout 2 -o /dev/null -D - "${2%/}/readyz" 2>&1) || code=$?
  output=$(printf '%s' "$output" | tr -d '\r')
  head=$(printf '%s\n' "$output" | grep -v '^[*<>{}]') || true
  case ${4:-}/$code in
    true/[567] | true/28) say "note  $1 is not reachable from here; requests are forwarded, so only the nodes need to reach it"; return 1 ;;
  esac
  case $code$output in
    60*'has expired'*) check_failed "the certificate of $1 has expired: $RENEW"; return 1 ;;
    60*'not yet valid'*)
      check_failed "the certificate of $1 is not yet valid: correct the clock of this machine, or that of the issuer and $RENEW"
      return 1
      ;;
    51*'subject name'* | 60*'subject name'*)
      check_failed "the certificate of $1 is for another host name: $fix, or $RENEW"
      return 1
      ;;
  esac
  case $code/${head%%$'\n'*} in
    0/HTTP*' 200'*) ;;
    0/HTTP*' 503'*)
      HOLDFAST_KEY='' http -sf -m 5 --connect-timeout 2 -o /dev/null "${2%/}/livez" ||
        { check_failed "$1 has stopped serving: check its log and restart it"; return 1; }
      check_failed "$1 is not ready: unless it has just started, check its log and its contact with the other nodes"
      ;;
    0/*) check_failed "$1: the server at this address is not a Holdfast node: $fix"; return 1 ;;
    3/*) check_failed "$1: invalid URL; use the form http://HOST:8080"; return 1 ;;
    5/* | 6/*) check_failed "$1: cannot resolve the host name: $fix, or check DNS"; return 1 ;;
    7/*) check_failed "$1 refuses connections: start it, or $fix"; return 1 ;;
    28/*) check_failed "$1 timed out: check the network and the node's process"; return 1 ;;
    35/* | 52/* | 56/*) check_failed "$1 closes the connection: one side speaks https and the other does not; $fix"; return 1 ;;
    51/* | 60/*) check_failed "$1 has an untrusted certificate: specify its CA with --ca or HOLDFAST_CA"; return 1 ;;
    77/*) check_failed "$1: the file ${HOLDFAST_CA:-} has no certificate that curl can read: correct --ca or HOLDFAST_CA"; return 1 ;;
    *) check_failed "$1 cannot be reached: curl exited with $code"; return 1 ;;
  esac
  skew=$(printf '%s\n' "$head" | sed -n 's/^[Dd][Aa][Tt][Ee]: *//p' | skew_since "$asked")
  if [ "${skew#-}" -gt 2 ]; then
    check_failed "$1 is reachable, but its clock differs from the local clock by ${skew#-} s: synchronize both with NTP"
  else
    check_ok "$1 is reachable, and its clock matches the local clock"
  fi
  check_certificate "$1" "$output"
}

# Reports the certificate's expiry date from curl's output; does nothing for plain http.
check_certificate() { # display name, output of curl
  local ends days
  ends=$(printf '%s\n' "$2" | sed -n 's/^\* *expire date: *//p' | head -n 1)
  [ -n "$ends" ] || return 0
  days=$((($(say "$ends" | epoch) - $(date +%s)) / 86400))
  if [ "$days" -lt "$RENEW_DAYS" ]; then check_failed "the certificate of $1 expires in $days days, on $ends: $RENEW"
  else check_ok "the certificate of $1 expires in $days days, on $ends"
  fi
}

epoch() { # reads a date as in HTTP or in a certificate (Mar 24 12:00:00 2027 GMT); prints the seconds since 1970
  awk '
    {
      for (i = 1; i <= NF; i++) {
        if ($i ~ /:/) split($i, time, ":")
        else if ($i ~ /^[0-9][0-9][0-9][0-9]$/) year = $i
        else if ($i ~ /^[0-9][0-9]?$/) day = $i
        else if (at = index("JanFebMarAprMayJunJulAugSepOctNovDec", $i)) month = (at + 2) / 3
      }
      if (month < 3) { month += 12; year-- }
      days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * (month - 3) + 2) / 5) + day - 719469
      printf "%.0f\n", days * 86400 + time[1] * 3600 + time[2] * 60 + time[3]
    }'
}

# Reads a response's Date header; prints how many seconds it lies outside the interval of the request.
skew_since() { # when the request was sent
  local at received
  received=$(date +%s)
  at=$(epoch)
  if [ -z "$at" ]; then say 0
  elif [ "$at" -lt "$1" ]; then say $((at - $1))
  elif [ "$at" -gt "$received" ]; then say $((at - received))
  else say 0
  fi
}

check_caller() { # checks the key's principal and the server's version
  local principal role required version level rules remaining
  call GET /me "" 5
  case $STATUS in
    200) ;;
    401) check_failed "the key was rejected ($(reason)): specify another with --key-file or HOLDFAST_KEY"; return "$DENIED" ;;
    *) check_failed "cannot determine your identity ($(reason))"; return 1 ;;
  esac
  { read -r principal; read -r role; read -r required; read -r version; read -r level; read -r rules; } < <(
    printf '%s' "$ANSWER" | json values principal role authenticationRequired version featureLevel 'rules.*'
  )
  if [ "$required" = true ]; then check_ok "you are $principal, with the role $role${rules:+, restricted to $rules}"
  else check_ok "the cluster requires no authentication, so every caller has full access"
  fi
  remaining=$(member remainingMillis)
  if [ -n "$remaining" ] && [ "$remaining" -lt $((RENEW_DAYS * 86400000)) ]; then
    format_duration "$remaining"
    check_warning "your key expires in $TIME: create its successor with $SELF keys create"
  fi
  # Clients and servers of different releases work together, so a difference is no failure.
  if [ "${version:-$VERSION}/$level" = "$VERSION/$FEATURE_LEVEL" ]; then check_ok "this client has the server's version, $VERSION"
  else
    say "note  this client has version $VERSION and feature level $FEATURE_LEVEL, and the server has version ${version:-unknown}" \
      "and feature level ${level:-unknown}; its client is at /cli/holdfast"
  fi
}

check_advertised_urls() { # of the cluster in ANSWER
  local node state standing url
  # A single node never redirects, so its client URL does not matter.
  [ -n "$(member nodes.1.node)" ] || return 0
  while IFS=$PART read -r node state standing url; do
    if [ "$state" != ALIVE ] || [ "$standing" = REMOVED ]; then continue; fi
    case " $CHECKED " in *" ${url%/} "* | *" ${url%/}/ "*) continue ;; esac
    check_node "$node at $url" "$url" "correct its URL in the member list, or set holdfast.routing=forward" "$(member forwarding)" || true
  done < <(rows nodes node state standing client)
}

read_cluster() { # optional query; sets ANSWER, or fails the check
  call GET "/cluster${1:-}" "" 5
  [ "$STATUS" = 200 ] || { check_failed "cannot read the cluster status ($(reason))"; return 1; }
}

check_cluster() {
  read_cluster || return 0
  check_advertised_urls
  if read_diagnosis; then print_diagnosis; return; fi
  case $STATUS in
    # Earlier releases answer an unknown path with 403, except to an admin. A key that reads the status may read the diagnosis.
    403 | 404) say "note  the server is too old to report a diagnosis, so only basic checks follow" ;;
    *) check_failed "cannot read the diagnosis ($(reason)), so only basic checks follow" ;;
  esac
  run_basic_checks
}

doctor() {
  [ $# -eq 0 ] || misused "doctor takes no arguments"
  local node reached="" code=0
  WRONG=""
  ASKED=$(nodes_to_ask)
  CHECKED=$ASKED
  for node in $ASKED; do
    if check_node "$node" "$node"; then reached="$reached $node"; fi
  done
  [ -n "$reached" ] || exit "$UNREACHABLE"
  ASKED=$reached
  check_caller || code=$?
  [ "$code" -ne 0 ] || check_cluster
  [ -z "$WRONG" ] || exit $((code > 1 ? code : 1))
}
