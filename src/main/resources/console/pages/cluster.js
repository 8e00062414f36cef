// The first page: health, totals and history of the cluster. Needs no majority.

import {nodeAlerts, resourceAlerts} from '../alerts.js';
import {CHARTS, hitShare, latestSample, orDash, readHistory} from '../history.js';
import {samples} from '../metrics.js';
import {NAVIGATION} from '../router.js';
import {app, hasRole} from '../state.js';
import {Survey} from '../survey.js';
import {bytes, counted, decimal, percent} from '../text.js';
import {here, html, Link, Mark, Tiles, to, Warning} from '../parts/basics.js';
import {Charts} from '../parts/charts.js';
import {filter} from '../parts/filters.js';
import {hasLabels, margin, membersOf, Nodes, RaftGroups, Rebalancing, Zones} from './topology.js';

const HISTORY = '/cluster/history';

/** @param {{cluster: any}} props */
function Summary({cluster}) {
  const {leader, survives, groups} = cluster;
  const members = membersOf(cluster);
  const alive = members.filter(one => one.state === 'ALIVE').length;
  const up = `${alive} of ${counted(members.length, 'node')} ${alive === 1 ? 'is' : 'are'} up`;
  const stopped = groups.filter(group => group.nodes.length > 0 && margin(cluster, group) < 0).map(({group}) => group);
  if (!leader) {
    return html`<p class="lead"><${Mark} kind="bad">${here()} has no leader.<//> From its view, ${up}.
      ${stopped.length > 0 ? ' Without a majority, writes are unavailable.' : ' An election takes a second or two.'}</p>`;
  }
  return html`<p class="lead"><${Mark} kind=${stopped.length > 0 ? 'bad' : alive < members.length || survives?.nodes === 0 ? 'warn' : 'good'}>${up}; ${leader} leads.<//>
    ${stopped.length > 0 ? ` No majority in ${stopped.join(', ')}.` : survives && (survives.nodes > 0
    ? html` Survives the loss of <strong title=${survives.reason}>${survives.summary}</strong>.` : ` One failure can cause an outage: ${survives.reason}.`)}</p>`;
}

/** @param {SampleValues} sample @returns {Tile[]} */
function totals(sample) {
  const whole = series => orDash(decimal, sample(series));
  const some = (series, noun) => orDash(value => counted(value, noun), sample(series));
  return [
    {label: 'Requests/s', value: whole('requestsPerSecond'), note: some('sessions', 'session'), href: NAVIGATION.load() ? to(['load']) : undefined},
    {label: 'Locks held', value: whole('lockHolds'), note: `${whole('lockWaiters')} waiting`, href: to(['locks'])},
    {label: 'Messages ready', value: whole('messagesReady'), note: some('queues', 'queue'), href: to(['queues'], {sort: '-Ready'})},
    {label: 'Dead letters', value: whole('messagesDead'), note: `${whole('messagesFailedPerSecond')} failures/s`, href: to(['queues'], {sort: '-Dead'}), warn: sample('messagesDead') > 0},
    {label: 'Cache entries', value: whole('cacheEntries'), note: `${some('caches', 'cache')}, ${orDash(bytes, sample('cacheBytes'))}`, href: to(['caches'])},
    {label: 'Cache hit ratio', value: orDash(percent, hitShare(sample)), note: `${whole('cacheHitsPerSecond')} hits/s`, href: to(['caches'])},
  ];
}

/** One sentence, with links to its queue or other resource, and to the remedy. @param {Alert} alert */
const Sentence = ({name, text, critical, kind, resource, query, moreBy}) => html`<p><${Mark} kind=${critical ? 'bad' : 'warn'}>
  ${resource && html`The ${kind} <${Link} to=${[`${kind}s`, resource]} query=${query} /> `}${text}.<//>
  ${moreBy && html` <${Link} to=${['queues']} query=${{sort: `-${moreBy}`}}>More queues are affected.<//>`}
  ${name && html` <small><a href=${to(['help', name])} title="Show the remedy">Holdfast${name}</a></small>`}</p>`;

/** The alerts and the server's advice. @param {{cluster: any, findings?: Findings}} props */
function Alerts({cluster, findings}) {
  const raised = [...nodeAlerts(cluster, samples), ...findings ? resourceAlerts(findings) : []];
  const advice = [findings?.problem && `Not all queues and limits could be checked: ${findings.problem}`, ...cluster.survives?.warnings ?? [], cluster.links?.advice].filter(Boolean);
  return html`${raised.length + advice.length > 0 && html`<section aria-label="Alerts" class=${raised.some(({critical}) => critical) ? 'alerts critical' : 'alerts'}>
    ${raised.map(Sentence)}${advice.map(sentence => html`<${Warning}>${sentence}<//>`)}</section>`}
    ${!findings && html`<p class="none">Checking queues and limits …</p>`}`;
}

/** @type {Page} */
const page = {
  title: (_, data) => data?.cluster.name ?? 'Cluster',

  load: async (_, read) => {
    const shown = app.data;
    const [cluster, past] = await Promise.all([read('/cluster', {figures: true}), hasRole('reader', 'cluster') ? readHistory(HISTORY, read) : undefined]);
    app.clusterName = cluster.name;
    const survey = shown?.survey ?? new Survey();
    survey.update();
    return {cluster, past, survey};
  },

  toolbar: (_, {query: {wall}}) => html`<button onClick=${() => filter({wall: wall ? '' : 'true'})}>${wall ? 'Show menu' : 'Wall display'}</button>`,

  view: ({cluster, past, survey}, {query: {wall}}) => {
    const latest = past ? latestSample(past) : () => NaN;
    return html`
    <${Summary} cluster=${cluster} />
    <${Alerts} cluster=${cluster} findings=${survey.findings} />
    <${Rebalancing} ...${cluster.rebalancing} />
    ${hasRole('reader', 'cluster') && html`<${Tiles} of=${totals(latest)} />
      <${Charts} of=${HISTORY} history=${past} charts=${[CHARTS.requests, CHARTS.locks, CHARTS.grantTime, CHARTS.backlog, CHARTS.messageRates, CHARTS.cacheReads]} />`}
    ${(wall || hasLabels(cluster)) && html`<${Zones} cluster=${cluster} />`}
    ${!wall && html`<${Nodes} cluster=${cluster} /><${RaftGroups} groups=${cluster.groups} />`}`;
  },
};

export const cluster = [page];
