// The load report: the work of each Raft group, and the busiest keys, queues and locks.

import {decimal, duration, latency, words} from '../text.js';
import {Bar, html, Link, Mark, muted} from '../parts/basics.js';
import {List, names, numeric, rate, size, text} from '../parts/table.js';

const REPORT = '/cluster/load';

/** Requests per second, with a bar relative to the busiest row. @param {any[]} rows */
const requests = rows =>
  numeric(
    value => html`<${Bar} value=${value} max=${Math.max(...rows.map(row => row.requestsPerSecond))}>
  ${value > 0 && value < 0.1 ? value : decimal(value)}<//>`,
  )('Requests/s', 'requestsPerSecond');

const KEY_COLUMNS = [
  text('Key', row => html`<${Link} to=${['caches', row.cache, row.key]} />`),
  names('Cache', 'caches', 'cache'),
];

/** @param {{title: string, rows: any[], columns: Column[]}} props */
const Busiest = ({title, rows, columns}) => html`<${List} title=${title} get=${REPORT} rows=${rows} none="No requests."
  id=${row => JSON.stringify(columns.map(({value}) => value(row)))} columns=${[...columns, requests(rows)]} />`;

/** @param {{node: string, reason: string}[]} missing */
const exclusion = missing =>
  `They are too low, because they exclude ${missing.map(one => `${one.node} (${words(one.reason)})`).join(', ')}.`;

/** @type {Page} */
const page = {
  title: () => 'Load',
  pause: 5000,
  load: (_, read) => read(REPORT),
  view: report => html`
    <p class="lead">Averages of the last ${duration(report.windowMillis)}.
      ${report.missing.length > 0 && html` <${Mark} kind="warn">${exclusion(report.missing)}<//>`}</p>
    <${List} title="Raft groups" get=${REPORT} rows=${report.groups} id=${row => row.group} none="None." columns=${[
      text('Group', 'group'),
      text('Leader', row => row.leader ?? muted('unknown')),
      requests(report.groups),
      rate('Writes/s', 'writesPerSecond'),
      rate('Reads/s', 'readsPerSecond'),
      size('Bytes/s', 'bytesPerSecond'),
      numeric(latency)('Wait for the log', 'waitMillis'),
      text(
        'State',
        row => row.saturatedMillis > 0 && html`<${Mark} kind="warn">saturated for ${duration(row.saturatedMillis)}<//>`,
      ),
    ]} />
    <div class="columns">
      <${Busiest} title="Busiest queues" rows=${report.queues} columns=${[names('Queue', 'queues', 'queue')]} />
      <${Busiest} title="Busiest locks" rows=${report.locks} columns=${[names('Lock', 'locks', 'lock')]} />
      <${Busiest} title="Most read keys" rows=${report.readKeys} columns=${KEY_COLUMNS} />
      <${Busiest} title="Most written keys" rows=${report.writtenKeys} columns=${KEY_COLUMNS} />
    </div>`,
};

export const load = [page];
