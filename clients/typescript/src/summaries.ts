// The status of a message, and the rows of the lists of queues, topics, consumers and schedules.

export interface MessageStatus {
  readonly state: "ready" | "delayed" | "in-flight" | "dead";
  readonly attempts: number;
  readonly failures: number;
  /** Why the message is dead. */
  readonly reason: string | undefined;
  /** The text of the last failure. */
  readonly failure: string | undefined;
}

export interface QueueSummary {
  readonly name: string;
  readonly topic: string | undefined;
  readonly ready: number;
  readonly inFlight: number;
  readonly delayed: number;
  readonly dead: number;
  readonly bytes: number;
  readonly full: boolean;
  /** Whether the numbers include all shards. */
  readonly complete: boolean;
}

export interface TopicSummary {
  readonly name: string;
  readonly subscriptions: number;
  /** How many of the subscriptions are temporary. */
  readonly temporary: number;
}

export interface QueueConsumer {
  /** `PID@HOST:SESSION` for a client library; empty for all consumers without a name. */
  readonly name: string;
  readonly waiting: number;
  readonly inFlight: number;
  readonly nodes: readonly string[];
}

export interface ScheduleStatus {
  readonly name: string;
  readonly paused: boolean;
  /** The next three occurrences; empty while the schedule is paused. */
  readonly next: readonly Date[];
  readonly sent: number;
  readonly skipped: number;
  readonly lastMessageId: string | undefined;
  readonly lastSkipReason: string | undefined;
}

interface QueueRow {
  queue: string;
  topic?: string;
  stats: Omit<QueueSummary, "name" | "topic" | "complete"> & { unavailableGroups?: unknown[] };
}

interface ScheduleRow {
  schedule: string;
  paused: boolean;
  next: string[];
  sent: number;
  skipped: Record<string, number>;
  lastMessage?: { id: string };
  lastSkip?: { reason: string };
}

export function messageStatus({ state, attempts, failures, reason, failure }: MessageStatus): MessageStatus {
  return { state, attempts, failures, reason, failure };
}

export function queueSummary({ queue: name, topic, stats }: QueueRow): QueueSummary {
  const { ready, inFlight, delayed, dead, bytes, full, unavailableGroups } = stats;
  return { name, topic, ready, inFlight, delayed, dead, bytes, full, complete: !unavailableGroups?.length };
}

export function topicSummary(row: Omit<TopicSummary, "name"> & { topic: string }): TopicSummary {
  return { name: row.topic, subscriptions: row.subscriptions, temporary: row.temporary };
}

export function queueConsumer(row: Omit<QueueConsumer, "name"> & { consumer: string }): QueueConsumer {
  return { name: row.consumer, waiting: row.waiting, inFlight: row.inFlight, nodes: row.nodes };
}

export function scheduleStatus(row: ScheduleRow): ScheduleStatus {
  return {
    name: row.schedule,
    paused: row.paused,
    next: row.next.map((time) => new Date(time)),
    sent: row.sent,
    skipped: Object.values(row.skipped).reduce((sum, count) => sum + count, 0),
    lastMessageId: row.lastMessage?.id,
    lastSkipReason: row.lastSkip?.reason,
  };
}
