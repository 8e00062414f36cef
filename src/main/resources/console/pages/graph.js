// Draws the wait-for graph, with each waiter to the left of its blocker.

import {shortId} from '../text.js';
import {html, to} from '../parts/basics.js';

const OWNERS_MAX = 60;
const WIDTH = 190;
const HEIGHT = 40;
const ACROSS = 380;
const DOWN = 56;
const LETTERS_MAX = 24;

/** Cuts a name in the middle: pods and resources differ at their ends. */
export function short(text) {
  const letters = [...text];
  return letters.length > LETTERS_MAX
    ? [...letters.slice(0, LETTERS_MAX / 2 - 1), '…', ...letters.slice(-LETTERS_MAX / 2)].join('')
    : text;
}

// An owner is a session and a name in it.

export const waiter = link => `${link.session} ${link.owner}`;

export const blocker = link => `${link.blockerSession} ${link.blocker}`;

/** Each owner's distance from an owner that is not waiting. @param {any[]} links */
function levels(links) {
  const waits = Map.groupBy(links, waiter);
  /** @type {Map<string, number>} */
  const found = new Map();
  const level = /** @returns {number} */ owner => {
    const known = found.get(owner);
    if (known !== undefined) {
      return known;
    }
    found.set(owner, 0); // a cycle ends here
    const own = Math.max(0, ...(waits.get(owner) ?? []).map(link => 1 + level(blocker(link))));
    found.set(owner, own);
    return own;
  };
  links.forEach(link => level(waiter(link)));
  return found;
}

/** Removes transitive edges within the same lock queue. @param {any[]} links */
function direct(links) {
  const name = (from, end, lock) => JSON.stringify([from, end, lock]);
  const known = new Set(links.map(link => name(waiter(link), blocker(link), link.lock)));
  const own = Map.groupBy(links, waiter);
  return links.filter(
    link => !own.get(waiter(link))?.some(other => known.has(name(blocker(other), blocker(link), link.lock))),
  );
}

/** An owner's name, if it has one, above its session. @param {string} owner @param {{x: number, y: number}} place */
function box(owner, {x, y}) {
  const name = owner.slice(owner.indexOf(' ') + 1);
  const [centre, middle] = [x + WIDTH / 2, y + HEIGHT / 2];
  return html`<rect x=${x} y=${y} width=${WIDTH} height=${HEIGHT} rx="4" />
    ${
      name &&
      html`<text x=${centre} y=${middle - 3} text-anchor="middle" font-weight="600">
        ${short(name)}<title>${name}</title></text>`
    }
    <text x=${centre} y=${middle + (name ? 13 : 4)} text-anchor="middle">${`session ${shortId(owner)}`}</text>`;
}

/** `chosen`: the tickets of a chain. */
export function Graph({links: all, chosen}) {
  const links = direct(all);
  const found = levels(links);
  if (found.size > OWNERS_MAX) {
    return html`<p class="muted">${found.size} owners are too many to draw.</p>`;
  }
  const last = Math.max(...found.values());
  /** @type {Map<string, any>} */
  const places = new Map();
  let rows = 0;
  for (let level = 0; level <= last; level++) {
    /** The mean y position of an owner's blockers. */
    const meanY = owner => {
      const heights = links.filter(link => waiter(link) === owner).map(link => places.get(blocker(link))?.y ?? 0);
      return heights.reduce((sum, y) => sum + y, 0) / Math.max(1, heights.length);
    };
    const column = [...found]
      .filter(([, own]) => own === level)
      .map(([owner]) => owner)
      .sort((one, other) => meanY(one) - meanY(other));
    column.forEach((owner, row) => places.set(owner, {x: (last - level) * ACROSS + 1, y: row * DOWN + 1}));
    rows = Math.max(rows, column.length);
  }
  const waits = new Map(links.map(link => [waiter(link), link]));
  const width = last * ACROSS + WIDTH + 2;
  const height = (rows - 1) * DOWN + HEIGHT + 2;
  const edge = link => {
    const from = places.get(waiter(link));
    const end = places.get(blocker(link));
    const [x1, y1, x2, y2] = [from.x + WIDTH, from.y + HEIGHT / 2, end.x - 7, end.y + HEIGHT / 2];
    const bend = (x2 - x1) / 2;
    const kind = chosen.includes(link.ticket) ? 'edge chosen' : 'edge';
    return html`<g class=${kind} key=${link.ticket + link.lock + blocker(link)}>
      <path class=${link.held ? '' : 'dashed'} d=${`M${x1} ${y1}C${x1 + bend} ${y1} ${x2 - bend} ${y2} ${x2} ${y2}`} />
      <path class="tip" d=${`M${x2 + 6} ${y2}l-8 -4v8z`} />
      <text x=${(x1 + x2) / 2} y=${(y1 + y2) / 2 - 5} text-anchor="middle">
        ${short(link.lock)}<title>${link.lock}</title></text>
    </g>`;
  };
  const vertex = ([owner, place]) => {
    const wait = waits.get(owner);
    return wait
      ? html`<a key=${owner} href=${to(['waits', wait.ticket])}>${box(owner, place)}</a>`
      : html`<g class="root" key=${owner}>${box(owner, place)}</g>`;
  };
  return html`<div class="picture from-end" tabindex="0" role="group" aria-label="Wait-for graph; also listed below">
    <svg width=${width} height=${height} viewBox=${`0 0 ${width} ${height}`}>
      ${links.map(edge)}${[...places].map(vertex)}
    </svg>
  </div>`;
}
