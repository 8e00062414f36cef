// Sortable tables and the kinds of their columns.

import {Component} from '../vendor/preact.mjs';
import {bytes, decimal, number} from '../text.js';
import {Age, Countdown, html, isGiven, Link, muted, Panel, Session} from './basics.js';

/** @param {Shown} field @returns {(row: any) => any} */
const reader = field => (typeof field === 'string' ? row => row[field] : field);

/** The text of rendered content. A shortened id counts in full. @param {any} content @returns {string} */
function textOf(content) {
  if (Array.isArray(content)) {
    return content.map(textOf).join('');
  }
  if (!content?.type) {
    return isGiven(content) ? String(content) : '';
  }
  const {type, props} = content;
  return textOf(typeof type === 'function' ? type(props) : (type === 'code' && props.title) || props.children);
}

/** A kind of numeric column. @param {(value: any) => any} format @returns {(head: string, field: Shown) => Column} */
export const numeric = format => (head, field) => {
  const value = reader(field);
  return {
    head,
    figure: true,
    value,
    has: row => isGiven(value(row)),
    cell: row => (isGiven(value(row)) ? format(value(row)) : muted('–')),
  };
};

/**
 * @param {string} head
 * @param {Shown} field
 * @param {(row: any) => any} [value] what to sort and search by
 * @returns {Column}
 */
export const text = (head, field, value = row => textOf(reader(field)(row))) => ({
  head,
  value,
  has: row => isGiven(reader(field)(row)),
  cell: reader(field),
});

export const count = numeric(value => (value === 0 ? muted(0) : number(value)));
export const rate = numeric(value => (value === 0 ? muted(0) : decimal(value)));
export const size = numeric(bytes);
export const age = numeric(value => html`<${Age} of=${value} />`);
export const left = numeric(value => html`<${Countdown} of=${value} />`);
export const session = text('Session', row => html`<${Session} of=${row.session} />`);

/** A column of links. @param {string} head @param {string} page @param {string} field */
export const names = (head, page, field) => text(head, row => html`<${Link} to=${[page, row[field]]} />`);

const COLLATOR = new Intl.Collator('en', {numeric: true});

/**
 * Sorts rows; those without a value come last.
 * @param {any[]} rows
 * @param {Column[]} columns
 * @param {string} [order] the head of a column, after a minus sign for descending order
 */
export function sorted(rows, columns, order = '') {
  const column = columns.find(({head}) => head && head === order.replace(/^-/, ''));
  if (!column) {
    return rows;
  }
  const sign = order.startsWith('-') ? -1 : 1;
  return rows
    .map(row => [column.value(row), row])
    .sort(
      ([one], [other]) =>
        Number(isGiven(other)) - Number(isGiven(one)) ||
        sign * (typeof one === 'number' ? one - other : COLLATOR.compare(one, other)),
    )
    .map(([, row]) => row);
}

/**
 * Keeps the rows whose text columns contain every word, ignoring case.
 * @param {any[]} rows
 * @param {Column[]} columns
 * @param {string} [wanted]
 */
export function matching(rows, columns, wanted) {
  if (!wanted) {
    return rows;
  }
  const searched = columns.filter(({head, figure}) => head && !figure);
  const terms = wanted.toLowerCase().split(/\s+/);
  return rows.filter(row => {
    const content = searched
      .map(({value}) => value(row))
      .join(' ')
      .toLowerCase();
    return terms.every(term => content.includes(term));
  });
}

/**
 * Clicks cycle through both directions and no order; numbers start with the largest.
 * @param {{column: Column, order: string, onSort?: (order: string) => void}} props
 */
function Head({column: {head, figure, fixed}, order, onSort}) {
  const cycle = figure ? [`-${head}`, head, ''] : [head, `-${head}`, ''];
  const direction = head && !fixed ? {[head]: 'ascending', [`-${head}`]: 'descending'}[order] : undefined;
  return html`<th role="columnheader" class=${figure ? 'right' : ''} aria-sort=${direction}>${
    head && onSort && !fixed
      ? html`<button onClick=${() => onSort(cycle[(cycle.indexOf(order) + 1) % cycle.length])}>${head}</button>`
      : head || html`<span class="hidden">Actions</span>`
  }</th>`;
}

/** Sorts its rows itself, unless `onSort` is given or they are `fixed`. A column without any value is left out. */
export class Table extends Component {
  state = {order: ''};

  render({columns, rows, id = row => row.id, none, fixed, onSort, order = this.state.order}) {
    const shown = columns.filter(column => column && rows.some(column.has));
    if (rows.length === 0) {
      return none && html`<p class="none">${none}</p>`;
    }
    const sort = onSort ?? (rows.length > 1 && !fixed && (next => this.setState({order: next})));
    const heading = column => html`<${Head} key=${column.head} column=${column} order=${order} onSort=${sort} />`;
    const line = row =>
      html`<tr role="row" key=${id(row)}>${shown.map(
        ({head, cell, figure}) =>
          html`<td role="cell" data-head=${head} class=${figure || !head ? 'right' : ''}>${cell(row)}</td>`,
      )}</tr>`;
    return html`<table role="table" class=${onSort ? 'paged' : ''}>
      <thead><tr role="row">${shown.map(heading)}</tr></thead>
      <tbody>${(onSort ? rows : sorted(rows, shown, order)).map(line)}</tbody>
    </table>`;
  }
}

/** A panel that has one table. If it has fewer rows than `total`, its title says so, and `rest` leads to the others. */
export function List({title, get: read, query, side, total, rest, children, ...table}) {
  const isPartial = total > table.rows.length;
  const heading = isPartial ? `${title}: the first ${number(table.rows.length)} of ${number(total)}` : title;
  return html`<${Panel} title=${heading} get=${read} query=${query} side=${[isPartial && rest, side]}>
    <${Table} ...${table} />${children}<//>`;
}
