# API keys, certificates and the audit trail.

keys() {
  local action=${1:-}
  [ $# -eq 0 ] || shift
  case $action in
    mint) [ $# -eq 0 ] || misused "keys mint takes no arguments"; keys_mint; return ;;
    list | create | revoke) ;;
    *) misused "keys: expected list, create, revoke or mint" ;;
  esac
  ASKED=$(nodes_to_ask)
  "keys_$action" "$@"
}

random() { head -c "$1" /dev/urandom; }

keys_mint() {
  printf 'hf_%s_%s\n' "$(random 8 | od -An -tx1 | tr -d ' \n')" \
    "$(random 32 | base64 | tr '+/' '-_' | tr -d '=\n')"
}

keys_list() {
  [ $# -eq 0 ] || misused "keys list takes no arguments"
  if is_for_reading; then
    print_list "KEY PRINCIPAL ROLE AGE:time EXPIRES-IN:time RULES" '/keys?limit=500' \
      keys key principal role ageMillis remainingMillis 'rules.*'
    return
  fi
  if [ "$OUTPUT" = json ]; then pages '/keys?limit=500'; return; fi
  pages '/keys?limit=500' keys key principal role 'rules.*' | sed "s/$PART/  /g"
}

keys_create() {
  local principal="" role="" rules="" ttl="" ended=""
  while [ $# -gt 0 ]; do
    case $ended$1 in
      --ttl) [ -n "${2:-}" ] || misused "--ttl needs a duration, such as 90d"; ttl=$2; shift ;;
      --) ended='=' ;;
      '' | =) misused "keys create: an argument is empty" ;;
      -*) misused "keys create: unknown option $1" ;;
      *)
        if [ -z "$principal" ]; then principal=$1
        elif [ -z "$role" ]; then role=$1
        else rules="$rules,$(quote "$1")"
        fi
        ;;
    esac
    shift
  done
  [ -n "$role" ] || misused "keys create: specify a principal and a role"
  call POST /keys "{\"principal\":$(quote "$principal"),\"role\":$(quote "$role"),\"rules\":[${rules#,}]\
${ttl:+,\"ttl\":$(quote "$ttl")}}" 15
  [ "$STATUS" = 201 ] || fail_request
  if print_if_json; then return; fi
  local token
  token=$(member token)
  [ -n "$token" ] || fail "the key $(member key) was created, but the response containing it was lost: revoke it and create another"
  say "$token"
}

