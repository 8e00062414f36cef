// Lock waits: the chain to the root blocker, the graph, past deadlocks and forced releases.

import {hasRole} from '../state.js';
import {counted, words} from '../text.js';
import {Age, Countdown, html, Link, Mark, Panel, Session} from '../parts/basics.js';
import {age, List, names, text} from '../parts/table.js';
import {blocker, Graph, waiter} from './graph.js';
import {HoldActions} from './locks.js';

const LISTED_MAX = 200;

/** When the hold at the root expires. */
function End({link}) {
  const {held, blockerSessionRemainingMillis: session} = link;
  const lease = held?.leaseRemainingMillis;
  if (!held) {
    return html`It is next in the queue of ${link.lock}.`;
  }
  return html`The hold ends ${
    lease !== undefined && (session === undefined || lease <= session)
      ? html`in <strong><${Countdown} of=${lease} /></strong>, when the lease expires, unless it is extended.`
      : session !== undefined
        ? html`in <strong><${Countdown} of=${session} /></strong>, when the session of ${link.blocker} expires, unless it is kept alive.`
        : 'when the owner releases it or its session ends.'
  }`;
}

function Chain({links, state}) {
  const root = links.at(-1);
  if (!root) {
    return html`<p class="lead">This wait is over${state && state !== 'WAITING' ? `: ${words(state)}` : ''}.</p>`;
  }
  return html`
    <p class="lead">Because <strong>${root.blocker}</strong> ${root.held ? html`has held <${Link} to=${['locks', root.lock]} /> for <${Age} of=${root.held.heldMillis} />` : html`is ahead in the queue of ${root.lock}`}
      ${' '}and is not waiting. <${End} link=${root} /></p>
    <ol class="chain">
      ${links.map(
        link => html`<li key=${link.ticket + link.lock}>
        <strong>${link.owner}</strong> <${Session} of=${link.session} /> waits for <${Link} to=${['locks', link.lock]} />
        <small>${link.held ? html`which ${link.blocker} has held for <${Age} of=${link.held.heldMillis} />${link.held.comment && html`: “${link.held.comment}”`}` : html`behind ${link.blocker} in the queue`}</small>
      </li>`,
      )}
      <li class="root"><strong>${root.blocker}</strong> <${Session} of=${root.blockerSession} /> is not waiting
        ${root.held && html`<${HoldActions} lock=${root.lock} token=${root.held.token} named />`}
      </li>
    </ol>`;
}

const Cycle = ({cycle}) =>
  html`${cycle.map(link => html`${link.owner} → <${Link} to=${['locks', link.waitsFor]} /> → `)}${cycle[0].owner}`;

/** An owner's direct and indirect waiters. */
const Tree = ({owner, waits}) =>
  waits.has(owner) &&
  html`<ul class="chain">${waits.get(owner)?.map(
    link => html`<li key=${link.ticket}>
  <strong>${link.owner}</strong> waits for <${Link} to=${['locks', link.lock]} />${link.held && html`, held for <${Age} of=${link.held.heldMillis} />`}. <${Link} to=${['waits', link.ticket]}>Why?<//>
  <${Tree} owner=${waiter(link)} waits=${waits} /></li>`,
  )}</ul>`;

/** @type {Page} */
const page = {
  title: ({names: [ticket]}, data) =>
    ticket ? `Why is ${data?.chain.links[0]?.owner ?? `ticket ${ticket}`} waiting?` : 'Waits',

  load: async ({names: [ticket]}, read) => {
    const graph = await read('/wait-graph');
    return {
      graph,
      chain: ticket && (await read('/wait-graph', {ticket})),
      deadlocks: await read('/deadlocks'),
      forced: hasRole('operator', 'lock') ? (await read('/force-releases')).forcedReleases : null,
    };
  },

  view: ({graph, chain: found, deadlocks, forced}, {names: [ticket]}) => {
    // A wait has a link to the holder, and one to each owner before it in the queue.
    const waits = Array.from(
      Map.groupBy(graph.links, link => link.ticket).values(),
      links => links.find(link => link.held) ?? links[0],
    );
    const owners = new Set(waits.map(waiter));
    const listed = waits.slice(0, LISTED_MAX);
    const behind = Map.groupBy(listed, blocker);
    const below = new Set(listed.map(waiter));
    return html`
    ${
      ticket
        ? html`<${Panel} title="Wait chain" get="/wait-graph" query=${{ticket}}><${Chain} ...${found} /><//>`
        : html`<p class="lead">${waits.length === 0 ? 'No owners are waiting for locks.' : `${counted(waits.length, 'owner')} ${waits.length === 1 ? 'is' : 'are'} waiting for a lock.`}</p>`
    }
    ${
      waits.length > 0 &&
      html`<${Panel} title="Wait-for graph" get="/wait-graph">
      <${Graph} links=${graph.links} chosen=${found ? found.links.map(link => link.ticket) : []} />
      ${(graph.truncated || waits.length > LISTED_MAX) && html`<p class="muted">There are more waits than are listed.</p>`}
      <ul class="chain">${[...behind]
        .filter(([owner]) => !below.has(owner))
        .map(
          ([owner, [{blocker: name}]]) => html`<li class="root" key=${owner}>
        <strong>${name}</strong> is ${owners.has(owner) ? 'also' : 'not'} waiting<${Tree} owner=${owner} waits=${behind} /></li>`,
        )}</ul><//>`
    }
    <${List} title="Past deadlocks" get="/deadlocks" rows=${deadlocks.deadlocks} id=${one => String(one.deadlock)} none="None." columns=${[
      text('Cycle', Cycle),
      age('Age', 'agoMillis'),
      text('Victim', one => html`<${Mark} kind="warn">${one.victim.owner}<//>`),
      text('Closed by', one => one.closedBy.owner),
    ]} />
    ${
      forced &&
      html`<${List} title="Forced releases" get="/force-releases" rows=${forced} id=${one => one.lock + one.token + one.holder.session + one.holder.owner} none="None." columns=${[
        names('Lock', 'locks', 'lock'),
        age('Age', 'agoMillis'),
        text('Holder', one => one.holder.owner),
        text('Reason', 'reason'),
        text('By', 'by'),
      ]} />`
    }`;
  },
};

export const waits = [page, page];
