// The idempotency keys of writes. An action that is repeated after an unknown outcome sends the same keys again.

const newKey = () => Array.from(crypto.getRandomValues(new Uint32Array(4)), part => part.toString(36)).join('-');

/** Whether a write with this status must be repeated under its key; 0 is no response. @param {number} status */
export const isRepeatable = status => [0, 408, 429].includes(status) || status >= 500;

/** The attempt in progress. Its dialog is modal, so all writes belong to it. @type {ActionKeys | null} */
let active = null;

/** The keys of the writes of one action, across its attempts. */
export class ActionKeys {
  /**
   * By request and occurrence, because an action may send the same request several times.
   * @type {Map<string, string>}
   */
  #keys = new Map();
  /** The requests of the current attempt. @type {string[]} */
  #sent = [];

  /**
   * Runs one attempt. The server records a rejection under its key, so the rejected write gets a new one.
   * @template T
   * @param {() => Promise<T>} action
   */
  async attempt(action) {
    this.#sent = [];
    active = this;
    try {
      return await action();
    } catch (error) {
      if (!isRepeatable(/** @type {{status: number}} */ (error).status)) {
        this.#keys.delete(this.#last());
      }
      throw error;
    } finally {
      active = null;
    }
  }

  /** @param {string} request */
  keyFor(request) {
    this.#sent.push(request);
    const id = this.#last();
    const key = this.#keys.get(id) ?? newKey();
    this.#keys.set(id, key);
    return key;
  }

  #last() {
    const request = this.#sent.at(-1);
    return `${this.#sent.filter(one => one === request).length} ${request}`;
  }
}

/** @param {string} request everything that the server compares between a write and its repetition */
export const idempotencyKey = request => active?.keyFor(request) ?? newKey();
