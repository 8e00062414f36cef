// The schedules of all queues or of one, and one schedule with its message.

import {call, path} from '../api.js';
import {hasRole} from '../state.js';
import {number} from '../text.js';
import {Facts, html, Link, Panel, Warning} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {Filters, needsPrefix} from '../parts/filters.js';
import {readablePrefixes, readRows, Rows} from '../parts/listing.js';
import {names} from '../parts/table.js';
import {Payload, sourceOf} from './bodies.js';
import {actions, LastMessage, scheduleColumns, Skips, State, time, When} from './schedules.js';

/** @param {any} schedule */
const writes = ({queue}) => hasRole('writer', 'queue', queue);

const columns = [names('Queue', 'queues', 'queue'), ...scheduleColumns(writes)];

const NONE = 'No schedules. Add one on the page of a queue.';

/** @param {any} schedule */
const id = ({queue, schedule}) => `${queue}\n${schedule}`;

/** @param {Place} place */
const query = place => ({prefix: readablePrefixes('queue', place.query.prefix)[0]});

/** @type {Page} */
const list = {
  title: () => 'Schedules',
  diagnosed: true,
  load: (place, read) =>
    readRows({kind: 'queue', of: '/schedules', field: 'schedules', query: {}, columns}, place, read),
  view: (page, place) => html`<${Panel} title="All schedules" get="/schedules" query=${query(place)}>
    <${Filters} kind="queue" hasPrefix=${needsPrefix(page)} />
    <${Rows} page=${page} columns=${columns} id=${id} none=${NONE} /><//>`,
};

/** @param {Place} place */
const schedulesOf = ({names: [queue]}) => path`/queues/${queue}/schedules`;

/** @type {Page} */
const listOfQueue = {
  title: ({names: [queue]}) => `Schedules of ${queue}`,
  diagnosed: true,
  load: (place, read) => readRows({of: schedulesOf(place), field: 'schedules', query: {}, columns}, place, read),
  view: (page, place) => html`<${Panel} title="Schedules" get=${schedulesOf(place)}>
    <${Filters} hasPrefix=${false} />
    <${Rows} page=${page} columns=${columns} id=${id} none=${NONE} /><//>`,
};

/** @param {any} message as it was defined @param {string} source its JSON text */
const content = (message, source) =>
  'body' in message
    ? {body: sourceOf(source, 'body'), encoding: 'json'}
    : {body: message.text ?? message.base64, encoding: 'text' in message ? 'text' : 'base64'};

/** @type {Page} */
const schedulePage = {
  title: place => place.names[1],

  load: async ({names: [queue, name]}) => {
    const of = path`/queues/${queue}/schedules/${name}`;
    const {text} = await call('GET', of, {raw: true});
    const schedule = JSON.parse(text);
    return {
      of,
      schedule,
      message: schedule.message && {...schedule.message, ...content(schedule.message, sourceOf(text, 'message'))},
    };
  },

  toolbar: ({schedule}) =>
    writes(schedule) &&
    actions(schedule).map(
      action => html`<${Action} action=${action.danger ? {...action, next: () => ['schedules']} : action} />`,
    ),

  view: ({of, schedule, message}) => html`
    <p class="lead">${State(schedule)} in the queue <${Link} to=${['queues', schedule.queue]} />.</p>
    ${schedule.warnings?.map(warning => html`<${Warning}>${warning}<//>`)}
    <${Panel} title="Schedule" get=${of}>
      <${Facts} of=${[
        ['When', When(schedule)],
        ['Next times', schedule.next.length > 0 && schedule.next.map(time)],
        ['Overlap', schedule.overlap],
        ['Maximum lateness', schedule.catchUp],
        ['Sent', number(schedule.sent)],
        ['Last message', LastMessage(schedule)],
        ['Last skip', Skips(schedule)],
        ['Changed by', schedule.principal],
        ['Message group', message?.group && html`<span class="exact">${message.group}</span>`],
        ['Priority', message?.priority],
        ['Delay', message?.delay],
        ['Time to live', message?.ttl],
      ]} /><//>
    ${
      message
        ? html`<${Payload} body=${message.body} encoding=${message.encoding}
          contentType=${message.contentType} attributes=${message.attributes} />`
        : html`<p class="none">The message is shown to keys that may write to this queue.</p>`
    }`,
};

export const schedules = [list, listOfQueue, schedulePage];
