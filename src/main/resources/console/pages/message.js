// One message: its state, last failure, body and attributes.

import {call, path} from '../api.js';
import {hasRole} from '../state.js';
import {bytes, counted, words} from '../text.js';
import {Ago, Countdown, Facts, html, Mark, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {Payload, sourceOf} from './bodies.js';
import {awaited, messageActions} from './messages.js';

/** @param {string} title @param {string} [content] */
const textPanel = (title, content) =>
  content && html`<${Panel} title=${title}><pre class="value" tabindex="0">${content}</pre><//>`;

/** @type {Page} */
export const messagePage = {
  title: place => `Message ${place.names[1]}`,

  // Every read includes the body.
  pause: 10000,

  load: async ({names: [queue, id]}) => {
    const {text} = await call('GET', path`/queues/${queue}/messages/${id}`, {raw: true});
    const message = JSON.parse(text);
    return {...message, body: message.bodyEncoding === 'json' ? sourceOf(text, 'body') : message.body};
  },

  toolbar: (message, {names: [queue]}) =>
    messageActions(path`/queues/${queue}`, message, hasRole('operator', 'queue', queue)).map(
      action => html`<${Action} action=${action.danger ? {...action, next: () => ['queues', queue]} : action} />`,
    ),

  view: (message, {names: [queue, id]}) => html`
    <p class="lead"><${Mark} kind=${message.state === 'dead' ? 'warn' : 'good'}>${words(message.state)}<//>
      ${' '}after ${counted(message.attempts, 'attempt')} and ${counted(message.failures, 'failure')}.</p>
    ${textPanel('Last failure', message.failure)}
    ${message.reason !== 'failures' && textPanel('Reason', message.reason)}
    <${Payload} body=${message.body} encoding=${message.bodyEncoding}
      contentType=${message.contentType} attributes=${message.attributes} />
    <${Panel} title="Details" get=${path`/queues/${queue}/messages/${id}`}>
      <${Facts} of=${[
        ['Sent', html`<${Ago} of=${message.ageMillis} />`],
        ['Group', message.group && html`<span class="exact">${message.group}</span>`],
        ['Priority', message.priority || undefined],
        ['Consumer', message.consumer],
        ['Waits for', awaited(message)],
        ['Size', bytes(message.bytes)],
        ['Expires in', message.ttlRemainingMillis > 0 && html`<${Countdown} of=${message.ttlRemainingMillis} />`],
      ]} /><//>`,
};
