// One cache entry: its value, and the copies that nodes and clients hold.

import {Component} from '../vendor/preact.mjs';
import {call, path} from '../api.js';
import {hasRole, isCurrent, refresh} from '../state.js';
import {Age, Ago, Countdown, html, Link, Mark, muted, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {deleteEntry, hasValue, isStale, writeEntry} from './entry-actions.js';
import {Copies, Directory} from './entry-nodes.js';
import {Explanation, StateDiagram} from './entry-protocol.js';
import {Transitions, transitionsOf} from './entry-transitions.js';
import {decodeText} from './entry-values.js';

/** The entries that a plain read does not return. @type {Record<string, string>} */
const MISSING = {
  nothing: 'There is no such entry',
  absent: 'A negative entry records that there is no such entry',
  due: 'The entry has expired',
  kept: 'The entry has expired, and is retained only for readers that accept stale values',
};

/** @param {any} line @param {{backing: string}} settings */
function summary(line, {backing}) {
  if (line.state === 'nothing' && backing !== 'none') {
    return 'There is no such entry outside Redis';
  }
  if (!hasValue(line)) {
    return MISSING[line.state] ?? line.state;
  }
  const freshness = isStale(line)
    ? html`, <${Mark} kind="warn">stale<//> for <${Age} of=${-line.freshMillis} />`
    : line.freshMillis && html`, fresh for another <${Countdown} of=${line.freshMillis} />`;
  return html`Version ${line.version}, written <${Ago} of=${line.ageMillis} />${freshness}`;
}

/** The value, from a click until its version is replaced. */
class Value extends Component {
  /** @type {{stored?: {version: string, contentType: string, base64?: string}, text?: string, problem: string}} */
  state = {problem: ''};

  load = async () => {
    try {
      const stored = await call('GET', `${this.props.of}/probe`);
      this.setState({stored, text: decodeText(stored.base64 ?? ''), problem: ''});
      refresh();
    } catch (error) {
      this.setState({problem: /** @type {Error} */ (error).message});
    }
  };

  render() {
    const {stored, text, problem} = this.state;
    if (stored?.base64 === undefined || stored.version !== this.props.version) {
      return html`<p><button disabled=${!isCurrent()} onClick=${this.load}>Load value</button>
        <small> This reads from the home, and leaves all copies as they are.</small></p>
        ${problem && html`<p role="alert"><${Mark} kind="bad">${problem}<//></p>`}`;
    }
    return html`${muted(stored.contentType + (text === undefined ? ', shown as base64' : ''))}
      <pre class="value" tabindex="0">${text ?? stored.base64}</pre>`;
  }
}

/** @param {{cache: string, tags: string[]}} props */
const Tags = ({cache, tags}) =>
  tags.length > 0 &&
  html`<p class="tags">Tags: ${tags.map(
    tag => html`<span class="tag"><${Link} to=${['caches', cache]} query=${{tag}}>${tag}<//></span>`,
  )}</p>`;

/** @type {Page} */
export const entryPage = {
  title: ({names}) => names[1],

  pause: 700,

  load: async ({names: [cache, key]}, read) => {
    const of = path`/caches/${cache}/entries/${key}`;
    const [settings, line] = await Promise.all([read(path`/caches/${cache}`), read(`${of}/line`)]);
    return {of, settings, line};
  },

  toolbar: ({settings, line}, {names: [cache]}) =>
    hasRole('writer', 'cache', cache) &&
    html`<${Action} action=${writeEntry(settings, line)} primary>${hasValue(line) ? 'Replace value' : 'Write entry'}<//>
      ${!['nothing', 'due'].includes(line.state) && html`<${Action} action=${deleteEntry(cache, line)} />`}`,

  view: ({of, settings, line}, {names: [cache]}) => {
    const transitions = transitionsOf(line.nodes);
    return html`
      <p class="lead">${summary(line, settings)}. Home node: ${line.home ?? 'none'}.</p>
      <${Tags} cache=${cache} tags=${line.tags} />
      <${Copies} of=${of} settings=${settings} line=${line} />
      <div class="protocol">
        <${Transitions} nodes=${line.nodes} transitions=${transitions} />
        <div>
          <${StateDiagram} nodes=${line.nodes} last=${transitions[0]} />
          <${Directory} settings=${settings} line=${line} />
        </div>
      </div>
      ${
        hasValue(line) &&
        html`<${Panel} title="Value" get=${of}><${Value} key=${of} of=${of} version=${line.version} /><//>`
      }
      <${Explanation} settings=${settings} />`;
  },
};
