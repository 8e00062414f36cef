import { randomBytes } from "node:crypto";
import { type Callbacks, requireFunction } from "./callbacks.js";
import type { Content } from "./content.js";
import type { Context } from "./context.js";
import type { Handler } from "./delivery.js";
import { Destination, type SendOptions } from "./destination.js";
import { UnavailableError } from "./errors.js";
import type { Session } from "./session.js";
import { requireOptions, segment } from "./values.js";
import { ignore, now } from "./waiting.js";
import { type Source, Worker, type WorkerOptions } from "./worker.js";

/** A subscription that stays full must not make its listener reload the state for each message. */
const SKIP_REPORT_MILLIS = 5000;

export interface PublishOptions extends SendOptions {
  subject?: string;
  /** Succeeds even if the topic has no subscription. */
  optional?: boolean;
  /** Fails with `subject-unmatched` if no subscription matches. */
  mandatory?: boolean;
}

export interface SubscribeOptions extends WorkerOptions {
  /** Patterns of subjects, in which `*` matches one word and `#` any number. */
  match?: string | readonly string[];
  /** Called if messages may have been missed: the subscription has skipped some, or was lost and has been renewed. */
  onGap?: () => unknown;
}

export class Topic<T = unknown> extends Destination {
  /** Sends to all matching queues or none, and returns their number. */
  async publish(body: T | Content, options: PublishOptions = {}): Promise<number> {
    return (await this.post<{ queues: number }>(body, options)).queues;
  }

  /** Starts a worker on a temporary queue, which gets every publication after this call has resolved. */
  async subscribe(handler: Handler<T>, options: SubscribeOptions = {}): Promise<Worker> {
    const { match = "#", onGap = ignore, ...rest } = requireOptions(options);
    requireFunction("onGap", onGap);
    const source = new TemporaryQueue(this.context, this.name, [match].flat(), onGap);
    return Worker.start(this.context, source, handler, rest);
  }
}

class TemporaryQueue implements Source {
  path = "";
  #session: Session | undefined;
  #exists = false;
  #existed = false;
  #skipped = "";
  #reportedSkipped = "";
  #nextSkipReport = 0;

  constructor(
    private readonly context: Context,
    private readonly topic: string,
    private readonly match: string[],
    private readonly onGap: () => unknown,
  ) {}

  prepare(callbacks: Callbacks): Promise<void> {
    return this.context.sequencer.run(this, async () => {
      const session = await this.context.session();
      if (session !== this.#session) {
        this.#session = session;
        this.#exists = false;
        this.path = `queues/${segment(this.topic)}.tmp-${randomBytes(8).toString("hex")}`;
      }
      if (!this.#exists) await this.#create(session, callbacks);
      if (this.#skipped !== this.#reportedSkipped && now() >= this.#nextSkipReport) await this.#reportSkips(callbacks);
    });
  }

  async #create(session: Session, callbacks: Callbacks): Promise<void> {
    const body = { topic: this.topic, match: this.match, session: session.id };
    const queue = await session.send<{ pendingShards?: number[]; warnings?: string[] }>({
      method: "PUT",
      path: this.path,
      body,
    });
    this.context.logWarnings(this.path, queue.warnings);
    if (queue.pendingShards?.length)
      throw new UnavailableError(`the data group of the topic ${this.topic} is unavailable`);
    this.#exists = true;
    this.#skipped = this.#reportedSkipped = "";
    if (this.#existed) {
      this.context.config.warn(`the subscription to ${this.topic} was renewed; messages may have been missed`);
      await callbacks.run("onGap", this.onGap);
    }
    this.#existed = true;
  }

  async #reportSkips(callbacks: Callbacks): Promise<void> {
    this.#reportedSkipped = this.#skipped;
    this.#nextSkipReport = now() + SKIP_REPORT_MILLIS;
    this.context.config.warn(`the subscription to ${this.topic} has skipped messages, because it was full or paused`);
    await callbacks.run("onGap", this.onGap);
  }

  onSkipped(count: string): void {
    this.#skipped = count;
  }

  onMissing(): void {
    this.#exists = false;
  }

  async dispose(): Promise<void> {
    await this.#session?.deliver({ method: "DELETE", path: this.path }).catch(ignore);
  }
}
