# The help texts. They also define which options a command accepts.

usage() { # the commands; the launcher shows them, too
  cat <<'TEXT'

Locks and sessions:
  holdfast locks [PREFIX]    list the locks that have holders or waiters, with their owners
  holdfast who LOCK          show the holders and waiters of a lock
  holdfast why LOCK          show the chain of owners that block the first waiter of a lock
  holdfast deadlocks         show the recent deadlocks, with their cycles and victims
  holdfast lock NAME [--mode S|U|X] [--ttl 30s] [--wait 1m] [--owner NAME] -- COMMAND...
                             hold a lock while a command runs; the command finds its fencing token in HOLDFAST_TOKEN
  holdfast unlock LOCK --force --reason TEXT
                             force-release a lock; its holders may not notice immediately. The reason is recorded
  holdfast session list [PREFIX]           list the sessions, or those whose names have this prefix
  holdfast session describe ID             show what a session holds and waits for
  holdfast session delete ID [--yes]       end a session, and release everything that it holds
  holdfast semaphores [PREFIX]             list the semaphores, with their permits and waiters
  holdfast elections [PREFIX]              list the elections that have a leader
  holdfast group list [PREFIX]             list the member groups
  holdfast group describe NAME             list the members of a group

Queues:
  holdfast queue create NAME [SETTINGS]    create a queue, or replace all its settings; they are JSON: '{"shards":3,"ttl":"1d"}'
  holdfast queue set NAME SETTINGS         change these settings of a queue, and keep the others
  holdfast queue list [PREFIX] [--search WORDS] [--sort KEY]
                             list the queues with their message counts; in a pipe, only their names. Searches names and topics
  holdfast queue describe NAME             show the state, message counts and settings of a queue
  holdfast queue send NAME [--group G] [--delay 30s] [--ttl 1h] [--priority 0-9] [--id ID] [--type TYPE] [BODY]
                             send a message, from the argument or standard input; prints its id;
                             JSON is detected only in the argument, so use --type application/json with standard input
  holdfast queue receive NAME [--wait 20s] [--visibility 30s] [--ack | -- COMMAND...]
                             receive a message and print it; --ack acknowledges it. With a command, the message is its
                             standard input, and is acknowledged if the command succeeds, or marked as failed if not
  holdfast queue peek NAME [ready|in-flight|delayed|dead]   show the first messages, without receiving them
  holdfast queue message NAME ID           show one message with its attributes, last failure and body
  holdfast queue groups NAME [--sort -ready|-messages] [--paused | --full]
                             list the message groups of a queue, and what each waits for; or the largest, paused or full ones
  holdfast queue consumers NAME            list the consumers of a queue on all nodes
  holdfast queue stats NAME                show the number of messages by state, and their size and age
  holdfast queue pause NAME [--group G] [--only send|receive] [--for 10m]
                             pause sending and receiving (of a subscription, receiving), or only one; by default until resumed
  holdfast queue resume NAME [--group G]   resume sending and receiving
  holdfast queue redrive NAME [REASON]     make dead messages ready again; REASON filters by prefix of reason or last failure
  holdfast queue retry NAME ID...          make exactly these dead messages ready again
  holdfast queue deliver NAME ID           make a delayed message ready now
  holdfast queue purge NAME [--group G] [STATE...]
                             delete messages; by default all but those in flight
  holdfast queue delete NAME [--yes]       delete a queue and all its messages
  holdfast mirror [restore|discard]        show the state of the queue mirror in Redis; restore the queues that another cluster
                             left in it, into a cluster without queues; or discard them
  holdfast restore           the same as mirror restore; for a backup, see backup restore

Schedules:
  holdfast schedule create QUEUE NAME [--cron EXPRESSION] [--zone ZONE] [--every 5m] [--overlap skip|allow] [--catch-up 1h]
                             [--group G] [--ttl 1h] [--priority 0-9] [--type TYPE] BODY
                             create or replace a schedule, which sends the message at the times of --cron or --every
  holdfast schedule list [QUEUE] [--prefix PREFIX]
                             list the schedules with their next times; in a pipe, only their names. Without QUEUE, list
                             those of all queues, or of the queues with the prefix
  holdfast schedule describe QUEUE NAME    show the next times, the last message, and why occurrences were skipped
  holdfast schedule pause QUEUE NAME       send nothing until the schedule is resumed
  holdfast schedule resume QUEUE NAME      continue with the next occurrence
  holdfast schedule run QUEUE NAME         send the message now; prints its id
  holdfast schedule delete QUEUE NAME [--yes]   delete a schedule, but not the messages that it has sent

Topics:
  holdfast topic publish NAME [--subject S] [--optional | --mandatory] [--group G] [--delay 30s] [--ttl 1h] [--priority 0-9]
                             [--id ID] [--type TYPE] [BODY]
                             send a message to all matching subscriptions; with --optional, there need not be any;
                             with --mandatory, one must match; for JSON on standard input, use --type application/json
  holdfast topic listen NAME [PATTERN...]  subscribe with a temporary queue, and print each body and a newline;
                             on a terminal with its subject, and with -o json as one document per line
  holdfast topic list [PREFIX]             list the topics that have subscriptions
  holdfast topic describe NAME             list the subscriptions of a topic: the queues with the setting "topic"

Caches:
  holdfast cache create NAME [SETTINGS]    create a cache, or replace all its settings; they are JSON: '{"ttl":"5m"}'
  holdfast cache set NAME SETTINGS         change these settings of a cache, and keep the others
  holdfast cache list [PREFIX]             list the caches with their sizes; in a pipe, only their names
  holdfast cache describe NAME             show the size, counters and settings of a cache
  holdfast cache keys NAME [PREFIX]        list the keys of a cache
  holdfast cache view NAME [PREFIX]        show the entries with this prefix, with their values
  holdfast cache watch NAME [PREFIX]       show them now and after every change
  holdfast cache get NAME KEY              print a value; exits with 75 if there is none
  holdfast cache put NAME KEY [--ttl 5m] [--tag TAG]... [--type TYPE] [VALUE]
                             write a value, from the argument or standard input; with --ttl 0s it never expires
  holdfast cache delete NAME KEY           delete an entry
  holdfast cache delete NAME --prefix PREFIX [--yes]
                             delete the entries whose keys have this prefix
  holdfast cache delete NAME [--yes]       delete a cache and all its entries
  holdfast cache purge NAME [TAG...]       invalidate the entries with one of the tags; without a tag, all entries
  holdfast cache line NAME KEY             show the home node of an entry, and the copies on other nodes
  holdfast cache stats NAME                show the number of entries, their size, and hits and misses

Definitions and backups:
  holdfast definitions export [--prefix PREFIX]
                             print the settings of all queues, schedules, caches and semaphores as JSON
  holdfast definitions apply FILE [--dry-run] [--yes]
                             show how the file (- for standard input) differs from the cluster, then create and update what it
                             defines; deletes nothing. A dry run only shows the differences
  holdfast backup save FILE                back up all data while the cluster keeps running; - writes to standard output
  holdfast backup save --from-disk DIR... FILE [--drop-from GROUP:INDEX]
                             back up the data directories of stopped nodes, after a group has permanently lost its majority;
                             takes each group's most advanced replica. Set HOLDFAST_JAR to the server's jar.
                             --drop-from omits a log entry that stops the nodes, and all later entries of its group
  holdfast backup verify FILE              verify a backup, and show its cluster and creation time; - reads standard input
  holdfast backup inspect FILE             verify a backup, and show the sizes of its groups, queues and caches
  holdfast backup restore FILE [--nodes N]
                             start a new local cluster from a backup, or print the steps for remote nodes

Security:
  holdfast keys list         list the API keys with their principals, roles and rules
  holdfast keys create PRINCIPAL ROLE [RULE...] [--ttl 90d]
                             create an API key and print it, once; roles are reader, writer, operator, admin, and metrics
                             for Prometheus. A rule such as lock:billing. or reader@*:shared. limits a role to a kind and a
                             prefix of names
  holdfast keys revoke KEY   revoke a key by its id
  holdfast keys mint         generate the initial admin key (holdfast.security.admin-key); needs no cluster
  holdfast certs DIR NODE[,HOST...]...
                             create a private certificate authority in DIR, unless there is one, and a certificate for each
                             node that is valid for these host names and addresses
  holdfast audit verify FILE...
                             verify the hash chain of an audit log and its rotated files, given in any order

Operation:
  holdfast events [PREFIX]   follow the event feed: changes of locks and all other resources
  holdfast load              show the load of each Raft group, and the busiest cache keys, queues and locks
  holdfast regions list                    list the regions, and which of them are preferred for leaders
  holdfast regions prefer REGION...        place the leaders in these regions, in order of preference
  holdfast regions clear                   allow leaders in any region
  holdfast doctor            check addresses, certificates, clocks and the key, and show the cluster's findings with remedies
  holdfast verify            compare the whole state of all replicas, and wait for the verdicts

Other:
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

actions_of() { # command; prints its actions, one per line
  client_help | awk -v command="$1" '$0 ~ /^  holdfast [a-z]+ [a-z]/ && $2 == command && !seen[$3]++ { print $3 }'
}

help_details() { # command, action
  case "$1 $2" in
    'queue create' | 'queue set')
      cat <<'TEXT'

Settings (queue describe shows their values):
  shards                     a number or "auto"; cannot be changed later
  visibility                 how long a received message is hidden, such as "30s"
  failuresMax, attemptsMax   failures and deliveries after which a message is dead-lettered
  backoff, backoffMax        the first and the longest delay after a failure
  onFailure                  "block", "skip" or "bury-group": what a failure does to the rest of its message group
  ttl, keepDead              how long ready and dead messages are kept; "0s" for no limit
  onExpiry                   "drop" or "bury"
  deduplicationMode          "window", for the duration in deduplication, or "pending"
  messagesMax, bytesMax, inFlightMax   limits of the whole queue
  groupMessagesMax           the limit of messages in each group
  topic, match               the topic to subscribe to, which cannot be changed later, and patterns: ["eu.*.paid","refund.#"]
  whenFull                   "reject" or "skip": what a full or paused subscription does with a publication
  groupConcurrency           messages in flight per group; makes groups unordered, and must be given at creation
  rate, groupRate            deliveries of the queue and of each group: {"count":100,"per":"1s","burst":10}

In queue set, null resets a setting, and a rate keeps the fields that you omit.

Example: holdfast queue set jobs '{"visibility":"2m","failuresMax":3}'
TEXT
      ;;
    'queue list')
      cat <<'TEXT'

