// Signing in with an API key, and the identity of the caller and of the cluster.

import {call, get} from './api.js';
import {signOutReason, useKey} from './credentials.js';
import {app, redraw} from './state.js';
import {html} from './parts/basics.js';

let problem = '';

/** Reads what is still unknown, and waits for the caller's rights. A failure is left to the page's read to report. */
export async function loadIdentity() {
  if (!app.clusterName) {
    get('/cluster').then(
      ({name}) => Object.assign(app, {clusterName: name}),
      () => {},
    );
  }
  app.me ??= await get('/me').catch(() => null);
}

/** @param {SubmitEvent} event */
async function signIn(event) {
  event.preventDefault();
  const given = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('key')).trim();
  try {
    if (!/^[!-~]+$/.test(given)) {
      throw new Error('A key consists of visible ASCII characters, without spaces. Copy it again.');
    }
    await call('GET', '/cluster', {bearer: given});
    useKey(given);
  } catch (error) {
    problem = /** @type {Error} */ (error).message;
    redraw();
  }
}

export const KeyForm = () => html`<section class="enter"><h1 tabindex="-1">This cluster requires an API key</h1>
  <form onSubmit=${signIn}>
    <label>API key <input type="password" name="key" required autocomplete="off" placeholder="hf_…" /></label>
    <button class="main">Sign in</button>
  </form>
  ${(problem || signOutReason) && html`<p class=${problem && 'problem'} role="alert">${problem || signOutReason}</p>`}
  <p class="muted">The key is kept until you close this tab or sign out, and is sent to this node only.</p></section>`;
