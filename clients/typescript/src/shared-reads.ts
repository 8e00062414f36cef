import { owned } from "./connections.js";
import { Content } from "./content.js";
import type { Reply } from "./transport.js";
import { abortable, atMost, ignore } from "./waiting.js";

/** How long a read waits for the previous one, whose node may be frozen. */
const PREVIOUS_READ_MILLIS = 50;

interface Read {
  reply: Promise<Reply>;
  abandoned: AbortController;
  /** How many callers are waiting for the reply. */
  callers: number;
  isSent: boolean;
  isLeaseTaken: boolean;
}

/**
 * Lets the callers that load one entry share the request that looks it up. A caller joins only a request that has not
 * been sent, because an earlier one could return a value that was replaced before the call.
 */
export class SharedReads {
  /** By the path of the entry. */
  readonly #latest = new Map<string, Read>();

  /** Returns a reply with its own bytes. Only one caller gets its fill lease. */
  async read(path: string, send: (signal: AbortSignal) => Promise<Reply>, signal?: AbortSignal): Promise<Reply> {
    signal?.throwIfAborted();
    const latest = this.#latest.get(path);
    const read = latest?.callers && !latest.isSent ? latest : this.#schedule(path, send, latest);
    read.callers++;
    let reply: Reply;
    try {
      reply = await abortable(read.reply, signal);
    } finally {
      if (!--read.callers && signal?.aborted) read.abandoned.abort();
    }
    const { header, content } = reply;
    const hidesLease = read.isLeaseTaken;
    read.isLeaseTaken = true;
    return {
      ...reply,
      header: (name) => (hidesLease && name === "Fill-Lease" ? undefined : header(name)),
      content: new Content(owned(content.data), content.contentType),
    };
  }

  #schedule(path: string, send: (signal: AbortSignal) => Promise<Reply>, previous: Read | undefined): Read {
    const turn = previous ? atMost(PREVIOUS_READ_MILLIS, previous.reply.catch(ignore)) : Promise.resolve();
    const reply = turn
      .then(() => {
        read.isSent = true;
        return send(read.abandoned.signal);
      })
      .finally(() => {
        if (this.#latest.get(path) === read) this.#latest.delete(path);
      });
    const read: Read = { reply, abandoned: new AbortController(), callers: 0, isSent: false, isLeaseTaken: false };
    this.#latest.set(path, read);
    return read;
  }
}
