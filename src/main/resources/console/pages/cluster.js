// The cluster as this node sees it. Needs no majority.

import {alerts} from '../alerts.js';
import {Curves, samples} from '../curves.js';
import {age, count, here, html, List, Mark, size, text, muted} from '../parts.js';
import {bytes, counted, words} from '../text.js';

function Summary({nodes, leader, left}) {
  const members = nodes.filter(node => node.standing !== 'REMOVED');
  const alive = members.filter(node => node.state === 'ALIVE').length;
  const up = `${alive} of ${counted(members.length, 'node')} ${alive === 1 ? 'is' : 'are'} up`;
  return html`<p class="lead">${leader
    ? html`<${Mark} kind=${left > 0 ? 'good' : left < 0 ? 'bad' : 'warn'}>${leader} leads.<//> ${up}; ${left < 0 ? 'a group has lost its majority'
      : html`<strong>${left === 1 ? 'one' : left || 'no'}</strong> more may fail`}.`
    : html`<${Mark} kind="bad">${here()} has no leader.<//> From its view, ${up}.
      ${left < 0 ? ' Without a majority, writes are unavailable. This is the local view of this node.' : ' An election takes a second or two.'}`}</p>`;
}

/** Node states, as seen by this node. */
const STATES = {ALIVE: ['good', 'up'], SUSPECT: ['warn', 'suspect'], FAILED: ['bad', 'down']};

const State = ({standing, state}) => {
  const [kind, word] = standing === 'VOTER' && STATES[state] || ['off', words(standing === 'VOTER' ? state : standing)];
  return html`<${Mark} kind=${kind}>${word}<//>`;
};

const VERDICTS = {MATCHING: 'good', DISPUTED: 'warn', DIVERGED: 'bad', CONFLICTING: 'bad'};

/** Each replica's verdict from the comparison with the others. */
const Replicas = ({nodes, replicas = nodes.map(node => ({node, verdict: 'UNVERIFIED'}))}) => replicas.map(({node, verdict}) =>
  html`<${Mark} kind=${VERDICTS[verdict] ?? 'off'}>${node} ${words(verdict)}<//> `);

/** Entries that are committed and not applied there yet. */
function lag({figures}) {
  const lags = figures?.groups.map(group => group.lag) ?? [];
  return lags.length === 0 || lags.includes(null) ? null : Math.max(...lags);
}

/** @type {Page} */
const page = {
  title: () => 'Cluster',

  load: (_, read) => read('/cluster', {figures: true}),

  view: cluster => {
    const {nodes, groups} = cluster;
    const alive = new Set(nodes.filter(node => node.state === 'ALIVE').map(node => node.node));
    /** How many nodes of a group may fail before it stops. */
    const spare = group => group.nodes.filter(node => alive.has(node)).length - Math.floor(group.nodes.length / 2) - 1;
    /** The impact of losing the node. */
    const stops = node => {
      const lost = groups.filter(group => group.nodes.includes(node) && alive.has(node) && spare(group) === 0).map(group => group.group);
      return lost.length === groups.length ? 'full outage' : lost.length > 0 && `stops ${lost.join(', ')}`;
    };
    const spares = groups.filter(group => group.nodes.length > 0).map(spare);
    const found = alerts(cluster, samples);
    return html`
    <${Summary} ...${cluster} left=${spares.length > 0 ? Math.min(...spares) : -1} />
    ${found.length > 0 && html`<${List} title="Alerts" get="/actuator/prometheus" rows=${found} id=${String} columns=${[
  text('Alert', ([alert,, critical]) => html`<${Mark} kind=${critical ? 'bad' : 'warn'}>Holdfast${alert}<//>`), text('Details', one => one[1])]} />`}
    <${List} title="Nodes" get="/cluster" query=${{figures: true}} rows=${nodes} id=${node => node.peer} none="None." current=${cluster.node} columns=${[
  text('Node', ({node, client}) => /^https?:/.test(client) && node !== cluster.node
    ? html`<a href=${`${client.replace(/\/$/, '')}/console/`} rel="noreferrer" title="Open its console">${node}</a>` : html`<strong>${node}</strong>`),
  text('State', State), text('Role', node => words(node.role)),
  age('Last contact', node => node.node === cluster.node ? undefined : node.lastContactMillis),
  count('Lag', lag), text('Heap', ({figures: of}) => of && `${bytes(of.heapUsedBytes)} of ${bytes(of.heapMaxBytes)}`),
  size('Disk free', node => node.figures?.diskFreeBytes), age('Uptime', node => node.figures?.uptimeMillis),
  text('Version', node => node.figures?.version ?? muted(words(node.figuresMissing ?? '–'))),
  cluster.leader && text('If it fails', ({node}) => stops(node) ? html`<${Mark} kind="warn">${stops(node)}<//>` : muted('no outage'))]} />
    <${List} title="Raft groups" get="/cluster" rows=${groups} id=${group => group.group} none="None." columns=${[
  text('Group', 'group'), text('Stores', ({group}) => group === 'coordination' ? 'locks, sessions, definitions' : 'messages, cache entries'),
  text('Leader', ({leader}) => leader ?? html`<${Mark} kind="bad">none<//>`), text('Replicas', Replicas), count('Term', 'term')]} />
    <${Curves} node=${cluster.node} />`;
  },
};

export const cluster = [page];
