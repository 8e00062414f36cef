// The client in programs that replace globals, mix module formats, rename classes or trace their work.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-node";
import * as imported from "holdfast-client";
import { StubNode, until } from "./stub-node.js";

test("reads under a lock are current although the global fetch caches, as in Next.js", async (t) => {
  const original = fetch;
  const responses = new Map<string, Response>();
  t.mock.method(globalThis, "fetch", async (url: string, init: RequestInit) => {
    const response = responses.get(url) ?? (await original(url, init));
    if (init.method === "GET") responses.set(url, response);
    return response.clone();
  });
  await using node = await StubNode.start();
  for (const stored of [4, 5, 6]) {
    node.respond = ({ line }) => (line.startsWith("GET caches") ? stored : undefined);
    assert.equal((await node.client.withLock("a", {}, () => node.client.cache("c").get("k")))?.value, stored);
  }
});

test("import and require return the same classes", () => {
  const required = createRequire(import.meta.url)("holdfast-client");
  assert("BusyError" in required);
  for (const name of Object.keys(required)) assert.equal(Reflect.get(imported, name), required[name], name);
});

test("errors keep their names when the build for bundlers is minified", async (t) => {
  const copy = mkdtempSync(fileURLToPath(new URL("../minified-", import.meta.url)));
  t.after(() => rmSync(copy, { recursive: true }));
  cpSync(new URL("../../dist/esm", import.meta.url), copy, { recursive: true });
  const source = readFileSync(`${copy}/errors.js`, "utf8");
  writeFileSync(`${copy}/errors.js`, source.replaceAll(/export class (\w+)/g, "export const $1 = class M"));
  const minified = await import(pathToFileURL(`${copy}/index.js`).href);
  for (const name of Object.keys(imported).filter((each) => each.endsWith("Error"))) {
    assert.equal(new minified[name](1).name, name);
  }
});

test("a dropped client is reported, and ends its session unless it holds a grant", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  await using node = await StubNode.start();
  const options = { url: node.url, onWarning: (message: string) => node.warnings.push(message) };
  await (async () => new imported.Holdfast(options).withLock("a", {}, () => {}))();
  const hold = await (async () => new imported.Holdfast(options).lock("a"))();
  await until(() => collect() ?? (node.warnings.length === 2 && node.seen(/DELETE sessions/).length));
  assert.match(node.warnings.join(), /dropped without close/);
  assert(hold.held);
  await hold.release();
  await until(() => node.seen(/DELETE sessions/).length === 2);
});

test("a handler continues the trace of its sender, or else starts its own", async () => {
  const exporter = new InMemorySpanExporter();
  new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
  await using node = await StubNode.start({ requestsMax: 1 });
  const queue = node.client.queue("mail/eu");
  const active: unknown[] = [];
  const sender = await trace.getTracer("test").startActiveSpan("request", async (span) => {
    await Promise.all([queue.send(1), queue.sendAll([{ body: 1 }]), node.client.topic("t").publish(1)]);
    await queue.consume(({ attributes }) => {
      active.push(trace.getActiveSpan());
      assert(attributes.traceparent);
    });
    return span.spanContext();
  });
  const traceparent = `00-${sender.traceId}-${sender.spanId}-01`;
  assert.deepEqual(
    node.seen(/messages/).map(({ headers }) => headers.traceparent),
    Array(3).fill(traceparent),
  );
  node.enqueue(1, { attributes: { traceparent } });
  node.enqueue(1);
  await until(() => exporter.getFinishedSpans().length === 2);
  const [child, root] = exporter.getFinishedSpans();
  assert.deepEqual(active, [child, root]);
  assert.deepEqual([child?.name, child?.kind], ["process mail/eu", SpanKind.CONSUMER]);
  assert.equal(child?.parentSpanContext?.spanId, sender.spanId);
  assert.deepEqual([root?.parentSpanContext, root?.status.code], [undefined, SpanStatusCode.ERROR]);
});
