# What doctor checks itself if the server reports no diagnosis: only what determines the exit code.
# New rules belong in the server.

MEMORY_REJECTS_PERCENT=85 # the server rejects the largest consumers from here on

run_basic_checks() {
  read_cluster '?figures=true' || return 0
  check_majorities
  check_replicas
  check_settings
  check_memory
}

check_majorities() { # of the cluster in ANSWER
  local node state standing group leader members alive=" " count up
  while IFS=$PART read -r node state standing; do
    case $standing/$state in
      REMOVED/*) ;;
      */ALIVE) alive="$alive$node " ;;
      *) check_failed "$node is $state: the other nodes have lost contact with it; check its process, log and network" ;;
    esac
  done < <(rows nodes node state standing)
  while IFS=$PART read -r group leader members; do
    count=0 up=0
    for node in ${members//,/ }; do
      count=$((count + 1))
      case $alive in *" $node "*) up=$((up + 1)) ;; esac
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
}

check_replicas() { # of the cluster in ANSWER
  local group node verdict directory
  while IFS=$PART read -r group node verdict; do
    case $verdict in
      DIVERGED | CONFLICTING | DISPUTED) check_failed "the replica of $group on $node is $verdict: check the log of $node" ;;
    esac
  done < <(replicas node verdict)
  while IFS=$PART read -r node directory verdict; do
    check_failed "$node was rebuilt because a replica was $verdict: find the cause, then delete $directory in its data directory"
  done < <(rows quarantined node directory cause)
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

check_memory() {
  local limit node percent
  call GET /cluster/capacity "" 10
  [ "$STATUS" = 200 ] || return 0 # an earlier release, or a restricted key
  while IFS=$PART read -r limit node percent; do
    if [ "$limit" = state-memory ] && [ "$percent" -ge "$MEMORY_REJECTS_PERCENT" ]; then
      check_failed "$limit is $percent % used on $node, so writes are rejected: remove data, or enlarge the heap"
    fi
  done < <(rows limits limit node percent)
}