Sort keys: name, topic, ready, inFlight, delayed, dead, bytes, oldestReadyMillis, oldestBlockedMillis and usedPercent.
A leading minus sorts in descending order.

Example: holdfast queue list --sort -dead
TEXT
      ;;
    'queue receive')
      cat <<'TEXT'

The command gets HOLDFAST_QUEUE, HOLDFAST_MESSAGE (the id), HOLDFAST_ATTEMPT, HOLDFAST_FENCE and HOLDFAST_SUBJECT.
HOLDFAST_SCHEDULE and HOLDFAST_SCHEDULED_AT identify the occurrence of a schedule.
TEXT
      ;;
    'schedule create')
      cat <<'TEXT'

  --cron       five fields, six with seconds, or a macro such as @daily
  --zone       the time zone of the expression; by default UTC
  --every      a fixed interval instead of an expression; at least 1s
  --overlap    whether to skip an occurrence while the previous message is unfinished (the default)
  --catch-up   how late a missed occurrence may still be sent

Example: holdfast schedule create reports nightly --cron '30 2 * * *' --zone Europe/Berlin '{"kind":"daily"}'
TEXT
      ;;
    'cache create' | 'cache set')
      cat <<'TEXT'

Settings (cache describe shows their values):
  maxBytes                   the size above which entries are evicted
  eviction                   "use" or "written": evict unused entries first, or the least recently written;
                             or, only at creation, "none": refuse writes above maxBytes
  ttl, negativeTtl           how long entries and negative entries are fresh, such as "5m"
  jitter                     the percentage by which a lifetime may be shortened at random
  staleWhileRevalidate, staleIfError   how long a stale entry may still be returned
  backing                    "none" or "redis"; cannot be changed later
  copies                     "all" or "leader-region": which nodes keep copies
  clientCopies               true if clients may keep copies

