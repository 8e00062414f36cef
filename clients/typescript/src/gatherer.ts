import * as timers from "node:timers/promises";

// Fake timers replace the global function, and those of `node:test` also this one, while a test runs.
const nextTurn = timers.setImmediate;

/** Lets the calls of one turn of the event loop share a request. No call waits for an earlier request. */
export class Gatherer<I, R> {
  readonly #open = new Map<string, { items: I[]; results: Promise<(R | undefined)[]> }>();

  /**
   * @param limit the number of items that fit into a request
   * @param send returns the results in the order of the items. A caller without a result sends its own request
   */
  constructor(
    private readonly limit: number,
    private readonly send: (items: I[]) => Promise<(R | undefined)[]>,
  ) {}

  /** Sends the item with the others of its group, and returns its result, if there is one. */
  async add(group: string, item: I): Promise<R | undefined> {
    let batch = this.#open.get(group);
    if (!batch || batch.items.length === this.limit) {
      const items: I[] = [];
      const results = nextTurn().then(() => {
        this.#open.delete(group);
        return items.length > 1 ? this.send(items) : [];
      });
      batch = { items, results };
      this.#open.set(group, batch);
    }
    const index = batch.items.push(item) - 1;
    return (await batch.results)[index];
  }
}
