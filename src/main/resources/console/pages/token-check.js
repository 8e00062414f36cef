// Whether a resource would still accept a fencing token, and if not, why.

import {path} from '../api.js';
import {app, hasRole} from '../state.js';
import {words} from '../text.js';
import {Age, Ago, html, Mark, Panel} from '../parts/basics.js';
import {EventTime, findEvents} from '../parts/event-list.js';
import {filter} from '../parts/filters.js';
import {Owner} from '../parts/owners.js';

/**
 * @typedef {object} TokenCheck
 * @property {string} asked the token
 * @property {{valid: boolean, token?: string, holders: any[]}} fence
 * @property {import('../parts/event-list.js').EventPage} [ends] the ends of its holds, if the key may read them
 * @property {any} [forced] the record of its latest forced release
 */

/**
 * @param {string} lock
 * @param {string} given
 * @param {Read} read
 * @returns {Promise<TokenCheck>}
 */
export async function checkToken(lock, given, read) {
  const fence = await read(path`/locks/${lock}/fence`, {token: given});
  const asked = given.replace(/^0+(?=\d)/, '');
  if (fence.valid) {
    return {asked, fence};
  }
  /** @type {import('../parts/event-list.js').Feed} */
  const feed = {
    of: '/events',
    query: {prefix: lock, types: 'lock.lost,lock.released', limit: 500},
    keeps: ({name, token}) => name === lock && token === asked,
  };
  const ends = hasRole('reader', 'event', lock) ? await findEvents(feed, 1, read) : undefined;
  /** @type {any[]} */
  const forced = hasRole('operator', 'lock') ? (await read('/force-releases')).forcedReleases : [];
  return {asked, fence, ends, forced: forced.find(one => one.lock === lock && one.token === asked)};
}

/** @param {TokenCheck} check */
function cause({asked, fence, ends, forced}) {
  const end = ends?.events[0];
  const when = end && html`${end.time && 'at '}<${EventTime} of=${end} now=${ends?.now} />`;
  if (forced && (!end || end.cause === 'forced')) {
    return html`It was force-released from <${Owner} ...${forced.holder} />${' '}
      ${when || html`<${Ago} of=${forced.agoMillis} />`}${forced.by && ` by ${forced.by}`}: “${forced.reason}”.`;
  }
  if (end) {
    const how = end.type === 'lock.lost' ? `lost (${words(end.cause)})` : 'released';
    return html`It was ${how} by <${Owner} owner=${end.owner} session=${end.session} /> ${when}.`;
  }
  if (fence.token && BigInt(asked) > BigInt(fence.token)) {
    return 'It is newer than the current one, so it was not issued for this lock.';
  }
  if (!ends) {
    return 'Your key may not read the events that would show why.';
  }
  return ends.truncated ? 'This node no longer has an event that ended its hold.' : 'No event of this lock has it.';
}

/** @param {TokenCheck} check */
function Verdict(check) {
  const {valid, token, holders} = check.fence;
  const [holder] = holders;
  const present = holder
    ? html`The lock has been held by <${Owner} ...${holder} />, with token <code>${token}</code>,
        ${' '}for <${Age} of=${holder.heldMillis} />.`
    : 'The lock is not held now.';
  return html`<p class="lead">
    <${Mark} kind=${valid ? 'good' : 'bad'}>${valid ? 'Yes.' : 'No.'}<//> Token <code>${check.asked}</code>${' '}
    ${valid ? 'is the current one.' : html`is not valid. ${cause(check)}`} ${present}</p>`;
}

/** @param {SubmitEvent} event */
function submit(event) {
  event.preventDefault();
  filter({token: String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('token')).trim()});
}

/** @param {{lock: {lock: string, token?: string}, check?: TokenCheck}} props */
export const TokenPanel = ({lock, check}) => html`
  <${Panel} title="Is a token still valid?" get=${path`/locks/${lock.lock}/fence`}
    query=${{token: check?.asked || lock.token || '17'}}>
    <form class="filters" onSubmit=${submit}>
      <label>Fencing token from a log line <input name="token" inputmode="numeric" pattern="[0-9]+" size="12" required
        autocomplete="off" defaultValue=${app.place.query.token || ''} /></label>
      <button>Check</button>
    </form>
    <div aria-live="polite">${check && html`<${Verdict} ...${check} />`}</div>
  <//>`;
