// The transitions of an entry's copies, as the nodes have recorded them.

import {clock, counted} from '../text.js';
import {html, Panel, Warning} from '../parts/basics.js';
import {StateLetter} from './entry-nodes.js';

/** @typedef {import('./entry-nodes.js').NodeCopy} NodeCopy */
/** @typedef {{node: string, at: string, from: string, to: string, version: string, cause: string}} Transition */

/** Why the home granted each state. @type {Record<string, string>} */
const GRANTS = {
  M: 'No other node had it, and Redis lacked it.',
  E: 'No other node had it.',
  S: 'Other nodes may have it too.',
};

/** @param {Transition} transition */
const content = ({version}) => (version === '0' ? 'a copy without a value' : `version ${version}`);

/** @type {Record<string, (transition: Transition) => string>} */
const CAUSES = {
  read: one => `A read missed, and the home sent ${content(one)}. ${GRANTS[one.to]}`,
  refresh: one => `Its old copy had served a hit, so the home sent ${content(one)} at once. ${GRANTS[one.to]}`,
  'write-started': one => `It dropped ${content(one)} to write the entry itself.`,
  'write-committed': one => `Its own write was answered, and it kept ${content(one)}. ${GRANTS[one.to]}`,
  invalidation: one => `The home invalidated ${content(one)}, as it must before the entry can change.`,
  purge: () => 'The home invalidated the copy for a purge, or because the cache was cleared.',
  downgrade: () => 'Another node got a copy, so this is no longer the only one.',
  'write-back': one => `The write-back has stored ${content(one)} in Redis.`,
  'new-home': () => 'A new home was elected, which does not know who else has a copy.',
  eviction: () => 'The node evicted the copy to free memory.',
  expiry: () => 'The freshness of the entry ran out.',
  'lease-ended': () => 'The lease under which the node may read its copies has ended.',
  'lease-renewed': () => 'The node renewed its lease, so the copy is valid again.',
};

/** The transitions of all nodes, newest first. @param {NodeCopy[]} nodes @returns {Transition[]} */
export const transitionsOf = nodes =>
  nodes
    .flatMap(({node, recording}) => (recording?.transitions ?? []).map(one => ({...one, node})))
    .sort((one, other) => Date.parse(one.at) - Date.parse(other.at))
    .reverse();

/** @param {string} at */
const timeOf = at => `${clock(new Date(at))}.${new Date(at).toISOString().slice(-4, -1)}`;

/** What the list lacks of one node. @param {NodeCopy} copy */
function gap({node, state, recording}) {
  if (state === 'UNKNOWN') {
    return html`<${Warning}>The transitions of ${node} are missing, because it does not answer.<//>`;
  }
  const omitted = recording?.omitted ?? 0;
  return omitted > 0 && html`<${Warning}>${node} no longer lists ${counted(omitted, 'earlier transition')}.<//>`;
}

/** @param {Transition} one */
const row = one => html`<li data-node=${one.node}>
  <time title=${one.at}>${timeOf(one.at)}</time>
  <span class="step"><strong>${one.node}</strong>${' '}
    <${StateLetter} of=${one.from} /> → <${StateLetter} of=${one.to} /></span>
  <span>${CAUSES[one.cause]?.(one) ?? one.cause}</span></li>`;

/** @param {{nodes: NodeCopy[], transitions: Transition[]}} props */
export function Transitions({nodes, transitions}) {
  const starts = nodes.flatMap(({recording}) => (recording ? [Date.parse(recording.since)] : []));
  if (starts.length === 0) {
    return html`<${Panel} title="Transitions">
      <p class="none">Transitions are recorded once every node of the cluster runs this version.</p><//>`;
  }
  const since = `Recorded since ${clock(new Date(Math.max(...starts)))}, newest first`;
  return html`<${Panel} title="Transitions" side=${html`<small>${since}</small>`}>
    ${nodes.map(gap)}
    ${
      transitions.length === 0
        ? html`<p class="none">None yet. Read the entry through two nodes, and then write it.</p>`
        : html`<ol class="transitions" aria-label="Recorded transitions" tabindex="0">${transitions.map(row)}</ol>`
    }<//>`;
}
