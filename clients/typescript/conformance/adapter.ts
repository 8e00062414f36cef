// Maps the calls of the conformance suite to the public API: node adapter.js OPTIONS

import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import * as hf from "holdfast-client";

type Texts = "id" | "call" | "name" | "of" | "key" | "member" | "value" | "task" | "text" | "subject" | "match" | "by";

interface Call
  extends Record<Texts, string>,
    Partial<
      Record<"wait" | "lease" | "ttl" | "timeout" | "permits" | "concurrency" | "prefetch" | "handlerTimeout", number>
    >,
    Partial<
      Record<
        "kind" | "type" | "base64" | "group" | "guard" | "prefix" | "throw" | "ifVersion" | "native" | "each",
        string
      >
    > {
  messageId: string;
  url: string;
  count: number;
  json?: unknown;
  olderThan?: number;
  settings?: object;
  tags?: string[];
  attributes?: Record<string, string>;
  shared?: boolean;
  ifAbsent?: boolean;
  nested?: boolean;
  copies?: boolean;
  size?: number;
  keys?: string[];
  entries?: Call[];
}

const millis = (seconds?: number | "never") => (seconds === "never" ? Infinity : seconds && seconds * 1000);
const emit = (line: object) =>
  console.log(JSON.stringify(line, (_, value) => (typeof value === "bigint" ? String(value) : value)));

const options = JSON.parse(process.argv[2] ?? "");
const client = new hf.Holdfast({
  ...options,
  sessionTtl: millis(options.sessionTtl),
  requestTimeout: millis(options.requestTimeout),
  cacheTimeout: millis(options.cacheTimeout),
});
const handles = new Map<string | undefined, unknown>();
const journals = new Map<string, object[]>();
const calls = new Map<string, AbortController>();
const tasks: ((finish: Call) => void)[] = [];

/** Reports a callback and its cancellation, and stays in it until the runner finishes it. */
async function task(event: string, signal?: AbortSignal, fields?: object): Promise<unknown> {
  const task = String(tasks.length);
  signal?.addEventListener("abort", () => emit({ event: "cancelled", task }));
  emit({ event, task, ...fields });
  const finish = await new Promise<Call>((resolve) => tasks.push(resolve));
  if (finish.throw === "unprocessable") throw new hf.UnprocessableError();
  if (finish.throw) throw finish.throw === "later" ? new hf.RetryLaterError("1h") : new Error();
  return body(finish);
}

const NATIVE: Record<string, unknown> = {
  nan: { a: [NaN] },
  opaque: { a: [new Set([1])] },
  converted: { a: [new Date(0)] },
  surrogate: "a\ud800",
  deferred: { "@@observable": () => {} },
};

function body(c: Call): unknown {
  if (c.native) return NATIVE[c.native];
  if (c.size) return "x".repeat(c.size);
  if (c.type) return new hf.Content(Buffer.from(c.text), c.type);
  return c.base64 === undefined ? (c.json ?? c.text) : Buffer.from(c.base64, "base64");
}

function shown({ data, contentType, value }: hf.Content): object {
  return { base64: data.toBase64(), type: contentType, value: value === data ? undefined : value };
}

function keysOf({ keys, key, count }: Call): string[] {
  return keys ?? Array.from({ length: count }, (_, index) => key + index);
}

function handle(message: hf.Message): Promise<unknown> {
  const { id, attempt, fence, attributes, signal } = message;
  return task("message", signal, { messageId: id, attempt, fence, attributes, ...shown(message) });
}

/** Starts a worker of a history, whose jobs sleep and record their starts and ends. */
async function startJobs({ id, name, url, timeout, concurrency, prefetch }: Call): Promise<hf.Holdfast> {
  const journal = journals.get(name) ?? [];
  journals.set(name, journal);
  const run = async ({ value, attempt, signal }: hf.Message) => {
    const { job, millis, fails } = value as { job: number; millis: number; fails: boolean };
    journal.push({ worker: id, job, event: "started" });
    const event = await sleep(millis, fails && attempt === 1 ? "failed" : "finished", { signal }).catch(
      () => "cancelled",
    );
    journal.push({ worker: id, job, event });
    if (event === "failed") throw new Error();
  };
  const own = new hf.Holdfast({ url, requestTimeout: millis(timeout) });
  await own.queue(name).consume(run, { concurrency, prefetch });
  return own;
}

