import { acquire, type WaitOptions } from "./acquisition.js";
import { requireFunction } from "./callbacks.js";
import { type Claim, ELECTION, SEMAPHORE } from "./claim.js";
import type { CloseDeadline } from "./close-deadline.js";
import { Activity, type Context, Handle } from "./context.js";
import { BusyError } from "./errors.js";
import { Hold, holding, Leadership } from "./grants.js";
import type { Session } from "./session.js";
import type { Request } from "./transport.js";
import { type Duration, known, requireOptions, segment } from "./values.js";
import { type Abortable, ignore, pause } from "./waiting.js";

export interface PermitOptions extends WaitOptions {
  /** The default is 1. */
  permits?: number;
  lease?: Duration;
}

export interface Leader {
  readonly candidate: string;
  readonly value: string;
  readonly term: bigint;
}

export interface Member {
  readonly name: string;
  readonly value: string;
  readonly joined: bigint;
}

interface ElectionState {
  version: string;
  leader?: { candidate: string; value?: string; term: string } | null;
}

interface GroupPage {
  version: string;
  members: { member: string; value?: string; joined: string }[];
  cursor?: string | null;
}

export class Semaphore extends Handle {
  /** Creates the semaphore unless it exists, and returns whether it did. */
  create(permits: number): Promise<boolean> {
    return this.context.create(this.path, { permits });
  }

  /** Creates or resizes the semaphore. */
  define(permits: number): Promise<void> {
    return this.context.define(this.path, { permits });
  }

  async acquire(options: PermitOptions = {}): Promise<Hold> {
    requireOptions(options, "options, such as { permits: 2 }");
    return new Hold(await acquire(this.context, SEMAPHORE, this.name, { ...options }), this.context.config.timeout);
  }
}

export class Election extends Handle {
  /** Becomes the leader for one term, and publishes `value`. */
  async campaign(options: WaitOptions & { value?: string } = {}): Promise<Leadership> {
    return new Leadership(
      await acquire(this.context, ELECTION, this.name, { ...requireOptions(options) }),
      this.context.config.timeout,
    );
  }

  /** Runs `work` in each term; it must end when its `signal` aborts. Then resigns and campaigns again. */
  async participate(work: (term: Leadership) => unknown, options: { value?: string } = {}): Promise<Candidacy> {
    requireFunction("work", work);
    const { value } = known(options, "value");
    return Candidacy.start(
      this.context,
      (waiting) => acquire(this.context, ELECTION, this.name, { ...waiting, value }),
      work,
    );
  }

  async leader(): Promise<Leader | undefined> {
    return leaderOf(await this.context.transport.json({ method: "GET", path: this.path }));
  }

  /** Yields the leader now and after changes, until the client is closed. It may skip short-lived states. */
  watch(options: Abortable = {}): AsyncGenerator<Leader | undefined, void> {
    return this.context.watch(
      { method: "GET", path: this.path },
      async (state: ElectionState) => [state.version, leaderOf(state)],
      options,
    );
  }
}

function leaderOf({ leader }: ElectionState): Leader | undefined {
  return leader ? { candidate: leader.candidate, value: leader.value ?? "", term: BigInt(leader.term) } : undefined;
}

type Campaign = (options: WaitOptions) => Promise<Claim>;

export class Candidacy extends Activity {
  #term: Claim | undefined;
  #loop = Promise.resolve();

  /** @internal */
  static start(context: Context, campaign: Campaign, work: (term: Leadership) => unknown): Promise<Candidacy> {
    const candidacy = new Candidacy(context, "Candidacy");
    return candidacy.started(candidacy.#begin(campaign, work));
  }

  async #begin(campaign: Campaign, work: (term: Leadership) => unknown): Promise<void> {
    try {
      this.#term = await campaign({ wait: 0, signal: this.stopping });
    } catch (error) {
      if (!(error instanceof BusyError)) throw error;
    }
    this.#loop = this.#run(campaign, work);
  }

