/// <reference lib="es2022.error" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />

import Keyv, { type KeyvOptions } from "keyv";
import type { Holdfast } from "./client.js";
import type { ClientOptions } from "./config.js";
import { KeyvHoldfast, type KeyvHoldfastOptions } from "./keyv-store.js";
import { requireOptions } from "./values.js";
import { ignore } from "./waiting.js";

export { KeyvHoldfast, type KeyvHoldfastOptions };

/** The options of Keyv, such as `namespace` and `ttl`, and those of the store. */
export interface CreateKeyvOptions extends Omit<KeyvOptions, "store">, KeyvHoldfastOptions {
  /** Whether a failed call throws, instead of returning a miss or false. Keyv 6 does not declare this option. */
  throwOnErrors?: boolean;
}

/**
 * Returns a `Keyv` with its own store on a cache, for example for the `stores` of cache-manager.
 *
 * @param holdfast a client, or the options of a client that the store creates
 */
// biome-ignore lint/suspicious/noExplicitAny: the default of Keyv, which cache-manager requires
export function createKeyv<Value = any>(
  holdfast: Holdfast | ClientOptions,
  cacheName: string,
  options: CreateKeyvOptions = {},
): Keyv<Value> {
  // Other packages, such as ESLint, install Keyv 4.
  if (!Keyv.prototype.setMany) throw new TypeError("the installed Keyv is too old; run npm install keyv@5");
  const { settings, localCopies, ...keyvOptions } = requireOptions(options);
  const store = new KeyvHoldfast(holdfast, cacheName, { settings, localCopies });
  // The store adds the namespace to each key.
  const keyv = new Keyv<Value>({ useKeyPrefix: false, ...keyvOptions, store });
  // Keyv 5 passes a deletion to the store at once, so one that the store has seen precedes this write.
  const set = keyv.set.bind(keyv);
  keyv.set = (key: string, ...rest: [unknown, number?]) => {
    store.expectWrite(key);
    return set(key, ...rest);
  };
  if (typeof keyv.generateIterator === "function") {
    // Keyv 5 attaches an iterator only to the stores that it knows by name.
    keyv.iterator = keyv.generateIterator(() => store.iterator());
  } else {
    // Keyv 6 expects a result for each key, and throws in an outage unless it has a listener.
    Object.assign(store, { deleteMany: store.deleteEach });
    if (!options.throwOnErrors) keyv.on("error", ignore);
  }
  return keyv;
}
