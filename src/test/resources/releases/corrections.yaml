# What a released version answered wrongly, and what is answered now. The build sends the requests of each release
# to today's server, opens their data and compares their API documents: whatever differs and is not listed here is a failure.
# Nothing belongs here that a correct program could have relied on.
#
# request: what was asked: "locks.http: title of the request", "expected.tsv: title of the row" for the data directories,
#          "openapi.json: operation id" for the document, or "openapi.json: any operation";
#          "not recorded: description" for a request that none of these files contains
# old:     the expectation as it stands in that file, without "??"; for the document, the line that the test shows
# new:     what is expected instead, in the same form, or "nothing"
# reason:  why the old answer was wrong

- request: 'openapi.json: acquireLock'
  old: 'request field permits'
  new: 'request field mode'
  reason: The document showed the request of a semaphore. The server has always refused the field for a lock.

- request: 'openapi.json: releaseLock'
  old: 'request field permits'
  new: 'request field all'
  reason: The same.

- request: 'expected.tsv: an entry with tags and windows'
  old: 'header:max-age='
  new: 'header:Cache-Control: no-cache'
  reason: Browsers and proxies kept the entry for that long, and showed it when it was changed or deleted.

- request: 'expected.tsv: an entry with tags and windows'
  old: 'header:stale-while-revalidate=30'
  new: 'header:Cache-Status: '
  reason: The same; how long an entry lives on stands in Cache-Status.

- request: 'openapi.json: any operation'
  old: 'code wait-timeout with status 408'
  new: 'code wait-timeout with status 409'
  reason: Browsers and other clients repeat a request that is answered 408 by themselves, and then wait once more.

- request: 'locks.http: Waiting ends in time, here after a second'
  old: 'status == 408'
  new: 'status == 409'
  reason: The same.

- request: 'locks.http: A body of another type'
  old: 'status == 415'
  new: 'status == 400'
  reason: JSON is taken whatever its type says, so that curl -d works; what is no JSON is a body that cannot be read.

- request: 'locks.http: A name with a blank in it'
  old: 'status == 400'
  new: 'status == 200'
  reason: Names are any text.

- request: 'locks.http: A name with a blank in it'
  old: 'body code == bad-request'
  new: 'body state == FREE'
  reason: The same.

- request: 'openapi.json: keepSessionAlive'
  old: 'header parameter If-Fence'
  new: 'nothing'
  reason: The operation is not decided in the log and ignored the condition; it is refused now.

- request: 'openapi.json: restoreMirror'
  old: 'header parameter If-Fence'
  new: 'nothing'
  reason: The same.

- request: 'openapi.json: discardMirror'
  old: 'header parameter If-Fence'
  new: 'nothing'
  reason: The same.

- request: 'not recorded: a body with members for an operation that takes none'
  old: 'carried out'
  new: '400'
  reason: The members were ignored, so a clear with tags emptied the whole cache.

- request: 'not recorded: a condition, Holdfast-* or cache header that the operation does not read'
  old: 'carried out'
  new: '400'
  reason: The header was ignored, so the request did something else than it asked for.

- request: 'not recorded: define a semaphore that exists, with If-None-Match: *'
  old: '200, resized'
  new: '412 version-differs'
  reason: The condition was ignored.

- request: 'not recorded: If-Match with the weak form of the present ETag'
  old: '412'
  new: 'carried out'
  reason: A proxy that compresses weakens the tag, and the client could never succeed.

- request: 'not recorded: a wait or poll of more than 45 s'
  old: 'held for up to 60 s'
  new: 'ends after 45 s'
  reason: Proxies with default settings gave up first, and marked the node as dead.

- request: 'not recorded: a change at a follower with X-Forwarded-For or Forwarded'
  old: '307'
  new: 'forwarded to the leader'
  reason: The redirect led to an address behind the proxy.

- request: 'not recorded: a write with a fill lease from before the cache was deleted'
  old: '201'
  new: '412 fill-lease-void'
  reason: It wrote an outdated value.

- request: 'not recorded: a value larger than a share of maxBytes'
  old: '201, and all entries evicted'
  new: '413'
  reason: The value could never be kept.

