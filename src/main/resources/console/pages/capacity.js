// The usage of each limit, with its largest consumer.

import {usage} from '../text.js';
import {Bar, html, Mark} from '../parts/basics.js';
import {List, numeric, text} from '../parts/table.js';

const REPORT = '/cluster/capacity';

const COLUMNS = [
  text('Limit', row => (row.warning ? html`<${Mark} kind="warn">${row.limit}<//>` : row.limit)),
  numeric(value => html`<${Bar} value=${value} max=${100}>${value} %<//>`)('Full', 'percent'),
  text('Used', usage),
  text('Largest consumer', 'consumer'),
  text('Node', 'node'),
  text('Reclaimed by', 'reclaimedBy'),
];

/** @param {{title: string, rows: any[]}} props */
const Limits = ({title, rows}) =>
  html`<${List} title=${title} get=${REPORT} rows=${rows} id=${row => row.limit} none="None." columns=${COLUMNS} />`;

/** @type {Page} */
const page = {
  title: () => 'Capacity',
  pause: 5000,
  load: (_, read) => read(REPORT),
  view: ({limits, missing}) => html`
    <p class="lead">The fullest instance of each limit.
      ${missing.length > 0 && html` <${Mark} kind="warn">Not included: ${missing.join(', ')}.<//>`}</p>
    <${Limits} title="Limits that reject requests" rows=${limits.filter(row => row.whenFull === 'rejects')} />
    <${Limits} title="Limits that may stay full" rows=${limits.filter(row => row.whenFull !== 'rejects')} />`,
};

export const capacity = [page];
