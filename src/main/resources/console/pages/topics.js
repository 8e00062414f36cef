// Topics. A topic exists only through its subscriptions, so these pages read queues.

import {hasRole} from '../state.js';
import {counted, number} from '../text.js';
import {html, Mark, Panel, Session, to} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {allowedPrefix} from '../parts/filters.js';
import {withFullStats} from '../parts/listing.js';
import {age, count, List, names, text} from '../parts/table.js';
import {short} from './graph.js';
import {publishMessage} from './messages.js';
import {State} from './queues.js';
import {createResource} from './settings.js';

const PAGES_MAX = 20;
const DRAWN_MAX = 20;
const WIDTH = 200;
const HEIGHT = 44;
const DOWN = 56;
const BEND = WIDTH + 90;
const ACROSS = BEND + 180;

/** @param {Query} query @param {Read} read */
async function subscriptions(query, read) {
  const prefix = allowedPrefix('queue', '');
  const queues = [];
  let cursor;
  let pages = 0;
  do {
    const page = await read('/queues', {...query, prefix, cursor});
    queues.push(...page.queues.filter(({topic}) => topic));
    cursor = page.cursor;
  } while (cursor && ++pages < PAGES_MAX);
  return {queues, note: cursor ? 'There are too many queues to read them all.' : prefix && `Only queues with the prefix ${prefix} are shown.`};
}

const Box = ({x, y, name, note}) => html`<rect x=${x} y=${y - HEIGHT / 2} width=${WIDTH} height=${HEIGHT} rx="4" />
  <text x=${x + WIDTH / 2} y=${y - 3} text-anchor="middle" font-weight="600">${short(name)}<title>${name}</title></text>
  <text x=${x + WIDTH / 2} y=${y + 13} text-anchor="middle">${note}</text>`;

function Diagram({topic, queues}) {
  const height = queues.length * DOWN;
  const middle = height / 2;
  const turn = (WIDTH + BEND) / 2;
  return html`<div class="picture" tabindex="0" role="group" aria-label="The topic and its subscriptions; also listed below">
    <svg width=${ACROSS + WIDTH + 1} height=${height}>
      ${queues.map(({queue, match, session, stats}, row) => {
        const y = (row + 0.5) * DOWN;
        return html`<g class="edge">
            <path class=${session ? 'dashed' : ''} d=${`M${WIDTH} ${middle}C${turn} ${middle} ${turn} ${y} ${BEND} ${y}H${ACROSS - 7}`} />
            <path class="tip" d=${`M${ACROSS - 1} ${y}l-8 -4v8z`} />
            <text x=${BEND} y=${y - 6}>${short(match.join(', '))}<title>${match.join(', ')}</title></text>
          </g>
          <a href=${to(['queues', queue])}><${Box} x=${ACROSS} y=${y} name=${queue} note=${`${number(stats.ready)} ready${session ? ', temporary' : ''}`} /></a>`;
      })}
      <g class="root"><${Box} x=${1} y=${middle} name=${topic} note="topic" /></g>
    </svg>
  </div>`;
}

const isFull = ({stats, messagesMax, bytesMax}) => stats.ready + stats.inFlight + stats.delayed + stats.dead >= messagesMax || stats.bytes >= bytesMax;

/** @type {Page} */
const list = {
  title: () => 'Topics',
  load: (_, read) => subscriptions({limit: 500}, read),
  view: ({queues, note}) => html`${note && html`<p>${note}</p>`}
    <${List} title="All topics" get="/queues" rows=${[...Map.groupBy(queues, ({topic}) => topic)].map(([id, all]) => ({id, all}))}
      none="No topics. To subscribe to one, create a queue with that topic." columns=${[
  names('Topic', 'topics', 'id'), count('Subscriptions', ({all}) => all.length), count('Temporary', ({all}) => all.filter(({session}) => session).length)]} />`,
};

/** @type {Page} */
const topicPage = {
  title: place => place.names[0],

  load: async ({names: [topic]}, read) => {
    const {queues, note} = await subscriptions({topic, stats: true, limit: 50}, read);
    return {topic, note, queues: await withFullStats('queue', queues, read)};
  },

  toolbar: ({topic}) => html`
    ${hasRole('writer', 'topic', topic) && html`<${Action} action=${publishMessage(topic)} primary>Publish message<//>`}
    ${hasRole('writer', 'subscription', topic) && html`<${Action} action=${createResource('queue', {topic})}>Add subscription<//>`}`,

  view: ({topic, queues, note}) => html`
    <p class="lead">${counted(queues.length, 'subscription')}. ${note}</p>
    ${queues.filter(one => one.whenFull === 'reject' && (isFull(one) || one.stats.sendingPaused)).map(one =>
      html`<p><${Mark} kind="warn">${one.queue} is ${isFull(one) ? 'full' : 'paused'}, so publications that match it are rejected.<//></p>`)}
    ${queues.length > 0 && html`<${Panel} title=${queues.length > DRAWN_MAX ? `Routing to the first ${DRAWN_MAX}` : 'Routing'}>
      <${Diagram} topic=${topic} queues=${queues.slice(0, DRAWN_MAX)} /><//>`}
    <${List} title="Subscriptions" get="/queues" query=${{topic, stats: true}} rows=${queues} id=${one => one.queue} none="No subscriptions." columns=${[
  names('Queue', 'queues', 'queue'), text('Patterns', one => html`<code>${one.match.join(', ')}</code>`), text('State', State), text('When full', 'whenFull'),
  text('Session', one => one.session && html`<${Session} of=${one.session} />`), count('Ready', one => one.stats.ready), count('In flight', one => one.stats.inFlight),
  count('Dead', one => one.stats.dead), count('Missed', one => one.stats.counts.skipped), age('Oldest receivable', one => one.stats.oldestReadyMillis || undefined)]} />`,
};

export const topics = [list, topicPage];
