# The checks of the doctor command.

RENEW="create a new one (holdfast certs) and replace the node's files, which it reloads automatically"
RENEW_DAYS=14 # a certificate that is renewed automatically never gets this close to expiry
SATURATED_MILLIS=600000 # shorter bursts need no action
MEMORY_REJECTS_PERCENT=85 # the server rejects the largest consumers from here on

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
  case $code$output in 60*'has expired'*) check_failed "the certificate of $1 has expired: $RENEW"; return 1 ;; esac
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
  elif is_for_reading; then
    check_ok "$1 is reachable, and its clock matches the local clock"
  else
    check_ok "$1 is reached, and its clock agrees with the one here"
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
  else check_ok "the certificate of $1 ends in $days days, on $ends"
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
  else check_ok "the cluster asks for no key, and lets everybody do everything"
  fi
  remaining=$(member remainingMillis)
  if [ -n "$remaining" ] && [ "$remaining" -lt $((RENEW_DAYS * 86400000)) ]; then
    format_duration "$remaining"
    check_warning "your key expires in $TIME: create its successor with $SELF keys create"
  fi
  if [ "$version" = "$VERSION" ] || [ -z "$version" ]; then check_ok "this program has the version of the server, $VERSION"
  else
    check_failed "this client is version $VERSION, but the server is $version: download the matching client from /cli/holdfast"
    return 0
  fi
  case $level in
    "$FEATURE_LEVEL") ;;
    '') say "note  the server reports no feature level: it runs release 0.1.0-M3 or an earlier one" ;;
    *) check_failed "this client has feature level $FEATURE_LEVEL, but the server has $level: download the matching client from /cli/holdfast" ;;
  esac
}

check_cluster() {
  local node url state standing group leader members member alive=" " count up
  call GET '/cluster?figures=true' "" 5
  [ "$STATUS" = 200 ] || { check_failed "cannot read the cluster status ($(reason))"; return; }
  while IFS=$PART read -r node state standing url; do
    case $standing/$state in
      REMOVED/*) continue ;;
      */ALIVE) alive="$alive$node " ;;
      *)
        # check_topology reports a blocked link, and check_settings a node of another cluster.
        if grep -qF " cannot connect to $node at " <<<"$ANSWER"; then alive="$alive$node "
        elif ! grep -q "\"$node at [^ ]* belongs to another cluster" <<<"$ANSWER"; then
          check_failed "$node is $state: the other nodes have lost contact with it; check its process, log and network"
        fi
        ;;
    esac
    case " $ASKED $CHECKED " in
      *" ${url%/} "* | *" ${url%/}/ "*) ;;
      *)
        # A single node never redirects, so its client URL does not matter.
        [ "$state" != ALIVE ] || [ -z "$(member nodes.1.node)" ] ||
          check_node "$node at $url" "$url" "correct its URL in the member list, or set holdfast.routing=forward" "$(member forwarding)" || true
        ;;
    esac
  done < <(rows nodes node state standing client)
  while IFS=$PART read -r group leader members; do
    count=0 up=0
    for member in $(say "$members" | tr ',' ' '); do
      count=$((count + 1))
      case $alive in *" $member "*) up=$((up + 1)) ;; esac
    done
    if [ "$count" -eq 0 ]; then
      check_failed "this node does not know the members of $group yet: ask another node, or start the others"
    elif [ $((up * 2)) -le "$count" ]; then
      check_failed "$group has no majority, with $up of $count nodes: start the others; until then it answers 503"
    elif [ -z "$leader" ]; then
      check_failed "$group has no leader, though $up of $count nodes are alive: try again in a few seconds, then check the logs of the nodes"
    else
      check_ok "$group is led by $leader, with $up of $count nodes"
    fi
  done < <(rows groups group leader 'nodes.*')
  check_replicas
  check_settings
  check_upgrade
  check_topology
  check_links
  check_load
  check_capacity
}

