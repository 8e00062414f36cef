// API keys, for administrators.

import {call, path} from '../api.js';
import {app, redraw} from '../state.js';
import {html, muted} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {listing} from '../parts/listing.js';
import {age, left, text} from '../parts/table.js';

/** The new key, until the user dismisses it. */
let created = '';

/** @param {string} typed */
const parseRules = typed => typed.split(/[\s,]+/).filter(Boolean);

/** @type {Question} */
const create = {
  title: 'Create key',
  fields: [
    {id: 'principal', label: 'Principal', required: true, trim: true},
    {
      id: 'role',
      label: 'Role',
      options: ['reader', 'writer', 'operator', 'admin', 'metrics'],
      hint: 'A metrics key can only scrape metrics, and takes no rules.',
    },
    {
      id: 'rules',
      label: 'Rules',
      hint: 'Such as "lock:billing., queue:billing.". Leave empty for unrestricted access.',
      trim: true,
    },
    {
      id: 'ttl',
      label: 'Valid for',
      hint: 'A duration, such as 90d. Leave empty for a key that never expires.',
      trim: true,
    },
  ],
  affects: ({role, rules}) =>
    rules ? parseRules(rules).map(rule => `Rule: ${rule}`) : [`Unrestricted access with the role ${role}`],
  verb: 'Create',
  run: async ({principal, role, rules, ttl}) => {
    if (rules && parseRules(rules).length === 0) {
      throw new Error('Rules contains only separators. Enter a rule, or clear the field for unrestricted access.');
    }
    const body = {principal, role, ...(rules && {rules: parseRules(rules)}), ...(ttl && {ttl})};
    const {key, token} = await call('POST', '/keys', {body});
    if (!token) {
      throw new Error(
        `The key ${key} was created, but its secret was in a lost response. Revoke it, and create another.`,
      );
    }
    created = token;
  },
};

/** @returns {Question} */
const revoke = ({key, principal, role}) => ({
  title: 'Revoke the key',
  text: 'Requests with this key will be rejected.',
  affects: [`The key ${key} of ${principal}, with the role ${role}`],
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
        : 'Authentication is off, so all clients have full access. ' +
          'To enable it, set holdfast.security.authentication=required.',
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
      text('Rules', one => one.rules.join(', ') || muted('unrestricted')),
      age('Age', 'ageMillis'),
      left('Expires in', 'remainingMillis'),
      text('', one => html`<${Action} action=${revoke(one)} />`),
    ],
  }),
];
