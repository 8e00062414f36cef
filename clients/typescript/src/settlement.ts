import type { Context } from "./context.js";
import { BATCH_MAX, type Delivery, type MessageRow } from "./delivery.js";
import { UnavailableError } from "./errors.js";
import { now, pause, RETRY_MILLIS } from "./waiting.js";

export interface Settled {
  outcomes?: { outcome: string }[];
  messages?: MessageRow[];
}

type Action = "acks" | "releases";

/** Acknowledges or releases deliveries in batches, and reports failures as warnings. */
export async function settleAll(context: Context, action: Action, deliveries: Delivery[]): Promise<void> {
  await Promise.all(batches(deliveries).map(([queue, batch]) => settleBatch(context, action, queue, batch)));
}

async function settleBatch(
  { config, transport }: Context,
  action: Action,
  queue: string,
  batch: Delivery[],
): Promise<void> {
  const deadline = now() + config.timeout;
  let receipts = batch.map(({ row }) => row.receipt);
  try {
    for (;;) {
      const body = { [action]: action === "acks" ? receipts : receipts.map((receipt) => ({ receipt })) };
      const settled = await transport.json<Settled>({
        method: "POST",
        path: `${queue}/settle`,
        body,
        lane: "completion",
      });
      const outcomes = settled.outcomes?.map(({ outcome }) => outcome) ?? [];
      const stale = action === "acks" ? outcomes.filter((outcome) => outcome === "stale").length : 0;
      if (stale) config.warn(`${stale} messages of ${queue} may be redelivered, because their deliveries had ended`);
      receipts = receipts.filter((_, index) => ["unavailable", "unknown"].includes(outcomes[index] ?? ""));
      if (!receipts.length) return;
      if (now() >= deadline) throw new UnavailableError("their shard is unavailable");
      await pause(RETRY_MILLIS);
    }
  } catch (error) {
    config.warn(`${receipts.length} messages of ${queue} may be redelivered after a timeout`, error);
  }
}

/**
 * Groups deliveries by shard, because a response waits for all shards of its request.
 * After a subscription was renewed, they also belong to several queues.
 */
export function batches(deliveries: Delivery[]): [queue: string, batch: Delivery[]][] {
  const result: [string, Delivery[]][] = [];
  const open = new Map<string, Delivery[]>();
  for (const delivery of deliveries) {
    const { queue, row } = delivery;
    const shard = `${queue} ${row.id.slice(0, row.id.indexOf("-") + 1)}`;
    const batch = open.get(shard) ?? [];
    if (!batch.length) result.push([queue, batch]);
    if (batch.push(delivery) < BATCH_MAX) open.set(shard, batch);
    else open.delete(shard);
  }
  return result;
}