Example: holdfast cache set users '{"ttl":"10m"}'
TEXT
      ;;
    definitions\ *)
      cat <<'TEXT'

The file has the settings of queue create and cache create. Omitted settings are reset to their defaults,
except that a paused schedule stays paused, with a warning, unless the file has "paused": false.
  {"queues": {"jobs": {"ttl": "1d"}}, "caches": {"users": {}}, "semaphores": {"db": {"permits": 3}},
   "schedules": {"jobs": {"nightly": {"cron": "@daily", "message": {"text": "report"}}}}}
TEXT
      ;;
    lock\ *)
      cat <<'TEXT'

  --mode    shared (S), update (U) or exclusive (X, the default)
  --ttl     how long the lock outlives a crash of this program; at least 10s
  --wait    how long to wait for the lock; by default, not at all. A wait rejoins the end of the queue every 10 minutes

Exits with the command's code; with 75 if the lock was not acquired, and 76 if it was lost.
Example: holdfast lock nightly --wait 1h -- ./backup.sh
TEXT
      ;;
  esac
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
        help_details "$2" "${3:-}"
        exit 0
        ;;
    esac
  done
}

options_help() {
  cat <<'TEXT'
Options, before or after the command, as --name VALUE or --name=VALUE:
  -o, --output json|table   print the server's response unchanged, or print as on a terminal even in a pipe
  --context NAME            use this cluster
  --url URL[,URL...]        use these nodes
  --key-file FILE           read the API key from this file
  --ca FILE                 trust this CA certificate, for nodes that use https
TEXT
}

client_help() {
  cat <<'TEXT'
Locks, queues and caches of a Holdfast cluster.

  holdfast status            show the nodes, their zones and roles, the failures that the cluster survives, and rebalancing
  holdfast node remove NODE [--force] [--yes]
                             move the data off a node and remove it; --force: even if fewer than three voters remain
TEXT
  usage
  say "  holdfast version           show the version of this program; on a terminal, also its feature level"
  say
  options_help
  cat <<'TEXT'

Commands with --yes ask for confirmation without it. For help on one command: holdfast help queue set

Names, keys and messages may be any text; put a value that begins with a dash after --, as in: holdfast queue send jobs -- -5

Options default to HOLDFAST_URL, HOLDFAST_KEY (the API key itself) and HOLDFAST_CA, then to the current context.
If none is set, the node is http://127.0.0.1:8080.

Exit codes: 0 success, 1 failure, 2 invalid arguments, 69 cluster unavailable, 77 access denied. lock: the command's exit code; 75
if the lock was not acquired in time, 76 if it was lost while the command ran (the command is terminated). queue receive: the
command's exit code; 75 if there was no message. cache get: 75 if there is no value.
TEXT
}
