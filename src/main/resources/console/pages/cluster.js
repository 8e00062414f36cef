// The first page: findings, totals and history of the cluster. Needs no majority.

import {CHARTS, hitShare, latestSample, orDash, readHistory} from '../history.js';
import {NAVIGATION} from '../router.js';
import {app, hasRole} from '../state.js';
import {bytes, counted, decimal, percent} from '../text.js';
import {here, html, Mark, Tiles, to} from '../parts/basics.js';
import {Charts} from '../parts/charts.js';
import {filter} from '../parts/filters.js';
import {Findings} from './findings.js';
import {hasLabels, membersOf, Nodes, RaftGroups, Rebalancing, Zones} from './topology.js';

const HISTORY = '/cluster/history';

const SHOWN_CHARTS = [
  CHARTS.requests,
  CHARTS.locks,
  CHARTS.grantTime,
  CHARTS.backlog,
  CHARTS.messageRates,
  CHARTS.cacheReads,
];

/** @param {{cluster: any}} props */
function Summary({cluster}) {
  const {leader, term, survives} = cluster;
  const members = membersOf(cluster);
  const alive = members.filter(one => one.state === 'ALIVE').length;
  const up = `${alive} of ${counted(members.length, 'node')} ${alive === 1 ? 'is' : 'are'} up`;
  if (!leader) {
    return html`<p class="lead"><${Mark} kind="bad">${here()} has no leader.<//> From its view, ${up}.</p>`;
  }
  return html`<p class="lead">${up}; ${leader} leads in term ${term}.${
    survives &&
    (survives.nodes > 0
      ? html` Survives the loss of <strong title=${survives.reason}>${survives.summary}</strong>.`
      : ` One failure can cause an outage: ${survives.reason}.`)
  }</p>`;
}

/** @param {SampleValues} sample @returns {Tile[]} */
function totals(sample) {
  const whole = series => orDash(decimal, sample(series));
  const some = (series, noun) => orDash(value => counted(value, noun), sample(series));
  return [
    {
      label: 'Requests/s',
      value: whole('requestsPerSecond'),
      note: some('sessions', 'session'),
      href: NAVIGATION.load() ? to(['load']) : undefined,
    },
    {label: 'Locks held', value: whole('lockHolds'), note: `${whole('lockWaiters')} waiting`, href: to(['locks'])},
    {
      label: 'Messages ready',
      value: whole('messagesReady'),
      note: some('queues', 'queue'),
      href: to(['queues'], {sort: '-Ready'}),
    },
    {
      label: 'Dead letters',
      value: whole('messagesDead'),
      note: `${whole('messagesFailedPerSecond')} failures/s`,
      href: to(['queues'], {sort: '-Dead'}),
    },
    {
      label: 'Cache entries',
      value: whole('cacheEntries'),
      note: `${some('caches', 'cache')}, ${orDash(bytes, sample('cacheBytes'))}`,
      href: to(['caches']),
    },
    {
      label: 'Cache hit ratio',
      value: orDash(percent, hitShare(sample)),
      note: `${whole('cacheHitsPerSecond')} hits/s`,
      href: to(['caches']),
    },
  ];
}

/** @type {Page} */
const page = {
  title: (_, data) => data?.cluster.name ?? 'Cluster',
  diagnosed: true,

  load: async (_, read) => {
    const [cluster, past] = await Promise.all([
      read('/cluster', {figures: true}),
      hasRole('reader', 'cluster') ? readHistory(HISTORY, read) : undefined,
    ]);
    app.clusterName = cluster.name;
    return {cluster, past};
  },

  toolbar: (_, {query: {wall}}) =>
    html`<button onClick=${() => filter({wall: wall ? '' : 'true'})}>${wall ? 'Show menu' : 'Wall display'}</button>`,

  view: ({cluster, past}, {query: {wall}}) => {
    const latest = past ? latestSample(past) : () => NaN;
    return html`
    <${Summary} cluster=${cluster} />
    ${wall && html`<${Zones} cluster=${cluster} />`}
    <${Findings} />
    <${Rebalancing} ...${cluster.rebalancing} />
    ${hasRole('reader', 'cluster') && html`<${Tiles} of=${totals(latest)} />`}
    ${!wall && html`<${Nodes} cluster=${cluster} /><${RaftGroups} groups=${cluster.groups} />`}
    ${hasRole('reader', 'cluster') && html`<${Charts} of=${HISTORY} history=${past} charts=${SHOWN_CHARTS} />`}
    ${!wall && hasLabels(cluster) && html`<${Zones} cluster=${cluster} />`}`;
  },
};

export const cluster = [page];
