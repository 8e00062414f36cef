// Compares the public API with that of the latest release, and tests the comparison on edited copies.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { describe, PROJECT } from "./public-api.js";

type Edit = [file: string, from: string, to: string];

const BREAKS = join(PROJECT, "../../src/test/resources/releases/breaks.txt");
const brokenToday = await brokenStatements(PROJECT);

async function brokenStatements(directory: string): Promise<string[]> {
  const current = await describe(directory);
  const released = readFileSync(join(PROJECT, "test/released-api.txt"), "utf8").trim().split("\n");
  return released.filter((statement) => !current.has(statement));
}

async function brokenBy(edits: Edit[]): Promise<string[]> {
  const copy = mkdtempSync(join(PROJECT, "target/copy-"));
  try {
    for (const path of ["package.json", "dist"]) cpSync(join(PROJECT, path), join(copy, path), { recursive: true });
    for (const [file, from, to] of edits) {
      const text = readFileSync(join(copy, file), "utf8");
      assert(text.includes(from), `${file} lacks ${from}`);
      writeFileSync(join(copy, file), file.endsWith(".js") ? text.replaceAll(from, to) : text.replace(from, to));
    }
    return await brokenStatements(copy);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

function requireListed(broken: string[], breaks: string): void {
  const found = broken.map((statement) => `typescript: ${statement}`);
  const lines = breaks.split("\n").map((line) => line.trim());
  const listed = lines.filter((line) => line.startsWith("typescript: "));
  const unlisted = found.filter((line) => !listed.includes(line)).join("\n");
  const obsolete = listed.filter((line) => !found.includes(line)).join("\n");
  assert(!unlisted, `If these breaks are deliberate, add them below their upgrade step in ${BREAKS}:\n${unlisted}`);
  assert(!obsolete, `These entries match no difference; remove them from ${BREAKS}:\n${obsolete}`);
}

test("the released API has only the listed breaks", () => {
  requireListed(brokenToday, readFileSync(BREAKS, "utf8"));
});

test("a break passes only if it is listed", () => {
  const entry = "typescript: export value Topic";
  requireListed(["export value Topic"], `step: Use queues\n${entry}\npython: export Topic: Topic\n`);
  assert.throws(() => requireListed(["export value Topic"], ""), new RegExp(`add them .*\n${entry}`));
  assert.throws(() => requireListed([], entry), new RegExp(`remove them .*\n${entry}`));
});

test("incompatible changes are detected", async () => {
  const edits: Record<string, Edit> = {
    "package holdfast-client": ["package.json", "holdfast-client", "other"],
    "export value BusyError": ["dist/index.js", "BusyError", "Renamed"],
    "export type Member": ["dist/index.d.ts", "Member,", ""],
    "Cache.purge(...1) accepts string[]": ["dist/cache.d.ts", "purge(", "clear("],
    "Cache.get(2).signal accepts AbortSignal": ["dist/cache.d.ts", "?: Abortable", "?: { abort?: AbortSignal }"],
    'CacheSettings.backing accepts "redis"': ["dist/cache.d.ts", ' | "redis"', ""],
    "LockOptions.shared accepts true": ["dist/client.d.ts", "shared?", "read?"],
    "Holdfast.group requires (1)": ["dist/client.d.ts", "group(name: string", "group(name: string, size: number"],
    "Holdfast.lock returns Promise<Hold>": ["dist/client.d.ts", "Promise<Hold>", "Promise<Hold | undefined>"],
    "new Holdfast requires ()": ["dist/client.d.ts", "constructor(", "private constructor("],
    "Worker.close requires ()": ["dist/context.d.ts", "close(timeout?", "protected close(timeout?"],
    "Leader.term: bigint": ["dist/coordination.d.ts", "term: bigint", "term?: bigint"],
    "ClosedError extends HoldfastError": ["dist/errors.d.ts", "ClosedError extends HoldfastError", "ClosedError"],
    "Hold.token: bigint": ["dist/grants.d.ts", "token: bigint", "token: number"],
    "Rate requires (count)": ["dist/queue.d.ts", "count: number;", "count: number; unit: string;"],
  };
  const broken = await brokenBy(Object.values(edits));
  for (const statement of Object.keys(edits)) assert(broken.includes(statement), statement);
});

test("additions and internal changes pass", async () => {
  const broken = await brokenBy([
    ["dist/index.d.ts", "type LockOptions", "type LockOptions, Holdfast as Client"],
    ["dist/client.d.ts", "group(name: string", "ping(): void; group(id: string, size?: number"],
    ["dist/cache.d.ts", "jitter?: number", "region?: string; jitter?: number | string"],
    ["dist/coordination.d.ts", "term: bigint", "term: bigint; readonly since: Date"],
    ["dist/grants.d.ts", "claim: Claim, timeout: number", "claim: Claim"],
    ["dist/grants.d.ts", "requireHeld", "check"],
  ]);
  assert.deepEqual(broken, brokenToday);
});
