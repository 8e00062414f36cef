/// <reference lib="es2022.error" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />

export type { WaitOptions } from "./acquisition.js";
export type { BatchEntry, Cache, CacheSettings, DeleteOptions, EntryOptions, SetOptions } from "./cache.js";
export { Holdfast, type LockOptions, type QueueQuery, type TopicQuery } from "./client.js";
export type { ClientOptions } from "./config.js";
export { Content, type Serializer } from "./content.js";
export type {
  Candidacy,
  Election,
  Group,
  Leader,
  Member,
  Membership,
  PermitOptions,
  Semaphore,
} from "./coordination.js";
export type { Handler, Message } from "./delivery.js";
export type { SendOptions } from "./destination.js";
export type { Entry } from "./entry.js";
export {
  BatchError,
  BusyError,
  ClosedError,
  ConfigurationError,
  GrantLostError,
  HoldfastError,
  NotAllowedError,
  OutcomeUnknownError,
  type Problem,
  RetryLaterError,
  UnavailableError,
  UnprocessableError,
} from "./errors.js";
export type { Grant, Hold, Leadership } from "./grants.js";
export type {
  Outgoing,
  PauseOptions,
  PurgeOptions,
  Queue,
  QueueSettings,
  QueueStats,
  Rate,
  RedriveOptions,
  ScheduleOptions,
} from "./queue.js";
export type { MessageStatus, QueueConsumer, QueueSummary, ScheduleStatus, TopicSummary } from "./summaries.js";
export type { PublishOptions, SubscribeOptions, Topic } from "./topic.js";
export type { Duration, Patch } from "./values.js";
export type { Worker, WorkerOptions } from "./worker.js";
