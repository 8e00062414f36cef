// API keys, for administrators.

import {call, path} from '../api.js';
import {app, redraw} from '../state.js';
import {html, muted} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {listing} from '../parts/listing.js';
import {age, left, text} from '../parts/table.js';

/** The new key, until the user dismisses it. */
let created = '';

/** @type {Question} */
const create = {
  title: 'Create key',
  fields: [
    {id: 'principal', label: 'Principal', required: true},
    {
      id: 'role',
      label: 'Role',
      options: ['reader', 'writer', 'operator', 'admin', 'metrics'],
      hint: 'A metrics key can only scrape metrics, and takes no rules.',
    },
    {
      id: 'rules',
      label: 'Rules',
      hint: 'Space-separated rules, such as "lock:billing. queue:billing.". Leave empty for unrestricted access.',
    },
    {id: 'ttl', label: 'Valid for', hint: 'A duration, such as 90d. Leave empty for a key that never expires.'},
  ],
  verb: 'Create',
  run: async ({principal, role, rules, ttl}) => {
    created = (
      await call('POST', '/keys', {
        body: {principal, role, ...(rules.trim() && {rules: rules.trim().split(/\s+/)}), ...(ttl && {ttl})},
      })
    ).token;
  },
};

/** @returns {Question} */
const revoke = ({key, principal}) => ({
  title: 'Revoke the key',
  text: 'Requests with this key will be rejected.',
  name: principal,
  verb: 'Revoke',
  danger: true,
  run: async () => {
    await call('DELETE', path`/keys/${key}`);
    return `A key of ${principal} was revoked.`;
  },
});

export const keys = [
  listing({
    kind: 'key',
    none: () =>
      app.me?.authenticationRequired
        ? 'No keys.'
        : 'Authentication is off, so all clients have full access. To enable it, set holdfast.security.authentication=required.',
    toolbar: () => html`<${Action} action=${create} primary>Create key<//>`,
    above: () =>
      created &&
      html`<section><p>Copy the key now; it will not be shown again: <code class="command">${created}</code>
    <button onClick=${() => {
      created = '';
      redraw();
    }}>Done</button></p></section>`,
    columns: [
      text('Principal', 'principal'),
      text('Key', one => html`<code>${one.key}</code>`),
      text('Role', 'role'),
      text('Rules', one => one.rules.join(' ') || muted('unrestricted')),
      age('Age', 'ageMillis'),
      left('Expires in', 'remainingMillis'),
      text('', one => html`<${Action} action=${revoke(one)} />`),
    ],
  }),
];
