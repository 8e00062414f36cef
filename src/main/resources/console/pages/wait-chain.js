// Why one ticket waits: the chain of owners that ends at a holder or at a lock-delay.

import {words} from '../text.js';
import {Age, Countdown, html, Link} from '../parts/basics.js';
import {Owner, ownerName} from '../parts/owners.js';
import {HoldActions} from './hold-actions.js';

/** @param {any} link */
const blockerName = link => ownerName(link.blocker, link.blockerSession);

/** @param {string} lock */
const lockLink = lock => html`<${Link} to=${['locks', lock]} />`;

/** @param {number} millis */
const remaining = millis => html`<strong><${Countdown} of=${millis} /></strong>`;

/** When the hold at the root expires. @param {any} link */
function holdEnd(link) {
  const {leaseRemainingMillis: lease} = link.held;
  const {blockerSessionRemainingMillis: session} = link;
  if (lease !== undefined && (session === undefined || lease <= session)) {
    return html`in ${remaining(lease)}, when the lease expires, unless it is extended`;
  }
  return session === undefined
    ? 'when the owner releases it or its session ends'
    : html`in ${remaining(session)}, when its session expires, unless that is kept alive`;
}

/** @param {any} link */
const blocking = link =>
  link.held
    ? html`has held ${lockLink(link.lock)} for <${Age} of=${link.held.heldMillis} />`
    : html`is ahead in the queue of ${lockLink(link.lock)}`;

/**
 * @param {any} chain
 * @param {any} [delay] the last owner's wait for a lock-delay, if the graph has it
 */
function explanation({links, state, truncated, delayRemainingMillis}, delay) {
  const root = links.at(-1);
  const delayed =
    delayRemainingMillis !== undefined &&
    html`the lock-delay or minimum hold of ${delay ? lockLink(delay.lock) : 'a lock'}, which ends
      ${' '}in ${remaining(delayRemainingMillis)}`;
  if (!root) {
    if (delayed) {
      return html`Because of ${delayed}.`;
    }
    return state === 'WAITING' ? 'Nothing blocks this wait any more.' : `This wait is over: ${words(state)}.`;
  }
  const cause = html`Because <strong>${blockerName(root)}</strong> ${blocking(root)}`;
  if (truncated) {
    return html`${cause}, and is waiting too. Only the first ${links.length} waits of the chain are shown.`;
  }
  if (delayed) {
    return html`${cause}, and waits for ${delayed}.`;
  }
  return html`${cause} and is not waiting.${root.held && html` The hold ends ${holdEnd(root)}.`}`;
}

/** @param {any} link */
const step = link => html`<li key=${link.ticket + link.lock}>
  <${Owner} ...${link} /> waits for ${lockLink(link.lock)}
  <small>${
    link.held
      ? html`which ${blockerName(link)} has held for <${Age} of=${link.held.heldMillis} />
          ${link.held.comment && `: “${link.held.comment}”`}`
      : `behind ${blockerName(link)} in the queue`
  }</small></li>`;

/**
 * @param {{ticket: string, chain: any, graph: {links: any[], delays: any[]}}} props
 */
export function Chain({ticket, chain, graph}) {
  const root = chain.links.at(-1);
  /** @param {any} wait */
  const isLast = wait =>
    root ? wait.session === root.blockerSession && wait.owner === root.blocker : wait.ticket === ticket;
  const [delay] = graph.delays.filter(isLast).sort((one, other) => other.remainingMillis - one.remainingMillis);
  const next = chain.truncated && graph.links.find(isLast);
  const isWaiting = chain.truncated || chain.delayRemainingMillis !== undefined;
  return html`
    <p class="lead">${explanation(chain, delay)}</p>
    ${
      root &&
      html`<ol class="chain">
        ${chain.links.map(step)}
        <li class="root">
          <${Owner} owner=${root.blocker} session=${root.blockerSession} /> is ${isWaiting ? 'also' : 'not'} waiting
          ${next && html` <${Link} to=${['waits', next.ticket]}>Why?<//>`}
          ${root.held && html`<${HoldActions} lock=${root.lock} holder=${root.held} named />`}
        </li>
      </ol>`
    }`;
}
