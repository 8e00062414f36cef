# The help texts. They also define which options a command accepts.

usage() { # the commands; the launcher shows them, too
  cat <<'TEXT'
  holdfast locks [PREFIX]    list the locks that have holders or waiters, with their owners
  holdfast who LOCK          show the holders and waiters of a lock
  holdfast why LOCK          show the chain of owners that block the first waiter of a lock
  holdfast lock NAME [--mode S|U|X] [--ttl 30s] [--wait 1m] [--owner NAME] -- COMMAND...
                             hold a lock while a command runs; the command finds its fencing token in HOLDFAST_TOKEN
  holdfast unlock LOCK --force --reason TEXT
                             force-release a lock; its holders may not notice immediately. The reason is recorded
  holdfast semaphores [PREFIX]             list the semaphores, with their permits and waiters
  holdfast elections [PREFIX]              list the elections that have a leader
  holdfast queue create NAME [SETTINGS]    create a queue, or replace all its settings; they are JSON: '{"shards":3,"ttl":"1d"}'
  holdfast queue set NAME SETTINGS         change these settings of a queue, and keep the others
  holdfast queue list [PREFIX]             list the names of the queues
  holdfast queue send NAME [--group G] [--delay 30s] [--ttl 1h] [--priority 0-9] [--id ID] [--type TYPE] [BODY]
                             send a message, from the argument or standard input; prints its id
  holdfast queue receive NAME [--wait 20s] [--visibility 30s] [--ack | -- COMMAND...]
                             receive a message and print it; --ack acknowledges it. With a command, the message is its
                             standard input, and is acknowledged if the command succeeds, or marked as failed if not
  holdfast queue peek NAME [ready|in-flight|delayed|dead]   show the first messages, without receiving them
  holdfast queue stats NAME                show the number of messages by state, and their size and age
  holdfast queue redrive NAME [REASON]     make dead messages ready again; REASON filters by prefix of reason or last failure
  holdfast queue purge NAME [STATE...]     delete messages; by default all but those in flight
  holdfast mirror [discard]  show the state of the queue mirror in Redis, or discard another cluster's data in it
  holdfast restore           restore the queues that another cluster left in the mirror, into a cluster without queues
  holdfast cache create NAME [SETTINGS]    create a cache, or replace all its settings; they are JSON: '{"ttl":"5m"}'
  holdfast cache set NAME SETTINGS         change these settings of a cache, and keep the others
  holdfast cache keys NAME [PREFIX]        list the keys of a cache
  holdfast cache get NAME KEY              print a value; exits with 75 if there is none
  holdfast cache put NAME KEY [--ttl 5m] [--tag TAG]... [--type TYPE] [VALUE]
                             write a value, from the argument or standard input; with --ttl 0s it never expires
  holdfast cache delete NAME KEY           delete an entry
  holdfast cache purge NAME [TAG...]       invalidate the entries with one of the tags; without a tag, all entries
  holdfast cache line NAME KEY             show the home node of an entry, and the copies on other nodes
  holdfast cache stats NAME                show the number of entries, their size, and hits and misses
  holdfast backup save FILE                back up all data while the cluster keeps running
  holdfast backup save --from-disk DIR FILE
                             back up the data directory of a stopped node, after a majority is permanently lost; set
                             HOLDFAST_JAR to the server's jar
  holdfast backup verify FILE              verify a backup, and show its cluster and creation time
  holdfast backup inspect FILE             verify a backup, and also show the size of each group
  holdfast backup restore FILE             start a new local cluster from a backup, or print the steps for remote nodes
  holdfast events [PREFIX]   follow the event feed: changes of locks and all other resources
  holdfast keys list         list the API keys with their principals, roles and rules
  holdfast keys create PRINCIPAL ROLE [RULE...] [--ttl 90d]
                             create an API key and print it, once; roles are reader, writer, operator, admin. A rule such as
                             lock:billing. or reader@*:shared. limits a role to a kind and a prefix of names
  holdfast keys revoke KEY   revoke a key by its id
  holdfast keys mint         generate the initial admin key (holdfast.security.admin-key); needs no cluster
  holdfast certs DIR NODE[,HOST...]...
                             create a private certificate authority in DIR, unless there is one, and a certificate for each
                             node that is valid for these host names and addresses
  holdfast audit verify FILE...
                             verify the hash chain of an audit log; give the oldest file first
  holdfast doctor            check nodes, key, clocks, leaders, replicas and versions, and suggest fixes
  holdfast verify            compare the whole state of all replicas, and wait for the verdicts
  holdfast context add NAME --url URL[,URL...] [--key-file FILE] [--ca FILE]
                             save the connection settings of a cluster; --key-file - reads the key from standard input
  holdfast context use NAME                make this context the default
  holdfast context list                    list the contexts; an asterisk marks the current one
  holdfast context remove NAME             delete a context and its saved key
  holdfast completion SHELL                print the completion script for bash, zsh or fish
TEXT
}

# Reads a help text from standard input, and prints the entries for one command.
help_entries() { # command, its action if it has one
  awk -v command="$1" -v action="${2:-}" '
    /^  [^ ]/ {
      shown = $1 ~ /holdfast$/ && $2 == command
      if (shown) all[++count] = ""
      if (shown && $3 == action) { exact[count] = 1; exacts++ }
    }
    !/^  / { shown = 0 }
    shown { all[count] = all[count] $0 "\n" }
    END { for (i = 1; i <= count; i++) if (!exacts || i in exact) printf "%s", all[i] }'
}

show_help_if_asked() { # help function, command and its arguments; exits after showing the help
  local text word
  for word in "${@:3}"; do
    case $word in
      --) return 0 ;;
      -h | --help)
        text=$("$1" | help_entries "$2" "${3:-}")
        [ -n "$text" ] || misused "unknown command '$2'"
        say "$text"
        exit 0
        ;;
    esac
  done
}

options_help() {
  cat <<'TEXT'
Options, before the command:
  -o json                   print the server's response unchanged; may also follow a command that lists or shows data
  --context NAME            use this cluster
  --url URL[,URL...]        use these nodes
  --key-file FILE           read the API key from this file
  --ca FILE                 trust this CA certificate, for nodes that use https
TEXT
}

client_help() {
  cat <<'TEXT'
Locks, queues and caches of a Holdfast cluster.

  holdfast status            show the nodes of the cluster, their states and the groups they lead
TEXT
  usage
  say "  holdfast version           show the version of this program"
  say
  options_help
  cat <<'TEXT'

Names, keys and messages may be any text; put a value that begins with a dash after --, as in: holdfast queue send jobs -- -5

Options default to HOLDFAST_URL, HOLDFAST_KEY (the API key itself) and HOLDFAST_CA, then to the current context.
If none is set, the node is http://127.0.0.1:8080.

Exit codes: 0 success, 1 failure, 2 invalid arguments, 69 no node responds, 77 access denied. lock: the command's exit code; 75
if the lock was not acquired in time, 76 if it was lost while the command ran (the command is terminated). queue receive: the
command's exit code; 75 if there was no message. cache get: 75 if there is no value.
TEXT
}
