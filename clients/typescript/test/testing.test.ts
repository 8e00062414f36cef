// Tests the launcher with shell scripts in the place of Java.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startDisposableNode } from "holdfast-client/testing";

const directory = mkdtempSync(join(tmpdir(), "holdfast-"));
after(() => rmSync(directory, { recursive: true }));

function launching(script: string): { jar: string; java: string } {
  const java = join(directory, "java");
  writeFileSync(java, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { jar: "holdfast.jar", java };
}

test("a node gets its properties, and has ended after close", async () => {
  const options = launching('echo $$ "$@" >"$0.out"; echo [warning]; echo http://127.0.0.1:1; exec sleep 300');
  await using node = await startDisposableNode({ ...options, properties: { "a.b": 1 } });
  const output = readFileSync(`${options.java}.out`, "utf8");
  assert.equal(node.url, "http://127.0.0.1:1");
  assert.match(output, /-jar holdfast.jar disposable --a.b=1/);
  await node.close();
  assert.throws(() => process.kill(Number.parseInt(output, 10), 0), /ESRCH/);
});

test("a failed start names its cause", async () => {
  await assert.rejects(startDisposableNode({ jar: "" }), /HOLDFAST_JAR/);
  await assert.rejects(startDisposableNode({ jar: "a", java: join(directory, "none") }), /ENOENT.*HOLDFAST_JAVA_HOME/);
  await assert.rejects(startDisposableNode(launching("echo bad property >&2; exit 78")), /78.*bad property/s);
  await assert.rejects(startDisposableNode({ ...launching("exec sleep 300"), timeout: 50 }), /timed out/);
});
