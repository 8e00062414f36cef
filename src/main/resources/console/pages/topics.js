// The list of topics, and one topic with the queues that subscribe to it.

import {hasRole, prefixes} from '../state.js';
import {counted, number} from '../text.js';
import {html, Link, Panel, Session, to, Warning} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {listing, withFullStats} from '../parts/listing.js';
import {marked} from '../parts/marks.js';
import {age, count, List, names, text} from '../parts/table.js';
import {short} from './graph.js';
import {State} from './queues.js';
import {publishMessage} from './sending.js';
import {patterns} from './setting-kinds.js';
import {createResource, whileFull} from './settings.js';

const DRAWN_MAX = 20;
const WIDTH = 200;
const HEIGHT = 44;
const DOWN = 56;
const BEND = WIDTH + 90;
const ACROSS = BEND + 180;

/** @param {string} topic @param {Read} read */
async function subscriptions(topic, read) {
  const allowed = prefixes('reader', 'queue');
  const queues = new Map();
  for (const prefix of allowed.includes('') ? [''] : allowed) {
    let cursor;
    do {
      const page = await read('/queues', {topic, stats: true, limit: 50, prefix, cursor});
      page.queues.forEach(one => queues.set(one.queue, one));
      cursor = page.cursor;
    } while (cursor);
  }
  return {
    queues: [...queues.values()],
    note: !allowed.includes('') && 'Only the queues that your key may read are shown.',
  };
}

const Box = ({x, y, name, note}) => html`<rect x=${x} y=${y - HEIGHT / 2} width=${WIDTH} height=${HEIGHT} rx="4" />
  <text x=${x + WIDTH / 2} y=${y - 3} text-anchor="middle" font-weight="600">
    ${short(name)}<title>${name}</title></text>
  <text x=${x + WIDTH / 2} y=${y + 13} text-anchor="middle">${note}</text>`;

function Diagram({topic, queues}) {
  const height = queues.length * DOWN;
  const middle = height / 2;
  const turn = (WIDTH + BEND) / 2;
  return html`<div class="picture" tabindex="0" role="group"
    aria-label="The topic and its subscriptions; also listed below">
    <svg width=${ACROSS + WIDTH + 1} height=${height}>
      ${queues.map(({queue, match, session, stats}, row) => {
        const y = (row + 0.5) * DOWN;
        return html`<g class="edge">
            <path class=${session ? 'dashed' : ''}
              d=${`M${WIDTH} ${middle}C${turn} ${middle} ${turn} ${y} ${BEND} ${y}H${ACROSS - 7}`} />
            <path class="tip" d=${`M${ACROSS - 1} ${y}l-8 -4v8z`} />
            <text x=${BEND} y=${y - 6}>${short(patterns(match))}<title>${patterns(match)}</title></text>
          </g>
          <a href=${to(['queues', queue])}><${Box} x=${ACROSS} y=${y} name=${queue}
            note=${`${number(stats.ready)} ready${session ? ', temporary' : ''}`} /></a>`;
      })}
      <g class="root"><${Box} x=${1} y=${middle} name=${topic} note="topic" /></g>
    </svg>
  </div>`;
}

const list = listing({
  kind: 'topic',
  diagnosed: true,
  none: 'No topics. To subscribe to one, create a queue with that topic.',
  columns: [
    names('Topic', 'topics', 'topic'),
    count('Subscriptions', 'subscriptions'),
    count('Temporary', 'temporary'),
    text('Findings', one => marked('', {kind: 'topic', name: one.topic})),
  ],
});

/** @param {any} subscription */
const Warnings = ({queue, topic, whenFull, stats, warnings = []}) =>
  [
    ...(stats.full || stats.sendingPaused
      ? [` is ${stats.full ? 'full' : 'paused'}, so ${whileFull({topic, whenFull})}.`]
      : []),
    ...warnings.map(sentence => `: ${sentence}`),
  ].map(rest => html`<${Warning}><${Link} to=${['queues', queue]} />${rest}<//>`);

/** @type {Page} */
const topicPage = {
  title: place => place.names[0],
  diagnosed: true,

  load: async ({names: [topic]}, read) => {
    const {queues, note} = await subscriptions(topic, read);
    return {topic, note, queues: await withFullStats('queue', queues, read)};
  },

  toolbar: ({topic, queues}) => [
    hasRole('writer', 'topic', topic) &&
      html`<${Action} action=${publishMessage(topic, queues)} primary>Publish message<//>`,
    hasRole('writer', 'subscription', topic) &&
      html`<${Action} action=${createResource('queue', {topic})}>Add subscription<//>`,
  ],

  view: ({topic, queues, note}) => html`
    <p class="lead">${counted(queues.length, 'subscription')}. ${note}</p>
    ${queues.map(Warnings)}
    ${
      queues.length > 0 &&
      html`<${Panel} title=${queues.length > DRAWN_MAX ? `Routing to the first ${DRAWN_MAX}` : 'Routing'}>
      <${Diagram} topic=${topic} queues=${queues.slice(0, DRAWN_MAX)} /><//>`
    }
    <${List} title="Subscriptions" get="/queues" query=${{topic, stats: true}} rows=${queues}
      id=${one => one.queue} none="No subscriptions." columns=${[
        names('Queue', 'queues', 'queue'),
        text('Patterns', one => html`<code>${patterns(one.match)}</code>`),
        text('State', State),
        text('When full', 'whenFull'),
        text('Session', one => one.session && html`<${Session} of=${one.session} />`),
        count('Ready', one => one.stats.ready),
        count('In flight', one => one.stats.inFlight),
        count('Dead', one => one.stats.dead),
        count('Missed', one => one.stats.counts.skipped),
        age('Oldest receivable', one => one.stats.oldestReadyMillis || undefined),
      ]} />`,
};

export const topics = [list, topicPage];
