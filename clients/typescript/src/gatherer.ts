// The fake timers of test frameworks replace the global timers.
import { setImmediate } from "node:timers/promises";

/** Lets the calls of one turn of the event loop share a request. No call waits for an earlier request. */
export class Gatherer<I, R> {
  readonly #open = new Map<string, { items: I[]; results: Promise<R[]> }>();

  /**
   * @param limit the number of items that fit into a request
   * @param send returns a result for each item, or none if the callers should send their own requests
   */
  constructor(
    private readonly limit: number,
    private readonly send: (items: I[]) => Promise<R[]>,
  ) {}

  /** Sends the item with the others of its group, and returns its result, if there is one. */
  async add(group: string, item: I): Promise<R | undefined> {
    let batch = this.#open.get(group);
    if (!batch || batch.items.length === this.limit) {
      const items: I[] = [];
      const results = setImmediate().then(() => {
        this.#open.delete(group);
        return this.send(items);
      });
      batch = { items, results };
      this.#open.set(group, batch);
    }
    const index = batch.items.push(item) - 1;
    return (await batch.results)[index];
  }
}
