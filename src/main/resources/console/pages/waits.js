// Lock waits: the graph, the waits for lock-delays, past deadlocks and forced releases.

import {hasRole} from '../state.js';
import {counted, number} from '../text.js';
import {Age, html, Link, Panel, Warning} from '../parts/basics.js';
import {listedRows, showMore} from '../parts/listing.js';
import {Owner, ownerName} from '../parts/owners.js';
import {age, left, List, names, text} from '../parts/table.js';
import {blocker, Graph, waiter} from './graph.js';
import {Chain} from './wait-chain.js';

/** How many forced releases the cluster keeps. */
const RECORDS_MAX = 100;

const why = ({ticket}) => html`<${Link} to=${['waits', ticket]}>Why?<//>`;

/** An owner's direct and indirect waiters. */
const Tree = ({owner, waits}) =>
  waits.has(owner) &&
  html`<ul class="chain">${waits.get(owner).map(
    link => html`<li key=${link.ticket}>
      <${Owner} ...${link} /> waits for <${Link} to=${['locks', link.lock]} />
      ${link.held && html`, held for <${Age} of=${link.held.heldMillis} />`}. ${why(link)}
      <${Tree} owner=${waiter(link)} waits=${waits} /></li>`,
  )}</ul>`;

/** @param {{graph: any, waiting: Set<string>, chosen: string[]}} props `chosen` has the tickets of a chain */
function WaitGraph({graph: {links, truncated}, waiting, chosen}) {
  // A wait has a link to the holder, and one to each owner before it in the queue.
  const waits = Array.from(
    Map.groupBy(links, (/** @type {any} */ link) => link.ticket).values(),
    own => own.find(link => link.held) ?? own[0],
  );
  const listed = waits.slice(0, listedRows());
  const behind = Map.groupBy(listed, blocker);
  const below = new Set(listed.map(waiter));
  /** @param {[string, any[]]} entry */
  const root = ([owner, [link]]) => html`<li class="root" key=${owner}>
    <${Owner} owner=${link.blocker} session=${link.blockerSession} />
    ${waiting.has(owner) ? ' is also waiting' : !truncated && ' is not waiting'}
    <${Tree} owner=${owner} waits=${behind} /></li>`;
  return html`<${Panel} title="Wait-for graph" get="/wait-graph">
    ${
      truncated &&
      html`<${Warning}>The graph is too large, and omits some waits.${' '}
        <${Link} to=${['locks']} query=${{contended: true}}>Show all locks with waiters<//><//>`
    }
    <${Graph} links=${links} chosen=${chosen} />
    ${
      listed.length < waits.length &&
      html`<p>The first ${number(listed.length)} of ${number(waits.length)} waits.${' '}
        ${showMore(listed, waits.length)}</p>`
    }
    <ul class="chain">${[...behind].filter(([owner]) => !below.has(owner)).map(root)}</ul>
  <//>`;
}

const DELAY_COLUMNS = [
  text('Owner', Owner),
  names('Lock', 'locks', 'lock'),
  left('Delay ends in', 'remainingMillis'),
  text('', why),
];

function Delays({delays}) {
  const listed = delays.slice(0, listedRows());
  return html`<${List} title="Waiting for a lock-delay or minimum hold" get="/wait-graph" rows=${listed}
    total=${delays.length} rest=${showMore(listed, delays.length)} id=${one => `${one.ticket} ${one.lock}`}
    columns=${DELAY_COLUMNS} />`;
}

const Cycle = ({cycle}) => [
  cycle.map(link => html`<${Owner} ...${link} /> → <${Link} to=${['locks', link.waitsFor]} /> → `),
  Owner(cycle[0]),
];

const DEADLOCK_COLUMNS = [
  text('Cycle', Cycle),
  age('Age', 'agoMillis'),
  text('Victim', one => Owner(one.victim)),
  text('Closed by', one => Owner(one.closedBy)),
];

const FORCED_COLUMNS = [
  names('Lock', 'locks', 'lock'),
  age('Age', 'agoMillis'),
  text('Holder', one => Owner(one.holder)),
  text('Reason', 'reason'),
  text('By', 'by'),
];

const Deadlocks = ({deadlocks, found}) => html`<${List} get="/deadlocks" rows=${deadlocks} none="None."
  title="Past deadlocks${found > deadlocks.length ? `: the latest ${deadlocks.length} of ${number(found)}` : ''}"
  id=${one => one.deadlock} columns=${DEADLOCK_COLUMNS} />`;

const ForcedReleases = ({forcedReleases: rows}) => html`<${List} get="/force-releases" rows=${rows} none="None."
  title="Forced releases${rows.length < RECORDS_MAX ? '' : `: the latest ${rows.length}`}"
  id=${one => rows.indexOf(one)} columns=${FORCED_COLUMNS} />`;

/** @param {number} owners @param {boolean} truncated */
const summary = (owners, truncated) =>
  owners === 0
    ? 'No owners are waiting for locks.'
    : `${truncated ? 'At least ' : ''}${counted(owners, 'owner')} ${owners === 1 ? 'is' : 'are'} waiting for a lock.`;

/** @type {Page} */
const page = {
  title: ({names: [ticket]}, data) => {
    const wait = data?.chain?.links[0] ?? data?.graph.delays.find(one => one.ticket === ticket);
    return ticket ? `Why is ${wait ? ownerName(wait.owner, wait.session) : `ticket ${ticket}`} waiting?` : 'Waits';
  },

  load: async ({names: [ticket]}, read) => ({
    graph: await read('/wait-graph'),
    chain: ticket && (await read('/wait-graph', {ticket})),
    deadlocks: await read('/deadlocks'),
    forced: hasRole('operator', 'lock') && (await read('/force-releases')),
  }),

  view: ({graph, chain, deadlocks, forced}, {names: [ticket]}) => {
    const waiting = new Set([...graph.links, ...graph.delays].map(waiter));
    const chosen = chain ? chain.links.map(link => link.ticket) : [];
    return html`
    ${
      chain
        ? html`<${Panel} title="Wait chain" get="/wait-graph" query=${{ticket}}>
            <${Chain} ticket=${ticket} chain=${chain} graph=${graph} /><//>`
        : html`<p class="lead">${summary(waiting.size, graph.truncated)}</p>`
    }
    ${graph.links.length > 0 && html`<${WaitGraph} graph=${graph} waiting=${waiting} chosen=${chosen} />`}
    ${graph.delays.length > 0 && html`<${Delays} delays=${graph.delays} />`}
    <${Deadlocks} ...${deadlocks} />
    ${forced && html`<${ForcedReleases} ...${forced} />`}`;
  },
};

export const waits = [page, page];
