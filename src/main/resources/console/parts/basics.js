// Small shared components. User-supplied text goes only in text nodes or attributes, never in markup.

import htm from '../vendor/htm.mjs';
import {Component, h} from '../vendor/preact.mjs';
import {address, key, node, search} from '../api.js';
import {elapsed} from '../state.js';
import {clock, duration, quoted, shortId} from '../text.js';

export const html = htm.bind(h);

/** The address of a page. @param {string[]} names @param {Query} [query] */
export const to = (names, query) => `#/${names.map(encodeURIComponent).join('/')}${search(query)}`;

/** @param {{to: string[], query?: Query, children?: any}} props */
export const Link = ({to: names, query, children}) => html`<a href=${to(names, query)}>${children ?? names.at(-1)}</a>`;

/** @param {any} value */
export const isGiven = value => Boolean(value) || value === 0;

/** Secondary text. @param {any} content */
export const muted = content => html`<span class="muted">${content}</span>`;

/**
 * A time that the server has recorded, with UTC as a tooltip for comparison with logs. An age cannot be converted to
 * one, because cluster time omits outages.
 * @param {{at?: string}} props
 */
export const Clock = ({at}) => at && html`<time datetime=${at} title=${at}>${clock(new Date(at))}</time>`;

/** An elapsed time that keeps counting. @param {{of: number}} props */
export const Age = ({of}) => html`<span class="figure">${duration(of + elapsed())}</span>`;

/** @param {{of: number}} props */
export const Ago = ({of}) => html`<${Age} of=${of} /> ago`;

/** @param {{of: number}} props */
export const Countdown = ({of}) =>
  isGiven(of) ? html`<span class="figure">${duration(of - elapsed())}</span>` : muted('–');

/** A shortened id, with the full id as a tooltip. @param {{of: string}} props */
export const Session = ({of}) => html`<${Link} to=${['sessions', of]}><code title=${of}>${shortId(of)}</code><//>`;

const SHAPES = {good: '●', warn: '▲', bad: '✕', off: '○'};

/** A state by shape, word and colour. @param {{kind: keyof typeof SHAPES, children: any}} props */
export const Mark = ({kind, children}) =>
  html`<span class="mark ${kind}"><span aria-hidden="true">${SHAPES[kind]}</span>\u00a0${children}</span>`;

/** @param {{children: any}} props */
export const Warning = ({children}) => html`<p><${Mark} kind="warn">${children}<//></p>`;

/**
 * A share of a whole, drawn beside the text that states it.
 * @param {{value: number, max: number, children?: any}} props
 */
export const Bar = ({value, max, children}) =>
  html`<span class="figure"><progress aria-hidden="true" max=${max || 1} value=${value} /> ${children}</span>`;

/** The equivalent curl command. @param {string} of @param {Query} [query] */
const command = (of, query) =>
  `curl -sL ${key.get() && '-H "Authorization: Bearer $HOLDFAST_KEY" '}${quoted(address(of, query))}`;

/** A page section with its equivalent curl command. */
export class Panel extends Component {
  state = {open: false};

  render({title, get: read, query, children, side}, {open}) {
    const toggle = () => this.setState({open: !open});
    return html`<section aria-label=${title}>
      <header><h2>${title}</h2>${side}
        ${read && html`<button class="quiet" aria-expanded=${open} onClick=${toggle}>curl</button>`}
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
      html`<${href ? 'a' : 'div'} key=${label} href=${href} class="tile">
        <span>${label}</span><strong>${value}</strong><small>${note}</small><//>`,
  )}</div>`;

export const here = () => node.name || 'This node';