keys_revoke() {
  [ "${1:-}" != -- ] || shift
  [ $# -eq 1 ] || misused "keys revoke: expected the id of one key"
  require_path_safe "$1"
  call DELETE "/keys/$(encoded "$1")" "" 15
  [ "$STATUS" = 200 ] || fail_request
  if print_if_json; then return; fi
  if is_for_reading; then say "The key $1 was revoked."; else say "The key $1 is good for nothing."; fi
}

# Creates all files in a temporary directory first, so that a failure leaves the existing ones unchanged.
certs() {
  reject_short_options certs "$@"
  operands "$@"
  set -- ${REST[@]+"${REST[@]}"}
  [ $# -ge 2 ] || misused "certs: expected a directory, and one or more nodes, each with its host names: n1,n1.example.org,10.0.0.1"
  command -v openssl >/dev/null 2>&1 || fail "openssl is required: install it, e.g. apt install openssl"
  local dir=$1 authority=$1 node file
  shift
  make_work_dir
  if [ -s "$dir/ca.pem" ]; then
    [ -s "$dir/ca-key.pem" ] ||
      fail "$dir/ca.pem exists without its private key: put the key at $dir/ca-key.pem, or use another directory for a new authority"
  elif [ -s "$dir/ca-key.pem" ]; then
    fail "$dir/ca-key.pem exists without its certificate: put it at $dir/ca.pem, or use another directory for a new authority"
  else
    authority=$WORK
    private_key "$WORK/ca-key.pem"
    openssl req -x509 -new -sha256 -days 3650 -key "$WORK/ca-key.pem" -subj "/CN=Holdfast authority" \
      -addext "basicConstraints=critical,CA:TRUE,pathlen:0" -addext "keyUsage=critical,keyCertSign,cRLSign" \
      -out "$WORK/ca.pem" || fail "openssl could not create the certificate authority"
    say "$dir/ca.pem is the certificate authority, and $dir/ca-key.pem its private key: do not copy the key to any node" >"$WORK/report"
  fi
  for node in "$@"; do certificate "$dir" "$node" "$authority" >>"$WORK/report"; done
  mkdir -p -- "$dir"
  for file in "$WORK"/*.pem; do
    file=$dir/${file##*/}
    [ ! -e "$file" ] || [[ -f $file && -w $file ]] || fail "cannot write $file; nothing was changed"
  done
  cp -- "$WORK"/*.pem "$dir"
  cat "$WORK/report"
}

private_key() { # file
  (umask 077; openssl ecparam -genkey -name prime256v1 -noout 2>/dev/null | openssl pkcs8 -topk8 -nocrypt -out "$1")
}

certificate() { # final directory, node and its host names, directory of the authority; writes to WORK
  local dir=$1 node=${2%%,*} host names="DNS:localhost,IP:127.0.0.1" hosts
  case $node in
    '' | .*) misused "certs: '$node' is not a valid host name" ;;
    [Cc][Aa] | *-key) misused "certs: the files of '$node' could replace the authority or a key; put another name first: node,$2" ;;
  esac
  [ ! -e "$WORK/$node.pem" ] || misused "certs: $node is given twice; list all its host names in one argument"
  IFS=, read -r -a hosts <<<"$2"
  for host in "${hosts[@]}"; do
    case $host in
      *[!A-Za-z0-9.:-]* | '') misused "certs: '$host' is not a valid host name" ;;
      *:*) names="$names,IP:$host" ;;
      *[!0-9.]*) names="$names,DNS:$host" ;;
      *) names="$names,IP:$host" ;;
    esac
  done
  private_key "$WORK/$node-key.pem"
  openssl req -new -sha256 -key "$WORK/$node-key.pem" -subj "/CN=$node" -out "$WORK/request"
  openssl x509 -req -sha256 -days 825 -in "$WORK/request" -CA "$3/ca.pem" -CAkey "$3/ca-key.pem" \
    -set_serial "0x$(random 16 | od -An -tx1 | tr -d ' \n' | sed 's/^./4/')" -out "$WORK/$node.pem" -extfile <(
      printf 'subjectAltName=%s\nbasicConstraints=critical,CA:FALSE\n' "$names"
      printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=serverAuth,clientAuth\n'
    ) 2>/dev/null || fail "openssl could not create a certificate for $node: check that $dir/ca-key.pem is the key of $dir/ca.pem"
  say "$dir/$node.pem and $dir/$node-key.pem are for $node: $names"
}

# Sets REST to the audit files, ordered by the number of their first line.
oldest_first() {
  local index number order=""
  for ((index = 1; index <= $#; index++)); do
    [ -r "${!index}" ] || fail "cannot read ${!index}"
    number=$(sed -n 's/^{"previous":"[0-9a-f]*","number":\([0-9]*\).*/\1/p;q' <"${!index}")
    order="$order${number:-9223372036854775807} $index"$'\n'
  done
  REST=()
  for index in $(printf '%s' "$order" | sort -k1,1n -k2,2n | cut -d ' ' -f 2); do REST+=("${!index}"); done
}

audit() {
  if [ "${1:-}" != verify ] || [ $# -lt 2 ]; then misused "audit verify: expected one or more files"; fi
  oldest_first "${@:2}"
  local sum="sha256sum" file before="" line=0 parts
  command -v sha256sum >/dev/null 2>&1 || sum="shasum -a 256"
  parts=$(mktemp -d)
  # shellcheck disable=SC2064
  trap "rm -rf '$parts'" EXIT
  for file in "${REST[@]}"; do
    [ -z "$(tail -c 1 "$file" | tr -d '\n')" ] || fail "$file: the last line is incomplete"
    while [ "$line" -ge 0 ]; do
      rm -f "$parts"/*
      # Writes a few thousand lines at a time to one file each, so that a single process can hash them all.
      sed -n "$((line + 1)),$((line + 5000))p;$((line + 5000))q" "$file" | (cd "$parts" && split -a 4 -l 1 - l.)
      [ -e "$parts/l.aaaa" ] || break
      (cd "$parts" && $sum l.*) | sed 's/ .*//' >"$parts/hashes"
      sed -n "$((line + 1)),$((line + 5000))p;$((line + 5000))q" "$file" |
        sed 's/^{"previous":"\([0-9a-f]*\)".*/\1/' >"$parts/claims"
      before=$(awk -v before="$before" -v line="$line" '
        NR == FNR { hash[FNR] = $0; next }
        before != "" && $0 != before { print "broken " line + FNR; exit }
        { before = hash[FNR] }
        END { print before }' "$parts/hashes" "$parts/claims" | head -n 1)
      case $before in broken*) fail "$file: line ${before#broken } breaks the hash chain: the previous line \
was modified, or lines were removed" ;; esac
      line=$((line + $(wc -l <"$parts/hashes")))
    done
    say "$file: $line lines follow one another."
    line=0
  done
  say "The last one hashes to $before: where that was written down elsewhere, nothing was cut off the end."
}
