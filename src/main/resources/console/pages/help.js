// Links to the API documentation, and the remedy for each alert that the console raises.

import {NAVIGATION} from '../router.js';
import {app} from '../state.js';
import {Facts, html, Link, Panel} from '../parts/basics.js';
import {List, text} from '../parts/table.js';

const DISK = 'Remove unrelated files, drain or purge queues, delete unneeded caches, or enlarge the volume. Never delete individual files of the data directory.';
const FULL = 'Check the consumers on the page of the queue. Add more, purge or limit a message group that fills it, or raise its limits.';
const HEAP = 'Check the numbers of locks, waiters and sessions. Raise the container limit or -Xmx, one node at a time.';

/** The remedy of each alert, and the page on which to start. @type {Record<string, [string, string?, Query?]>} */
const REMEDIES = {
  NodeDown: ['Check the log, exit code and network of the node, and restart it before another node fails.', 'cluster'],
  MajorityLost: ['Requests fail, but nothing is lost. Start any nodes with intact disks. Never wipe a node now: it cannot rejoin without a majority.', 'cluster'],
  NoLeader: ['If a majority of the group is up and this lasts, elections are failing. Check DNS, firewalls and network policies for the Raft port.', 'cluster'],
  LeaderChanges: ['Check the garbage collection, CPU and disk of the leader, and the round trips between the nodes.', 'cluster'],
  NodeLags: ['The node applies entries too slowly, usually for lack of CPU. Compare its machine with the others.', 'load'],
  ReplicaDiverged: ['The node rebuilds the replica, or logs "postponing the rebuild" with the remedy.', 'cluster'],
  ReplicasDisputed: ['Start any stopped nodes and run "holdfast verify". If the dispute remains, follow "Disputes" in docs/operate/verification.md.', 'cluster'],
  CommittedEntryConflict: ['Other nodes resumed from older disks, and acknowledged writes are lost. Save them from the data directory or quarantine of this node before you delete anything.'],
  DataQuarantined: ['Check the memory and disk of the node. Copy quarantine/ and the log for a bug report, then delete the quarantine.'],
  WaitersPileUp: ['Find the holder at the root of the waits. If it is dead, end its session or force-release the lock.', 'waits'],
  Deadlocks: ['Look at the past cycles. Acquire locks in a consistent order, or with acquire-all.', 'waits'],
  DeadlockSearchTruncated: ['A deadlock may persist until a wait times out. Look for long chains of waits.', 'waits'],
  QueueAlmostFull: [FULL, 'queues', {sort: '-Used'}],
  QueueFull: [`${FULL} If a subscription may miss messages, let it skip publications when full.`, 'queues', {sort: '-Used'}],
  QueueBacklogOld: ['Resume the queue if it is paused. If nothing is in flight, its consumers are down; otherwise add more.', 'queues', {sort: '-Oldest receivable'}],
  DeadLetters: ['Read the reasons on the page of the queue. Fix the cause and redrive the messages, or purge them.', 'queues', {sort: '-Dead'}],
  MessageGroupStuck: ['Check what the group waits for. Resume it if it is paused; if it is throttled, raise the rate or purge it. If its first message keeps failing, fix the consumer or delete the message. If it stays in flight, restart its consumer.', 'queues', {sort: '-Oldest blocked'}],
  CacheNotWrittenBack: ['Check that Redis is reachable and has free memory; cacheStore in /actuator/health has the cause.', 'caches'],
  LimitNear: ['Find the limit and its largest consumer. Reduce the usage, or raise the limit.', 'capacity'],
  DiskLow: [DISK, 'queues', {sort: '-Size'}],
  DiskAlmostFull: [`The node exits before the disk fills. ${DISK}`, 'queues', {sort: '-Size'}],
  MemoryLow: [HEAP, 'cluster'],
  GarbageCollection: [HEAP, 'cluster'],
  FilesLow: ['Raise ulimit -n, and look for clients that leak connections.'],
  ErrorsLogged: ['Read the ERROR line in the log of the node. It indicates a bug, a damaged file, a full disk or a stopped Raft server.'],
};

const LINKS = [
  ['Swagger UI', 'swagger-ui.html', 'The API reference, with examples to run'],
  ['OpenAPI document', 'v3/api-docs', 'For generating clients'],
  ['Command line', 'cli/holdfast', 'A single bash script'],
];

/** @type {Page} */
const overview = {
  title: () => 'Help',
  load: async () => null,
  view: () => html`<p class="lead">Holdfast ${app.me?.version} (commit ${app.me?.commit?.slice(0, 7) ?? 'unknown'}, feature level ${app.me?.featureLevel ?? 'unknown'}). The manual starts at <code>docs/README.md</code> in the source repository.</p>
    <${Panel} title="Served by this node"><${Facts} of=${LINKS.map(([label, target, purpose]) => [html`<a href="../${target}">${label}</a>`, purpose])} /><//>
    <${List} title="Alerts" rows=${Object.keys(REMEDIES)} id=${String} columns=${[
  text('Alert', alert => html`<${Link} to=${['help', alert]} />`), text('Remedy', alert => REMEDIES[alert][0])]} />`,
};

/** @type {Page} */
const remedy = {
  title: ({names: [alert]}) => `Holdfast${alert}`,
  load: async ({names: [alert]}) => Object.hasOwn(REMEDIES, alert) ? REMEDIES[alert] : ['The console does not raise this alert.'],
  view: ([advice, page, query], {names: [alert]}) => html`<${Panel} title="Remedy"><p class="lead">${advice}</p>
    ${page && NAVIGATION[page]() && html`<p><${Link} to=${[page]} query=${query}>Show the ${page}<//></p>`}
    <p class="muted">Full runbook: <code>docs/operate/alerts.md#${`holdfast${alert.toLowerCase()}`}</code></p><//>`,
};

export const help = [overview, remedy];
