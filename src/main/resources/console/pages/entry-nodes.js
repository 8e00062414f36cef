// The copies of a cache entry: every node side by side, and the directory of the home.

import {Component} from '../vendor/preact.mjs';
import {call, path} from '../api.js';
import {hasRole, isCurrent, refresh} from '../state.js';
import {excerpt} from '../text.js';
import {Facts, html, Mark, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {writeEntry} from './entry-actions.js';
import {decodeText} from './entry-values.js';

/**
 * @typedef {object} NodeCopy a node in the response of `GET .../line`
 * @property {string} node
 * @property {string} state
 * @property {string} version
 * @property {boolean} readable
 * @property {number} leaseMillis
 * @property {string[]} clients
 * @property {{since: string, omitted: number, transitions: any[]} | null} [recording]
 */

const EXCERPT_LENGTH = 40;

/** The name and the meaning of each state. @type {Record<string, [string, string]>} */
export const STATES = {
  M: ['Modified', 'The only copy, and Redis lacks this version.'],
  E: ['Exclusive', 'The only copy on any node.'],
  S: ['Shared', 'Other nodes may have a copy too.'],
  I: ['Invalid', 'A read must ask the home.'],
  '?': ['Unknown', 'The node does not answer. If it has a copy, a write waits until its lease has expired.'],
};

/** The requests in flight. @type {Record<string, string>} */
const TRANSIENT = {
  IS_D: 'It waits for the value from the home.',
  IS_DI: 'It waits for a value that was invalidated meanwhile.',
  IM_P: 'It waits for its own write to commit.',
  IM_PI: 'It waits for its own write, which was invalidated meanwhile.',
};

/** The letter of a node's state. A copy that has expired, or whose lease has, is invalid. @param {NodeCopy} copy */
export const stateOf = ({state, readable}) => (state === 'UNKNOWN' ? '?' : readable && state in STATES ? state : 'I');

/** @param {{of: string}} props */
export const StateLetter = ({of}) => html`<span class="state" data-state=${of} title=${STATES[of][0]}>${of}</span>`;

/** What a read did, according to the node that performed it. @param {any} probe the response of `GET .../probe` */
function describeRead({hit, copy, version, base64}) {
  const text = base64 === undefined ? undefined : decodeText(base64);
  const value = text === undefined ? '' : `: ${excerpt(text, EXCERPT_LENGTH)}`;
  const found = base64 === undefined ? 'no value' : `version ${version}${value}`;
  if (hit) {
    return html`<strong>Hit</strong>, without a message to another node. Its copy returned ${found}`;
  }
  const kept = copy === 'I' ? 'and kept no copy (see “How it works”)' : `and kept a copy in state ${copy}`;
  return html`<strong>Miss.</strong> It asked the home, ${kept}. The home returned ${found}`;
}

/** One node, with the result of the last read through it. */
class NodeCard extends Component {
  /** @type {{reading: boolean, result: any}} */
  state = {reading: false, result: ''};

  read = async () => {
    if (this.state.reading) {
      return;
    }
    const {settings, line, copy} = this.props;
    this.setState({reading: true});
    const result = await call('GET', path`/caches/${settings.cache}/entries/${line.key}/probe`, {
      query: {node: copy.node},
    }).then(describeRead, error => html`<${Mark} kind="bad">${error.message}<//>`);
    this.setState({reading: false, result});
    refresh();
  };

  render() {
    /** @type {{settings: any, line: any, copy: NodeCopy}} */
    const {settings, line, copy} = this.props;
    const {reading, result} = this.state;
    const state = stateOf(copy);
    const [name, meaning] = STATES[state];
    const version = copy.version === '0' ? 'without a value' : `version ${copy.version}`;
    return html`<li class="copy" data-state=${state} data-node=${copy.node}>
      <h3>${copy.node}${copy.node === line.home && html` <span class="tag">home</span>`}</h3>
      <div class="summary"><${StateLetter} of=${state} />
        <div><strong>${name}</strong>${'MES'.includes(state) && `, ${version}`}
          <small>${TRANSIENT[copy.state] ?? meaning}</small></div></div>
      ${copy.clients?.length > 0 && html`<p>Clients with a copy: ${copy.clients.join(', ')}</p>`}
      ${
        state !== '?' &&
        html`<div class="acts">
          <button disabled=${!isCurrent()} onClick=${this.read}>Read through ${copy.node}</button>
          ${
            hasRole('writer', 'cache', settings.cache) &&
            html`<${Action} action=${writeEntry(settings, line, copy.node)}>Write through ${copy.node}<//>`
          }</div>`
      }
      <p class="result" aria-live="polite">${reading ? 'Reading …' : result && html`Your last read: ${result}`}</p>
    </li>`;
  }
}

/** @param {{of: string, settings: any, line: any}} props `of` is the path of the entry */
export const Copies = ({of, settings, line}) => html`<${Panel} title="Copies" get=${`${of}/line`}>
  <ul class="copies">${line.nodes.map(
    (/** @type {NodeCopy} */ copy) =>
      html`<${NodeCard} key=${`${of} ${copy.node}`} settings=${settings} line=${line} copy=${copy} />`,
  )}</ul><//>`;

/** @param {{state: string, dirty: boolean, version: string}} line */
function writeBack({state, dirty, version}) {
  if (state === 'nothing') {
    return 'May have the entry; a read looks there';
  }
  return dirty
    ? html`<${Mark} kind="warn">Lacks version ${version}; the write-back is pending<//>`
    : html`<${Mark} kind="good">Has version ${version}<//>`;
}

/** @param {{settings: any, line: any}} props */
export function Directory({settings, line}) {
  const {directory} = line;
  const awaited = directory?.pendingAcknowledgements.join(', ');
  return html`<${Panel} title="Directory of the home">
    ${!directory && html`<p class="none">The home does not answer, or is being elected.</p>`}
    <${Facts} of=${[
      ['Home', directory && `${directory.node}, leader of ${line.group}`],
      ['May have a copy', directory && (directory.sharers.join(', ') || 'no node')],
      ['Has the only copy', directory?.owner],
      ['A write waits for', awaited && html`<${Mark} kind="warn">${awaited}<//>`],
      ['In progress', directory?.sweeping && 'a purge of the cache'],
      ['Redis', settings.backing !== 'none' && writeBack(line)],
    ]} /><//>`;
}