  async #run(campaign: Campaign, work: (term: Leadership) => unknown): Promise<void> {
    const lead = (term: Leadership) => this.callbacks.run("work", () => work(term));
    while (this.#term || !this.stopping.aborted) {
      try {
        this.#term ??= await campaign({ signal: this.stopping });
        await holding(new Leadership(this.#term, this.context.config.timeout), this.stopping.aborted ? ignore : lead);
      } catch (error) {
        if (!this.stopping.aborted) this.context.config.warn("a term or campaign has failed", error);
      }
      this.#term = undefined;
      await pause(1000, this.stopping);
    }
  }

  protected stop(deadline: CloseDeadline): Promise<void> {
    this.#term?.work.abort(this.stopping.reason);
    return deadline.waitFor(this.#loop);
  }
}

export class Group extends Handle {
  /** Lists a member until the membership is closed. After a lost session, it rejoins. */
  async join(member: string, value = ""): Promise<Membership> {
    return Membership.start(this.context, `${this.path}/members/${segment(member)}`, value);
  }

  /** Returns the members in the order in which they joined. */
  async members(): Promise<Member[]> {
    return this.#readAll(await this.context.transport.json({ method: "GET", path: this.path }));
  }

  /** Yields the members now and after changes, until the client is closed. It may skip short-lived states. */
  watch(options: Abortable = {}): AsyncGenerator<Member[], void> {
    return this.context.watch(
      { method: "GET", path: this.path },
      async (page: GroupPage) => [page.version, await this.#readAll(page)],
      options,
    );
  }

  async #readAll(first: GroupPage): Promise<Member[]> {
    const found = new Map<string, Member>();
    for (let page = first; ;) {
      for (const { member, value, joined } of page.members) {
        found.delete(member); // it may have rejoined between two pages
        found.set(member, { name: member, value: value ?? "", joined: BigInt(joined) });
      }
      if (!page.cursor) return [...found.values()];
      page = await this.context.transport.json({ method: "GET", path: this.path, query: { cursor: page.cursor } });
    }
  }
}

/** The requests of one member name run in sequence, so that a late departure cannot remove its successor. */
export class Membership extends Activity {
  #value = "";
  #session: Session | undefined;
  #latest: Request | undefined;

  private constructor(
    context: Context,
    private readonly path: string,
  ) {
    super(context, "Membership");
  }

  /** @internal */
  static start(context: Context, path: string, value: string): Promise<Membership> {
    const membership = new Membership(context, path);
    return membership.started(membership.#put(value).then((session) => void membership.#rejoin(session)));
  }

  /** Changes the published value. */
  async update(value: string): Promise<void> {
    await this.#put(value);
  }

  #put(changed?: string): Promise<Session> {
    return this.context.sequencer.run(this.path, async () => {
      const value = changed ?? this.#value;
      this.#session = await this.context.session(this.stopping);
      this.#latest = { method: "PUT", path: this.path, body: { session: this.#session.id, value } };
      await this.#session.send(this.#latest);
      this.#value = value;
      return this.#session;
    });
  }

  async #rejoin(first: Session): Promise<void> {
    for (let session = first; ;) {
      await pause(Infinity, session.ended, this.stopping);
      try {
        session = await this.#put();
      } catch (error) {
        if (this.stopping.aborted) return;
        this.context.config.warn(`cannot rejoin as ${this.path} yet`, error);
        await pause(1000, this.stopping);
      }
    }
  }

  protected stop(deadline: CloseDeadline): Promise<void> {
    const leave = async () => {
      const session = this.#session;
      if (!session?.isAlive()) return;
      // Otherwise it could take effect after the departure.
      if (this.#latest?.uncertain) await session.deliver(this.#latest).catch(ignore);
      await session.deliver({ method: "DELETE", path: this.path, query: { session: session.id } }).catch(ignore);
    };
    return deadline.waitFor(this.context.sequencer.run(this.path, leave));
  }
}
