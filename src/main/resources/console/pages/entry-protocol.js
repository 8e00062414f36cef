// The MESI protocol of caches, as a state diagram and in words.

import {html, Panel} from '../parts/basics.js';
import {stateOf, STATES} from './entry-nodes.js';

const RADIUS = 22;
/** The distance of an arrow from the line between two centers, so that opposite arrows do not overlap. */
const OFFSET = 5;

/** The center of each state, and the baseline of its caption. @type {Record<string, [number, number, number]>} */
const PLACES = {M: [70, 44, 14], E: [290, 44, 14], S: [290, 164, 203], I: [70, 164, 203]};

const ARROWS = ['IM', 'MI', 'IE', 'EI', 'IS', 'SI', 'ME', 'MS', 'ES'];

/** The usual causes, and where they are written. @type {[string, number, number][]} */
const LABELS = [
  ['write-back to Redis', 180, 38],
  ['own write', 33, 108],
  ['another', 313, 101],
  ['reads', 313, 114],
  ['first read', 232, 63],
  ['any write invalidates', 180, 152],
  ['read of a shared entry', 180, 185],
];

/** @param {string} arrow the letters of two states @param {boolean} isLast */
function drawArrow(arrow, isLast) {
  const [[x, y], [toX, toY]] = [...arrow].map(state => PLACES[state]);
  const end = Math.hypot(toX - x, toY - y) - RADIUS - 3;
  const degrees = (Math.atan2(toY - y, toX - x) * 180) / Math.PI;
  return html`<g class=${isLast ? 'edge chosen' : 'edge'} data-arrow=${arrow}
    transform=${`translate(${x} ${y}) rotate(${degrees}) translate(0 ${OFFSET})`}>
    <path d=${`M${RADIUS + 2} 0H${end - 6}`} /><path class="tip" d=${`M${end} 0l-8 -4v8z`} /></g>`;
}

/** @param {string} state @param {import('./entry-nodes.js').NodeCopy[]} nodes */
function drawState(state, nodes) {
  const [x, y, caption] = PLACES[state];
  const here = nodes.filter(copy => stateOf(copy) === state).map(({node}) => node);
  const names = here.join(', ');
  const holders = names.length > 12 ? `${here.length} ${here.length > 1 ? 'nodes' : 'node'}` : names;
  return html`<g data-state=${state} class=${names ? 'occupied' : ''}>
    <circle cx=${x} cy=${y} r=${RADIUS} /><text class="letter" x=${x} y=${y + 6}>${state}</text>
    <text x=${x} y=${caption}>${STATES[state][0]}${holders && `: ${holders}`}</text></g>`;
}

/**
 * The states with their nodes, and the latest transition.
 * @param {{nodes: import('./entry-nodes.js').NodeCopy[], last?: import('./entry-transitions.js').Transition}} props
 */
export function StateDiagram({nodes, last}) {
  const caption = last && `Last: ${last.node}, ${STATES[last.from][0]} to ${STATES[last.to][0]}`;
  return html`<${Panel} title="States" side=${html`<small>${caption}</small>`}>
    <svg class="mesi" viewBox="0 0 360 210" role="img" aria-label="The four MESI states and their transitions">
      ${ARROWS.map(arrow => drawArrow(arrow, arrow === `${last?.from}${last?.to}`))}
      <g class="edge">${LABELS.map(([label, x, y]) => html`<text x=${x} y=${y}>${label}</text>`)}</g>
      ${Object.keys(PLACES).map(state => drawState(state, nodes))}
    </svg><//>`;
}

/** @param {{backing: string, clientCopies: boolean}} settings @returns {[string, string][]} */
const rules = ({backing, clientCopies}) => [
  [
    'A read',
    'is a hit if the node has a valid copy. Otherwise the node asks the home, which enters it in the directory. ' +
      'The first copy is Exclusive, and a second makes both Shared.',
  ],
  [
    'A write',
    'commits only after every node in the directory has dropped its copy, so no read can return an older value. ' +
      'A copy that had served a hit is then refreshed (S → I → S). An unused one stays Invalid.',
  ],
  [
    'Modified',
    backing === 'none'
      ? 'needs a backing store, and this cache has none. Create one with the backing redis to see that state.'
      : 'lasts until the write-back, usually for a moment. To keep that state, pause Redis and replace a value.',
  ],
  [
    'Unlike a CPU,',
    'a node never changes its copy in place, because the write would be lost with the node. ' +
      'Every write goes through the replicated log, so a copy passes through I on its way from E to M.',
  ],
  [
    'A lease',
    'of a few seconds covers all copies of a node, so that a failed node cannot block writes. The buttons obtain ' +
      "it first; an application's first read on an idle node only requests it, and leaves no copy.",
  ],
  [
    'No copy is kept',
    'of an entry that is stale, is being written, or is written more often than it is read, ' +
      "nor on a node that the cache's setting for copies excludes.",
  ],
  [
    'Clients',
    clientCopies
      ? 'may keep copies too. Their node acknowledges an invalidation only after they have dropped them.'
      : 'keep no copies of this cache. Its setting for client copies would allow that.',
  ],
];

/** @param {{settings: {backing: string, clientCopies: boolean}}} props */
export const Explanation = ({settings}) => html`<${Panel} title="How it works">
  <ul class="rules">${rules(settings).map(([subject, rule]) => html`<li><strong>${subject}</strong> ${rule}</li>`)}</ul>
<//>`;
