// The findings of the diagnosis, each with the way to its remedy.

import {NODE_URL} from '../api.js';
import {DIAGNOSIS, diagnosisProblem, lastReport} from '../diagnosis.js';
import {NAVIGATION} from '../router.js';
import {app, hasRole} from '../state.js';
import {counted, duration, shellWord, words} from '../text.js';
import {html, Link, Mark, muted, Panel, Warning} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {markOf} from '../parts/marks.js';
import {resume} from './controls.js';

/**
 * The pages that list the subjects or causes of findings, each with its codes.
 * @type {(Destination & {codes: string[]})[]}
 */
const LISTS = [
  {codes: ['queue-full', 'queue-almost-full'], label: 'the fullest queues', to: ['queues'], query: {sort: '-Used'}},
  {codes: ['dead-letters'], label: 'queues by dead letters', to: ['queues'], query: {sort: '-Dead'}},
  {codes: ['queue-backlog-old'], label: 'the oldest backlogs', to: ['queues'], query: {sort: '-Oldest receivable'}},
  {
    codes: ['message-group-stuck'],
    label: 'the longest blocked queues',
    to: ['queues'],
    query: {sort: '-Oldest blocked'},
  },
  {codes: ['message-group-dominant'], label: 'the longest backlogs', to: ['queues'], query: {sort: '-Ready'}},
  {codes: ['disk-low', 'disk-full'], label: 'the largest queues', to: ['queues'], query: {sort: '-Size'}},
  {codes: ['schedule-skipping'], label: 'the skipping schedules', to: ['schedules'], query: {search: 'last skipped'}},
  {codes: ['schedule-late'], label: 'the schedules', to: ['schedules']},
  {codes: ['write-back-stalled'], label: 'the caches', to: ['caches']},
  {codes: ['limit-near', 'limit-reached', 'memory-full', 'heap-low'], label: 'the capacity', to: ['capacity']},
  {codes: ['group-saturated', 'node-lagging'], label: 'the load', to: ['load']},
  {
    codes: ['lock-waiters', 'lock-held-long', 'deadlocks', 'deadlock-search-truncated'],
    label: 'the wait-for graph',
    to: ['waits'],
  },
  {codes: ['key-expiring'], label: 'the keys', to: ['keys']},
];

/** @param {string} code */
const listOf = code => LISTS.find(({codes}) => codes.includes(code));

/** The page on which the remedy is applied. @param {Finding} finding @returns {Destination | undefined} */
function destinationOf({code, subject: {kind, name, group, schedule}}) {
  if (kind === 'queue' && schedule) {
    return {label: 'the schedule', to: ['schedules', name, schedule]};
  }
  if (kind === 'queue' && group) {
    return {label: 'the group', to: ['queues', name], query: {group}};
  }
  if (kind === 'queue' && code === 'dead-letters') {
    return {label: 'the dead letters', to: ['queues', name], query: {state: 'dead'}};
  }
  return ['lock', 'queue', 'topic', 'cache'].includes(kind)
    ? {label: `the ${kind}`, to: [`${kind}s`, name]}
    : listOf(code);
}

/** A link, if the key may use its page. @param {Destination} [destination] */
const linkTo = destination =>
  destination &&
  NAVIGATION[destination.to[0]]() &&
  html`<${Link} to=${destination.to} query=${destination.query}>Show ${destination.label}<//>`;

/** Does what the command does: a group that is stuck may be waiting for its whole queue. @param {Finding} finding */
const resumeButton = ({command = [], subject: {name, group}}) =>
  command[0] === 'queue' &&
  command[1] === 'resume' &&
  hasRole('operator', 'queue', name) &&
  html`<${Action} action=${resume(name, command[2] === `--group=${group}` ? group : undefined)} />`;

/** @param {string[]} command */
const commandLine = command => ['holdfast', '--url', NODE_URL, ...command].map(shellWord).join(' ');

/** @param {Finding} finding */
function Item(finding) {
  const {code, severity, sinceMillis, summary, remedy, command, docs} = finding;
  return html`<li class=${markOf(severity)} data-code=${code}>
    <div><${Mark} kind=${markOf(severity)}>${severity}<//>
      ${
        sinceMillis >= 1000 &&
        html` <small title="It may have begun before it was observed">for ${duration(sinceMillis)}</small>`
      }</div>
    <div><p><strong>${summary}</strong></p><p>${remedy}</p>
      <div class="remedy">${resumeButton(finding)}${linkTo(destinationOf(finding))}
        ${command && html`<code class="command">${commandLine(command)}</code>`}
        <small title="The section of the manual">docs/${docs}</small></div></div>
  </li>`;
}

/** @param {string} code @param {number} count */
const Omitted = (code, count) =>
  html`<li class="omitted">
    <p>${muted(`${counted(count, 'more finding')}: ${words(code)}.`)} ${linkTo(listOf(code))}</p></li>`;

/** The findings in order. The number of omitted ones follows the last of their code. @param {Diagnosis} report */
function itemsOf({findings, omitted}) {
  const items = findings.map(finding => ({code: finding.code, content: Item(finding)}));
  for (const [code, count] of Object.entries(omitted)) {
    const after = items.findLastIndex(item => item.code === code);
    items.splice(after < 0 ? items.length : after + 1, 0, {code, content: Omitted(code, count)});
  }
  return items.map(item => item.content);
}

export function Findings() {
  const report = lastReport();
  const isCurrent = !diagnosisProblem() && !app.error;
  if (!report) {
    return isCurrent && html`<p class="none">Waiting for the diagnosis …</p>`;
  }
  const {status, missing} = report;
  const items = itemsOf(report);
  const isWell = isCurrent && status === 'ok' && html`<${Mark} kind="good">Nothing needs attention.<//>`;
  return items.length + missing.length === 0
    ? isWell && html`<p>${isWell}</p>`
    : html`<${Panel} title="Findings" get=${DIAGNOSIS} side=${isWell}>
    ${missing.length > 0 && html`<${Warning}>The findings of ${missing.join(', ')} are missing.<//>`}
    <ul class="findings">${items}</ul><//>`;
}