# Compares the builds of the nodes with each other, and their feature levels with the one that the cluster uses.
check_upgrade() { # of the cluster in ANSWER
  local agreed node standing missing version commit level build first="" differs="" notes="" highest=0 silent=""
  agreed=$(member featureLevel)
  [ -n "$agreed" ] || return 0 # an earlier version
  while IFS=$PART read -r node standing missing version commit level; do
    case $standing/$missing in
      REMOVED/*) continue ;;
      */NO_ANSWER) silent="$silent $node"; continue ;;
      */EARLIER_VERSION) build="an earlier release" ;;
      *) build="${version:-an unknown version} (commit ${commit:-unknown}, feature level $level)" ;;
    esac
    first=${first:-$build}
    [ "$build" = "$first" ] || differs=yes
    [ "${level:-0}" -le "$highest" ] || highest=$level
    notes="${notes}note  $node runs $build"$'\n'
  done < <(rows nodes node standing figuresMissing figures.version figures.commit figures.featureLevel)
  if [ -n "$differs" ]; then
    check_warning "an upgrade is unfinished: the nodes run different builds, and the cluster uses feature level $agreed; upgrade the remaining nodes"
    printf '%s' "$notes"
  elif [ "$agreed" -lt "$highest" ]; then
    check_warning "an upgrade is unfinished: the cluster uses feature level $agreed until all nodes confirm $highest; start or remove nodes that are down"
  elif [ -n "$first" ]; then
    check_ok "all ${silent:+responding }nodes run $first"
  fi
  [ -z "$silent" ] || say "note  these nodes did not report their version:$silent"
}

check_topology() { # of the cluster in ANSWER
  local node standing region zone warning remedy item=0
  while IFS=$PART read -r node standing region zone; do
    case $standing/$region$zone in
      REMOVED/*) ;;
      DATA/* | EDGE/* | */?*) say "note  $node: $standing${region:+, region $region}${zone:+, zone $zone}" ;;
    esac
  done < <(rows nodes node standing region zone)
  case $(member survives.nodes) in
    '') ;;
    0)
      case $ANSWER in *' cannot connect to '*) remedy="repair the links" ;; *) remedy="start or add nodes" ;; esac
      check_warning "the cluster cannot survive the loss of a node: $(member survives.reason); $remedy"
      ;;
    *) check_ok "the cluster survives the loss of $(member survives.summary)" ;;
  esac
  while warning=$(member "survives.warnings.$item") && [ -n "$warning" ]; do
    case $warning in *' cannot connect to '*) check_failed "$warning" ;; *) check_warning "$warning" ;; esac
    item=$((item + 1))
  done
  print_rebalancing | sed 's/^/note  /'
}

# Each node reports its own links. With an API key, only the nodes that the user specified are asked.
check_links() { # of the cluster in ANSWER
  local alive urls=$ASKED url node advice checked=" " unchecked=""
  [ -n "$(member links)" ] || return 0
  alive=$(rows nodes state standing node client | awk -F "$PART" '$1 == "ALIVE" && $2 != "REMOVED" { print $3, $4 }')
  [ -n "${HOLDFAST_KEY:-}" ] || urls="$urls $(say "$alive" | cut -d ' ' -f 2)"
  for url in $(say "$urls" | tr ' ' '\n' | sort -u); do
    ANSWER=$(http -sf -m 5 --connect-timeout 2 --url "${url%/}/api/v1/cluster") || continue
    node=$(member node)
    case $checked in *" $node "*) continue ;; esac
    checked="$checked$node "
    advice=$(member links.advice)
    [ -z "$advice" ] || check_warning "$node: $advice"
  done
  while read -r node url; do
    case $checked in *" $node "*) ;; *) unchecked="$unchecked $node" ;; esac
  done <<<"$alive"
  [ -z "$unchecked" ] || say "note  the links of these nodes were not checked; add them to --url:$unchecked"
}

