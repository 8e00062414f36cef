// Small shared components. User-supplied text goes only in text nodes or attributes, never in markup.

import htm from '../vendor/htm.mjs';
import {Component, h} from '../vendor/preact.mjs';
import {address, key, node, search} from '../api.js';
import {elapsed} from '../state.js';
import {clock, duration, quoted} from '../text.js';

export const html = htm.bind(h);

/** The address of a page. @param {string[]} names @param {Query} [query] */
export const to = (names, query) => `#/${names.map(encodeURIComponent).join('/')}${search(query)}`;

/** @param {{to: string[], query?: Query, children?: any}} props */
export const Link = ({to: names, query, children}) => html`<a href=${to(names, query)}>${children ?? names.at(-1)}</a>`;

/** @param {any} value */
export const isGiven = value => Boolean(value) || value === 0;

/** Secondary text. @param {any} content */
export const muted = content => html`<span class="muted">${content}</span>`;

/** The wall-clock time of something that was this old at the last read. @param {number} millis */
const instant = millis => new Date(Date.now() - elapsed() - millis);

/** The local time at which an age began, with UTC as a tooltip for comparison with logs. @param {{of: number}} props */
export const Clock = ({of}) => html`<time title=${instant(of).toISOString()}>${clock(instant(of))}</time>`;

/** An elapsed time that keeps counting. @param {{of: number}} props */
export const Age = ({of}) =>
  html`<span class="figure" title=${`since ${clock(instant(of))}`}>${duration(of + elapsed())}</span>`;

/** @param {{of: number}} props */
export const Ago = ({of}) => html`<${Age} of=${of} /> ago (<${Clock} of=${of} />)`;

/** @param {{of: number}} props */
export const Countdown = ({of}) =>
  isGiven(of)
    ? html`<span class="figure" title=${`until ${clock(instant(-of))}`}>${duration(of - elapsed())}</span>`
    : muted('–');

/** A shortened id, with the full id as a tooltip. @param {{of: string}} props */
export const Session = ({of}) => html`<${Link} to=${['sessions', of]}><code title=${of}>${of.slice(0, 8)}</code><//>`;

/** A state by shape, word and colour. @param {{kind: 'good' | 'warn' | 'bad' | 'off', children: any}} props */
export const Mark = ({kind, children}) =>
  html`<span class="mark ${kind}"><span aria-hidden="true">${{good: '●', warn: '▲', bad: '✕', off: '○'}[kind]}</span>\u00a0${children}</span>`;

/** @param {{children: any}} props */
export const Warning = ({children}) => html`<p><${Mark} kind="warn">${children}<//></p>`;

/** A share of a whole, drawn beside the text that states it. @param {{value: number, max: number, children?: any}} props */
export const Bar = ({value, max, children}) =>
  html`<span class="figure"><progress aria-hidden="true" max=${max || 1} value=${value} /> ${children}</span>`;

/** The equivalent curl command. @param {string} of @param {Query} [query] */
const command = (of, query) =>
  `curl -sL ${key.get() && '-H "Authorization: Bearer $HOLDFAST_KEY" '}${quoted(address(of, query))}`;

/** A page section with its equivalent curl command. */
export class Panel extends Component {
  state = {open: false};

  render({title, get: read, query, children, side}, {open}) {
    return html`<section aria-label=${title}>
      <header><h2>${title}</h2>${side}
        ${read && html`<button class="quiet" aria-expanded=${open} onClick=${() => this.setState({open: !open})}>curl</button>`}
      </header>
      ${open && html`<pre class="command" tabindex="0">${command(read, query)}</pre>`}
      ${children}
    </section>`;
  }
}

/** Names and values. @param {{of: [string, any][]}} props */
export const Facts = ({of}) =>
  html`<dl>${of
    .filter(([, value]) => isGiven(value))
    .map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;

/** Headline figures. @param {{of: Tile[]}} props */
export const Tiles = ({of}) =>
  html`<div class="tiles">${of.map(
    ({label, value, note, href}) =>
      html`<${href ? 'a' : 'div'} key=${label} href=${href} class="tile"><span>${label}</span><strong>${value}</strong><small>${note}</small><//>`,
  )}</div>`;

export const here = () => node.name || 'This node';
