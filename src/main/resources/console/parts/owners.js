// Owners of locks, permits, leaderships and memberships. Names may be empty or equal, but sessions are distinct.

import {shortId} from '../text.js';
import {html, Session} from './basics.js';

/**
 * An owner in a sentence, on a page that also lists its session.
 * @param {string} name
 * @param {string} session
 */
export const ownerName = (name, session) => name || `session ${shortId(session)}`;

/**
 * An owner's name, and a link to its session.
 * @param {{owner: string, session: string}} props
 */
export const Owner = ({owner, session}) =>
  html`${owner ? html`<strong>${owner}</strong>` : 'session'} <${Session} of=${session} />`;
