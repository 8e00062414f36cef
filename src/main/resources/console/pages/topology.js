// The nodes, zones and Raft groups of the cluster, as the serving node sees them.

import {call} from '../api.js';
import {hasRole} from '../state.js';
import {bytes, counted, latency, words} from '../text.js';
import {Age, Bar, html, Mark, muted, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {marked} from '../parts/marks.js';
import {age, count, List, numeric, size, text} from '../parts/table.js';

const STATES = {ALIVE: ['good', 'up'], SUSPECT: ['warn', 'suspect'], FAILED: ['bad', 'down']};

/** @param {any} member @returns {string[]} the kind of mark, and a word */
const health = ({standing, state}) =>
  standing === 'REMOVED' ? ['off', 'removed'] : (STATES[state] ?? ['off', words(state)]);

/** The Raft role of a voter that is down is not known. @param {any} member */
const roleOf = ({standing, state, role}) => words(standing === 'VOTER' && state !== 'FAILED' ? role : standing);

const VERDICTS = {MATCHING: 'good', DISPUTED: 'warn', DIVERGED: 'bad', CONFLICTING: 'bad'};

/** Each replica's verdict from the comparison with the others. */
const Replicas = ({nodes, replicas = nodes.map(node => ({node, verdict: 'UNVERIFIED'}))}) =>
  replicas.map(({node, verdict}) => html`<${Mark} kind=${VERDICTS[verdict] ?? 'off'}>${node} ${words(verdict)}<//> `);

/** Entries that are committed and not applied there yet. */
function lag({figures}) {
  const lags = figures?.groups.map(group => group.lag) ?? [];
  return lags.length === 0 || lags.includes(null) ? null : Math.max(...lags);
}

/** @param {any} cluster */
export const membersOf = cluster => cluster.nodes.filter(({standing}) => standing !== 'REMOVED');

/** How many more members a group may lose; negative if it has no majority. @param {any} cluster @param {any} group */
const margin = (cluster, group) =>
  membersOf(cluster).filter(one => one.state === 'ALIVE' && group.nodes.includes(one.node)).length -
  Math.floor(group.nodes.length / 2) -
  1;

/** The version of a node, above its commit and feature level. @param {any} figures */
const build = ({version, commit, featureLevel}) =>
  html`${version ?? '–'}<br />${muted([commit?.slice(0, 7), `level ${featureLevel}`].filter(Boolean).join(', '))}`;

/** The effect of losing a node. @param {any} cluster @param {any} member */
function impact(cluster, member) {
  const lost = cluster.groups.filter(group => group.nodes.includes(member.node) && margin(cluster, group) === 0);
  const effect =
    lost.length === cluster.groups.length ? 'full outage' : `stops ${lost.map(({group}) => group).join(', ')}`;
  return lost.length === 0 ? muted('no outage') : html`<${Mark} kind="warn">${effect}<//>`;
}

/** @param {{cluster: any}} props */
export const Nodes = ({cluster}) =>
  html`<${List} title="Nodes" get="/cluster" query=${{figures: true}} rows=${cluster.nodes} id=${one => one.peer}
    none="None." columns=${[
      text('Node', one =>
        /^https?:/.test(one.client) && one.node !== cluster.node
          ? html`<a href=${`${one.client.replace(/\/$/, '')}/console/`} rel="noreferrer"
            title="Open its console">${one.node}</a>`
          : html`<strong class="figure">${one.node}</strong>`,
      ),
      text('State', one =>
        marked(
          html`<${Mark} kind=${health(one)[0]}>${health(one)[1]}<//>`,
          {kind: 'node', name: one.node},
          one.state === 'ALIVE' ? [] : ['node-down'],
        ),
      ),
      text('Role', roleOf),
      age('Last contact', one => one.state !== 'ALIVE' && one.lastContactMillis),
      numeric(latency)('Round trip', one => one.state === 'ALIVE' && cluster.links?.roundTripMillis[one.node]),
      count('Lag', lag),
      text(
        'Heap',
        ({figures: of}) =>
          of &&
          html`<${Bar} value=${of.heapUsedBytes} max=${of.heapMaxBytes}>
          ${bytes(of.heapUsedBytes)} of ${bytes(of.heapMaxBytes)}<//>`,
        one => one.figures?.heapUsedBytes,
      ),
      size('Disk free', one => one.figures?.diskFreeBytes),
      numeric(millis => html`<${Age} of=${millis} />`)('Uptime', one => one.figures?.uptimeMillis),
      text(
        'Version',
        one => (one.figures ? build(one.figures) : muted(words(one.figuresMissing ?? '–'))),
        one => one.figures?.version,
      ),
      text('If it fails', one => cluster.leader && one.state === 'ALIVE' && impact(cluster, one)),
    ]} />`;

/** @param {string[]} current @param {string[]} regions @returns {Question} */
const placeLeaders = (current, regions) => ({
  title: 'Preferred leader regions',
  text: 'Leaders move to the first of these regions that is available. Each move delays writes briefly.',
  fields: [
    {
      id: 'regions',
      label: 'Regions',
      value: current.join(', '),
      hint: `Separated by commas, from: ${regions.join(', ')}. Empty for no preference.`,
    },
  ],
  verb: 'Save',
  run: async values => {
    await call('PUT', '/cluster/placement', {body: {leaderRegions: values.regions.split(/[\s,]+/).filter(Boolean)}});
    return 'The leader regions were saved.';
  },
});

/** @param {any} cluster */
export const hasLabels = cluster => membersOf(cluster).some(one => one.zone || one.region);

/** The nodes by region and zone. @param {{cluster: any}} props */
export function Zones({cluster}) {
  const {leaderRegions = [], groups} = cluster;
  const members = membersOf(cluster);
  const regions = [...new Set(members.map(one => one.region).filter(Boolean))];
  const zones = Map.groupBy(members, (/** @type {any} */ one) => [one.region, one.zone].filter(Boolean).join(' / '));
  const isPlaceable = (regions.length > 1 || leaderRegions.length > 0) && hasRole('operator', 'cluster');
  const side = html`
    ${leaderRegions.length > 0 && muted(`Leaders prefer ${leaderRegions.join(', then ')}`)}
    ${isPlaceable && html`<${Action} action=${placeLeaders(leaderRegions, regions)}>Set leader regions<//>`}`;
  const item = one => {
    const led = groups.filter(group => group.leader === one.node).length;
    const [kind, state] = health(one);
    return html`<li><${Mark} kind=${kind}>${one.node}<//>${' '}
      <small>${words(one.standing)}, ${state}${led > 0 && `, leads ${counted(led, 'group')}`}</small></li>`;
  };
  return html`<${Panel} title=${hasLabels(cluster) ? 'Zones' : 'Nodes'} get="/cluster" side=${side}>
    <div class="zones">${[...zones.keys()].sort().map(
      zone => html`<div class="zone" key=${zone}><strong>${zone || (zones.size > 1 && 'no label')}</strong>
        <ul>${zones.get(zone)?.map(item)}</ul></div>`,
    )}</div><//>`;
}

/** @param {{groups: number, remaining: number, moves: any[]}} props */
export const Rebalancing = ({groups, remaining, moves}) =>
  remaining > 0 &&
  html`<${List} title="Rebalancing" get="/cluster" rows=${moves} id=${move => move.group}
  side=${html`<${Bar} value=${groups - remaining} max=${groups}>
    ${groups - remaining} of ${counted(groups, 'group')} in place<//>`} columns=${[
    text('Group', 'group'),
    text('Adding', move => move.adding.join(', ')),
    text('Removing', move => move.removing.join(', ')),
  ]} />`;

/** @param {{groups: any[]}} props */
export const RaftGroups = ({groups}) =>
  html`<${List} title="Raft groups" get="/cluster" rows=${groups} id=${group => group.group} none="None." columns=${[
    text('Group', 'group'),
    text('Stores', ({group}) =>
      group === 'coordination' ? 'locks, sessions, definitions' : 'messages, cache entries',
    ),
    text('Leader', ({leader}) => leader ?? html`<${Mark} kind="bad">none<//>`),
    text('Replicas', Replicas),
    count('Term', 'term'),
    text('Findings', ({group}) => marked('', {kind: 'raft-group', name: group})),
  ]} />`;