check_load() {
  local group leader saturated
  call GET /cluster/load "" 10
  case $STATUS in
    200) ;;
    404) return 0 ;; # an earlier version
    *) say "note  the load was not checked: $(reason)"; return ;;
  esac
  while IFS=$PART read -r group leader saturated; do
    [ "${saturated:-0}" -ge "$SATURATED_MILLIS" ] || continue
    format_duration "$saturated"
    check_warning "$group has been saturated for $TIME: see $SELF load for the busiest resources, and check the disk and CPU of $leader"
  done < <(rows groups group leader saturatedMillis)
}

check_capacity() {
  local limit node unit used max percent warning consumer remedy usage first=yes
  call GET /cluster/capacity "" 10
  case $STATUS in
    200) ;;
    404) return 0 ;; # an earlier version
    *) say "note  the limits were not checked: $(reason)"; return ;;
  esac
  while IFS=$PART read -r limit node unit used max percent warning consumer remedy; do
    if [ "$unit" = bytes ]; then
      format_size "$used"; used=$SIZE
      format_size "$max"; max=$SIZE
    fi
    usage="$limit is $percent % used on $node ($used of $max${consumer:+; largest consumer: $consumer})"
    if [ "$limit" = state-memory ] && [ "$percent" -ge "$MEMORY_REJECTS_PERCENT" ]; then
      check_failed "$usage, so writes are rejected: remove data, or enlarge the heap"
    elif [ "$warning" = true ]; then check_warning "$usage: it is reclaimed by $remedy"
    elif [ -n "$first" ] || [ "$limit" = state-memory ]; then check_ok "${first:+no limit is near; }$usage"
    fi
    first=""
  done < <(rows limits limit node unit used max percent warning consumer reclaimedBy)
  node=$(member 'missing.*')
  [ -z "$node" ] || say "note  these nodes did not report their limits: $node"
}

check_settings() { # of the nodes in ANSWER
  local node required error index=0 item open="" any=""
  while IFS=$PART read -r node required; do
    case $required in true) any=yes ;; false) open="$open $node" ;; esac
    item=0
    while error=$(member "nodes.$index.figures.settingErrors.$item") && [ -n "$error" ]; do
      case $error in
        *'has outgrown holdfast.cluster.members'*) check_warning "$node: $error" ;;
        *) check_failed "$node: $error" ;;
      esac
      item=$((item + 1))
    done
    index=$((index + 1))
  done < <(rows nodes node figures.authenticationRequired)
  for node in ${any:+$open}; do
    check_failed "$node serves all data without a key, while other nodes require one: set holdfast.security.authentication=required there"
  done
}

replicas() { # fields...; prints a line for each replica of the cluster in ANSWER: its group, then these fields
  local group index=0
  for group in $(rows groups group); do
    rows "groups.$index.replicas" "$@" | sed "s/^/$group$PART/"
    index=$((index + 1))
  done
}

check_replicas() { # of the cluster in ANSWER
  local group node verdict directory matching=0 all=0
  while IFS=$PART read -r group node verdict; do
    all=$((all + 1))
    case $verdict in
      MATCHING) matching=$((matching + 1)) ;;
      DIVERGED | CONFLICTING)
        check_failed "the replica of $group on $node is $verdict and out of service: the log of $node shows what blocks the rebuild" ;;
      DISPUTED) check_failed "the replica of $group on $node is DISPUTED: replicas differ and none has a majority; start all nodes and run $SELF verify. If it remains, create the file diverged-$group in the data directory of the wrong node, restart it, then restart the correct one" ;;
      *) say "note  the replica of $group on $node is $verdict: it has not been compared with a majority" ;;
    esac
  done < <(replicas node verdict)
  [ "$matching" -eq 0 ] || check_ok "$matching of $all replicas match a majority of their group"
  while IFS=$PART read -r node directory verdict; do
    check_failed "$node was rebuilt because a replica was $verdict: find the cause, then delete $directory in its data directory"
  done < <(rows quarantined node directory cause)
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
