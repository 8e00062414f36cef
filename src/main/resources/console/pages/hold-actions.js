// The actions on the holders of a lock.

import {call, path} from '../api.js';
import {app, hasRole} from '../state.js';
import {counted} from '../text.js';
import {html} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {Owner} from '../parts/owners.js';

/** @typedef {{owner: string, session: string, token: string, mode: string}} Holder */

/** @param {string} lock @returns {Question} */
const requestRelease = lock => ({
  title: 'Request lock release',
  text: `All owners that hold ${lock} when you send the request see it, and release the lock when they can.`,
  fields: [
    {id: 'reason', label: 'Reason', required: true},
    {id: 'grace', label: 'Grace period', value: '1m', required: true},
  ],
  verb: 'Send request',
  run: async body => {
    const {holders} = await call('POST', path`/locks/${lock}/revoke-request`, {body});
    return `Release requested from ${counted(holders, 'holder')} of ${lock}.`;
  },
});

/**
 * The holders of a shared lock have the same token, and may have the same name or the same session.
 * @param {string} lock
 * @param {Holder} holder
 * @returns {Question}
 */
const forceRelease = (lock, {owner, session, token, mode}) => ({
  title: 'Force-release the lock',
  text: `This holder loses the lock immediately, but may still be working. ${
    mode === 'X'
      ? 'Only a resource that checks fencing tokens is safe from it.'
      : 'Other holders keep the lock, and its token stays valid for as long as they do.'
  }`,
  affects: [html`<${Owner} owner=${owner} session=${session} />, with token <code>${token}</code>`],
  name: lock,
  fields: [{id: 'reason', label: 'Reason', required: true}],
  verb: 'Release now',
  danger: true,
  run: async ({reason}) => {
    const body = {reason, owner, session, token, by: app.me?.principal ?? 'console'};
    const {holders} = await call('POST', path`/locks/${lock}/force-release`, {body});
    return `${lock} was force-released from ${counted(holders, 'holder')}.`;
  },
});

/** @param {{lock: string, named?: boolean}} props `named` adds the lock to the label */
export const RequestRelease = ({lock, named}) =>
  hasRole('writer', 'lock', lock) &&
  html`<${Action} action=${requestRelease(lock)}>Request release${named && ` of ${lock}`}<//>`;

/** @param {{lock: string, holder: Holder, named?: boolean}} props */
export const ForceRelease = ({lock, holder, named}) =>
  hasRole('operator', 'lock', lock) &&
  html`<${Action} action=${forceRelease(lock, holder)}>Force release${named && ` of ${lock}`}<//>`;

/** @param {{lock: string, holder?: Holder, named?: boolean}} props without a holder, none can be force-released */
export const HoldActions = ({lock, holder, named}) => html`<span class="acts">
  <${RequestRelease} lock=${lock} named=${named} />
  ${holder && html`<${ForceRelease} lock=${lock} holder=${holder} named=${named} />`}</span>`;
