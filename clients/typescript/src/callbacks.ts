import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { types } from "node:util";
import { atMost, until } from "./waiting.js";

/** A callback that is still running this long after it has called `close` is assumed to await the result. */
const AWAITING_MILLIS = 1000;

interface Call {
  running: boolean;
  closing: boolean;
}

const enclosingCalls = new AsyncLocalStorage<Call[]>();

/** The running callbacks of the application that closing a client or an activity waits for. */
export class Callbacks {
  readonly #calls = new Set<Call>();

  /** @param client the callbacks of the whole client, if these belong to an activity */
  constructor(private readonly client?: Callbacks) {}

  /** Runs a callback in its own asynchronous context, so that what it enters is invisible to later ones. */
  async run<T>(name: string, callback: () => T): Promise<Awaited<T>> {
    const call = { running: true, closing: false };
    const owners = [this, this.client ?? this];
    for (const owner of owners) owner.#calls.add(call);
    try {
      const calls = [...currentCalls(), call];
      const scope = new AsyncResource("HoldfastCallback");
      const result = await scope.runInAsyncScope(() => enclosingCalls.run(calls, callback));
      rejectDeferred(name, result);
      return result;
    } finally {
      call.running = false;
      for (const owner of owners) owner.#calls.delete(call);
    }
  }

  /** Waits for a close. A callback waits only for the other callbacks, because the close waits for it in turn. */
  async awaitClose(closing: Promise<void>): Promise<void> {
    const callers = currentCalls().filter((call) => this.#calls.has(call));
    if (!callers.length) return closing;
    for (const call of callers) call.closing = true;
    let closed = false;
    const done = closing.finally(() => {
      closed = true;
    });
    await atMost(AWAITING_MILLIS, done);
    await until(() => closed || this.#calls.values().every((call) => call.closing), Infinity);
    if (!callers.some((call) => call.running)) await done;
  }
}

function currentCalls(): Call[] {
  return enclosingCalls.getStore()?.filter((call) => call.running) ?? [];
}

export function requireFunction(name: string, value: unknown): void {
  if (typeof value !== "function") throw new TypeError(`${name} must be a function, not ${typeof value}`);
  rejectDeferred(name, value);
}

/** Takes a callback or its result, and refuses work that has not run when the callback has returned. */
export function rejectDeferred(name: string, value: unknown): void {
  if (types.isGeneratorFunction(value) || types.isGeneratorObject(value)) {
    throw new TypeError(`${name} is a generator, whose body would not run; use a plain or async function`);
  }
  if (isObservable(value)) {
    throw new TypeError(`${name} returned an Observable, whose work would not run; return lastValueFrom(observable)`);
  }
  if (Array.isArray(value) && value.some(types.isPromise)) {
    throw new TypeError(`${name} returned promises, whose work may not have ended; return Promise.all(promises)`);
  }
}

/** Uses the marker by which libraries recognize each other's observables. Other objects have `subscribe` too. */
function isObservable(value: unknown): boolean {
  const marker = (Symbol as { observable?: symbol }).observable ?? "@@observable";
  return typeof (value as Record<PropertyKey, unknown> | undefined)?.[marker] === "function";
}