const work = ({ signal, token }: hf.Grant) => task("granted", signal, { token });

async function watch({ kind, name, prefix }: Call): Promise<void> {
  const report = (items: Iterable<{ value: unknown }>) =>
    emit({ event: "state", values: Array.from(items, (item) => item.value) });
  if (kind === "election") for await (const leader of client.election(name).watch()) report(leader ? [leader] : []);
  if (kind === "group") for await (const members of client.group(name).watch()) report(members);
  if (kind === "cache") for await (const entries of client.cache(name).watch(prefix)) report(entries.values());
}

function load({ id, name, key, ttl, tags, nested }: Call, signal: AbortSignal): Promise<unknown> {
  const get = (loader: () => unknown) => client.cache(name).getOrLoad(key, loader, { ttl: millis(ttl), tags, signal });
  const aborted = once(signal, "abort");
  const loader = () =>
    Promise.race([task("loading", undefined, { of: id }), aborted.then(() => signal.throwIfAborted())]);
  return get(nested ? () => get(loader) : loader);
}

function operations(c: Call, signal: AbortSignal): Record<string, () => unknown> {
  const { name, key, value, tags } = c;
  const waiting = { wait: millis(c.wait), signal };
  const lease = millis(c.lease);
  const ifVersion = c.ifVersion ? BigInt(c.ifVersion) : undefined;
  const target = <T>(id: string | undefined) => handles.get(id) as T;
  const keep = (handle: unknown) => void handles.set(c.id, handle);
  const granted = (grant: hf.Grant) => {
    keep(grant);
    grant.signal.addEventListener("abort", () => emit({ event: "lost", of: c.id }));
    return { token: grant.token };
  };
  return {
    lock: async () => granted(await client.lock(name, { ...waiting, lease, shared: c.shared })),
    permits: async () => granted(await client.semaphore(name).acquire({ ...waiting, permits: c.permits })),
    campaign: async () => granted(await client.election(name).campaign({ ...waiting, value })),
    withLock: () => client.withLock(name, {}, work),
    held: () => ({ held: target<hf.Grant>(c.of).held }),
    release: () => target<hf.Grant>(c.of).release(),
    extend: () => target<hf.Hold>(c.of).extend(lease ?? 0),
    proclaim: () => target<hf.Leadership>(c.of).proclaim(value),
    update: () => target<hf.Membership>(c.of).update(value),
    participate: async () => keep(await client.election(name).participate(work)),
    join: async () => keep(await client.group(name).join(c.member, value)),
    watch: () => watch(c),
    create: async () => ({
      created: await client[c.kind as "queue" | "cache"](name).create(c.settings ?? { ttl: millis(c.ttl) }),
    }),
    send: async () => {
      await client
        .queue(name)
        .send(body(c), { group: c.group, attributes: c.attributes, ttl: millis(c.ttl), guard: target(c.guard) });
    },
    sendAll: async () => {
      const message = { body: body(c), group: c.group, attributes: c.attributes };
      return { count: (await client.queue(name).sendAll(Array(c.count).fill(message))).length };
    },
    peek: () => client.queue(name).peek(c.messageId),
    purgeQueue: async () => ({ count: await client.queue(name).purge({ olderThan: millis(c.olderThan) }) }),
    burst: async () => ({
      count: (await Promise.all(Array.from({ length: c.count }, operation(c.each, c, signal)))).length,
    }),
    consume: async () =>
      keep(
        await client.queue(name).consume(handle, {
          concurrency: c.concurrency,
          prefetch: c.prefetch,
          handlerTimeout: millis(c.handlerTimeout),
        }),
      ),
    startJobs: async () => keep(await startJobs(c)),
    stopJobs: () => target<hf.Holdfast>(c.of).close("1m"),
    journal: () => ({ entries: journals.get(name) }),
    serve: async () => {
      const terminated = once(process, "SIGTERM");
      await using _ = await client.queue(name).consume(handle);
      await terminated;
    },
    drain: async () => keep(await client.queue(name).consume(() => {}, { concurrency: 100 })),
    memory: async () => {
      // Buffers are freed only after a collection.
      for (let round = 0; round < 3; round++) await new Promise((resolve) => setTimeout(resolve, 100, gc?.()));
      const { heapUsed, external } = process.memoryUsage();
      return { bytes: heapUsed + external };
    },
    publish: async () => ({ queues: await client.topic(name).publish(body(c), { subject: c.subject }) }),
    subscribe: async () =>
      keep(await client.topic(name).subscribe(handle, { match: c.match, onGap: () => emit({ event: "gap" }) })),
    get: async () => {
      const entry = await (c.copies ? client.cache(name).withLocalCopies() : client.cache(name)).get(key);
      return entry && { ...shown(entry), version: entry.version };
    },
    set: async () => ({
      done: await client.cache(name).set(key, body(c), { ttl: millis(c.ttl), tags, ifVersion, ifAbsent: c.ifAbsent }),
    }),
    delete: async () => ({ done: await client.cache(name).delete(key, { ifVersion }) }),
    // With a signal, each increment of a burst is a request, which the scenarios about connections need.
    increment: async () => ({ value: await client.cache(name).increment(key, BigInt(c.by), { signal }) }),
    touch: async () => ({ done: await client.cache(name).touch(key, { ttl: millis(c.ttl) }) }),
    purge: () => client.cache(name).purge(...(tags ?? [])),
    remove: async () => ({ existed: await client.cache(name).remove(key) }),
    setMany: async () => {
      const given = c.entries ?? keysOf(c).map((key) => ({ ...c, key }));
      const entries = given.map((entry) => ({ key: entry.key, value: body(entry) }));
      try {
        await client.cache(name).setMany(entries, { ttl: millis(c.ttl), tags });
        return { refused: [] };
      } catch (error) {
        if (!(error instanceof hf.BatchError)) throw error;
        return { refused: entries.map(({ key }) => key).filter((key) => !error.results.includes(key)) };
      }
    },
    getMany: async () => {
      const found = await client.cache(name).getMany(keysOf(c));
      const entries = c.keys && Object.fromEntries(Array.from(found, ([key, entry]) => [key, shown(entry)]));
      return { count: found.size, entries };
    },
    deleteMany: async () => ({ count: (await client.cache(name).deleteMany(keysOf(c))).size }),
    clear: () => client.cache(name).clear(),
    deletePrefix: async () => ({ count: await client.cache(name).deletePrefix(String(c.prefix)) }),
    keys: async () => {
      const keys: string[] = [];
      for await (const key of client.cache(name).keys(c.prefix)) keys.push(key);
      return { count: keys.length, keys };
    },
    load: async () => ({ value: await load(c, signal) }),
    finish: () => tasks[Number(c.task)]?.(c),
    cancel: () => calls.get(c.of)?.abort(),
    close: () => (c.of ? target<hf.Worker>(c.of) : client).close(millis(c.timeout ?? 60)),
  };
}

function operation(name: string | undefined, c: Call, signal: AbortSignal): () => unknown {
  const found = operations(c, signal)[String(name)];
  if (!found) throw new Error(`unknown call ${name}`);
  return found;
}

function codeOf(error: unknown): string {
  if (error instanceof hf.BusyError) return "busy";
  if (error instanceof hf.GrantLostError) return "grant-lost";
  if (error instanceof hf.HoldfastError) return error.code;
  if (error instanceof DOMException && error.name === "AbortError") return "cancelled";
  return error instanceof TypeError ? "invalid-argument" : "thrown";
}

createInterface(process.stdin).on("line", async (line) => {
  const c: Call = JSON.parse(line);
  const controller = new AbortController();
  calls.set(c.id, controller);
  try {
    emit({ id: c.id, ...((await operation(c.call, c, controller.signal)()) as object) });
  } catch (error) {
    emit({ id: c.id, error: codeOf(error), message: String(error) });
  }
});
emit({ event: "ready" });
