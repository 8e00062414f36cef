// Times the rows of a program for ProgramDriver.java, which describes the commands.

/// <reference types="node" />

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

/** @typedef {() => Promise<unknown>} Operation */
/**
 * Returns the operation of a feature and size, if there is one. The stack is disposed after the trial.
 * @typedef {(feature: string, size: number, stack: AsyncDisposableStack) => Promise<Operation | undefined>} Rows
 */

export const TEXT = readFileSync("docs/openapi.json", "utf8");
export const ITEM = TEXT.slice(0, 100);
export const ENTRY = TEXT.slice(0, 1000);

/** Loads a package that bench/prepare installs, and that the type check therefore does not have. */
export const load = createRequire(import.meta.url);

/** @type {(prefix: string, count: number) => string[]} */
export const keys = (prefix, count) => Array.from({ length: count }, (_, number) => `${prefix}${number}`);

/** @type {(length: number, result: ArrayLike<unknown> | undefined) => void} */
export const expect = (length, result) => assert.equal(result?.length, length);

/** @type {(callers: number, call: (caller: number) => Promise<unknown>) => Operation} */
export const concurrently = (callers, call) => () =>
  Promise.all(Array.from({ length: callers }, (_, caller) => call(caller)));

/** Lets a sender wait until its messages have been handled. */
export class Arrivals {
  #missing = 0;
  #finish = () => {};

  /** @type {(count: number) => Promise<void>} */
  expect(count) {
    this.#missing = count;
    return new Promise((resolve) => {
      this.#finish = resolve;
    });
  }

  add() {
    if (--this.#missing === 0) this.#finish();
  }
}

/** @type {(operation: Operation, millis: number) => Promise<number>} */
async function medianMillis(operation, millis) {
  const times = [];
  const end = performance.now() + millis;
  do {
    const start = performance.now();
    await operation();
    times.push(performance.now() - start);
  } while (performance.now() < end);
  return Float64Array.from(times).sort()[times.length >> 1];
}

/** @param {Rows} rows */
export async function serve(rows) {
  let stack = new AsyncDisposableStack();
  let operation;
  for await (const line of createInterface(process.stdin)) {
    const [command, argument, size] = line.split(" ");
    try {
      if (command === "prepare") {
        stack = new AsyncDisposableStack();
        operation = await rows(argument, Number(size), stack);
        console.log(operation ? "ok" : "none");
      } else if (command === "time" && operation) {
        console.log(await medianMillis(operation, Number(argument)));
      } else {
        await stack.disposeAsync();
        console.log("ok");
      }
    } catch (error) {
      console.error(error);
      console.log("failed");
    }
  }
}