- request: 'not recorded: an increment of a stale entry'
  old: 'adds to the stale value'
  new: 'starts from 0'
  reason: A counter went on counting after its time.

- request: 'not recorded: a write with absent and a value'
  old: 'the value is dropped'
  new: '400'
  reason: The value was ignored.

- request: 'not recorded: a cache batch with a repeated or malformed key'
  old: '400 for all'
  new: '400 for that item'
  reason: Each item has a status of its own.

- request: 'not recorded: a settlement with a malformed receipt'
  old: '400 for all'
  new: 'invalid for that receipt'
  reason: The same.

- request: 'not recorded: a message larger than a share of bytesMax'
  old: '429'
  new: '413'
  reason: No retry can succeed.

- request: 'not recorded: a raw receive of a message whose attributes do not fit into headers'
  old: '500, and an attempt counted'
  new: '406'
  reason: Nobody had the receipt.

- request: 'not recorded: a visibility timeout of a batch of one group'
  old: 'a failure of each message'
  new: 'a failure of the first'
  reason: A poison message made dead letters of messages that no consumer had reached.

- request: 'not recorded: a change of keepDead'
  old: 'applies to later dead letters'
  new: 'applies to all'
  reason: Raising it did not save the dead letters that existed.

- request: 'not recorded: a dead letter that is deleted by keepDead'
  old: 'counted as expired'
  new: 'counted as deadExpired'
  reason: Its time to live had not ended.

- request: 'not recorded: a late acknowledgement of a message that its timeout made a dead letter'
  old: '410'
  new: '204'
  reason: Finished work stayed a dead letter.

- request: 'not recorded: a redrive with the reason of a failure'
  old: 'matches nothing'
  new: 'matches the last failure'
  reason: The reason that a consumer sent could not be found.

- request: 'not recorded: a redrive of a message with its own time to live'
  old: 'never expires'
  new: 'expires after that time'
  reason: The time to live was lost.

- request: 'not recorded: limits and the rate of a redrive with several shards'
  old: 'rounded up in each shard'
  new: 'exact; 400 for a limit below the number of shards'
  reason: With four shards, a limit of 1 allowed 4.

- request: 'not recorded: message groups that differ in Unicode normal form'
  old: 'two groups'
  new: 'one group'
  reason: They looked the same and were delivered concurrently.

- request: 'not recorded: scheduled messages and entries after an outage'
  old: 'late by its length'
  new: 'on time'
  reason: An entry was shown as fresh after its expiry.

- request: 'not recorded: events since the newest id, after a restart'
  old: '410'
  new: '200'
  reason: The reader had missed nothing.

- request: 'not recorded: an event stream with a Last-Event-ID that is too old'
  old: '410'
  new: '200 with an event of the type gap'
  reason: A browser does not reconnect after 410.

- request: 'not recorded: metrics, with a key that has rules but not metrics:'
  old: '200'
  new: '403'
  reason: They name the queues and caches of other tenants.

- request: 'not recorded: a new key with a rule of an unknown kind'
  old: '201'
  new: '400'
  reason: The rule had no effect.

- request: 'not recorded: the first start of a node with an unknown holdfast.* property'
  old: 'starts'
  new: 'exit code 78'
  reason: A misspelt list of members formed a second cluster.

- request: 'not recorded: the start of a node that has required authentication, without the property'
  old: 'starts without authentication'
  new: 'exit code 78'
  reason: It served all data to anybody.

- request: 'not recorded: holdfast queue create or cache create without settings, for an existing name'
  old: 'resets all settings'
  new: 'keeps them'
  reason: Nothing asked for that.

- request: 'not recorded: a command with --help or an unknown option'
  old: 'carried out, with the option as a name'
  new: 'the help, or exit code 2'
  reason: It did something else than was asked.

- request: 'not recorded: the chart with an ingress or gateway and without secure.enabled'
  old: 'rendered'
  new: 'refused unless publishWithoutAuthentication is set'
  reason: It published a cluster in which everybody is an administrator.
