// Paginated lists. A list that the API can only order by name and filter by one prefix is merged, sorted and searched
// here, on a bounded scan.

import {path, search} from '../api.js';
import {app, prefixes} from '../state.js';
import {number} from '../text.js';
import {html, Link, Panel, Warning} from './basics.js';
import {filter, Filters, needsPrefix, Pages} from './filters.js';
import {matching, sorted, Table} from './table.js';

const SCANNED_PAGES_MAX = 10;
const PAGE_ROWS = 100;
const LIMIT_MAX = 500;
const WITH_STATS_MAX = 50;
const MORE_ROWS = 500;
const LISTED_MAX = 10000;

/**
 * The prefixes to request for all names that begin with the given one, and that the key may read. If there are no
 * such names, it is the given one, so that the server refuses it.
 * @param {string} kind
 * @param {string} [given]
 */
export function readablePrefixes(kind, given = '') {
  const allowed = [...new Set(prefixes('reader', kind))].sort();
  const outermost = allowed.filter(one => !allowed.some(other => other !== one && one.startsWith(other)));
  const within = outermost.filter(one => one.startsWith(given));
  return within.length > 0 ? within : [given];
}

/** Reads the first pages of one prefix. @param {RowSource} source @param {Read} read */
async function scan({of, field, query, limitMax = query.stats ? WITH_STATS_MAX : LIMIT_MAX}, read) {
  const pages = [];
  let cursor;
  do {
    const page = await read(of, {...query, limit: limitMax, cursor});
    pages.push(page);
    cursor = page.cursor;
  } while (cursor && pages.length < SCANNED_PAGES_MAX);
  return {
    rows: pages.flatMap(page => page[field]),
    missing: pages.flatMap(page => page.unavailableGroups ?? []),
    isTruncated: Boolean(cursor),
  };
}

/**
 * Reads one page of a list, sorted and searched as the address specifies.
 * @param {RowSource & {kind?: string}} source with a `kind`, it has the rows of all prefixes that the key may read
 * @param {Place} place
 * @param {Read} read
 * @returns {Promise<RowPage & {query: Query}>}
 */
export async function readRows(source, place, read) {
  const {kind, of, field, query, columns, sortKeys, complete = async rows => rows} = source;
  const {search: wanted, sort, cursor, prefix: given} = place.query;
  const queries = kind ? readablePrefixes(kind, given).map(prefix => ({...query, prefix})) : [query];
  if (queries.length === 1 && (sortKeys || (!wanted && !sort))) {
    const page = await read(of, {...queries[0], cursor});
    const rows = await complete(page[field], read);
    return {rows, cursor: page.cursor, missing: page.unavailableGroups, query: place.query};
  }
  const parts = await Promise.all(queries.map(one => scan({...source, query: one}, read)));
  const all = await complete(
    parts.flatMap(part => part.rows),
    read,
  );
  const rows = sorted(sortKeys ? all : matching(all, columns, wanted), columns, sort);
  const end = (Number(cursor) || 0) + PAGE_ROWS;
  return {
    rows: rows.slice(end - PAGE_ROWS, end),
    cursor: end < rows.length ? String(end) : '',
    truncatedAt: parts.some(part => part.isTruncated) ? all.length : undefined,
    missing: [...new Set(parts.flatMap(part => part.missing))],
    query: place.query,
  };
}

/** Whether the address's filters have changed since a page was read. @param {{query?: Query}} page */
export const isPending = ({query}) => query !== undefined && search(query) !== search(app.place.query);

/** @param {{page: {query?: Query}}} props */
export const Pending = ({page}) =>
  isPending(page) && html`<p class="none">${app.error ? 'The filters were not applied.' : 'Loading …'}</p>`;

/** Why a page has no rows. @param {RowPage} page @param {string} none what to say if the whole list is empty */
function emptyText({cursor}, none) {
  if (cursor) {
    return 'No match so far. The next page continues the search.';
  }
  return Object.entries(app.place.query).some(([name, value]) => value && name !== 'sort') ? 'Nothing matches.' : none;
}

/**
 * Shows the result of readRows.
 * @param {{page: RowPage & {query?: Query}, columns: Column[], id: (row: any) => string, none: string}} props
 */
export function Rows({page, columns, id, none}) {
  const {rows, cursor, truncatedAt, missing = []} = page;
  return html`
    <${Pending} page=${page} />
    ${
      truncatedAt !== undefined &&
      html`<${Warning}>Only the first ${number(truncatedAt)} rows were searched and sorted.${' '}
        Enter a prefix to reach the others.<//>`
    }
    ${missing.length > 0 && html`<${Warning}>The order excludes unavailable data groups: ${missing.join(', ')}.<//>`}
    <${Table} rows=${rows} columns=${columns} id=${id} none=${!isPending(page) && emptyText(page, none)}
      order=${app.place.query.sort ?? ''} onSort=${order => filter({sort: order})} />
    <${Pages} cursor=${cursor} />`;
}

/** How many rows the address requests of a list that has no pages. */
export const listedRows = () => Number(app.place.query.limit) || PAGE_ROWS;

/** A link that lengthens a list that has no pages. @param {any[]} rows @param {number} total */
export function showMore(rows, total) {
  const {page, names, query} = app.place;
  const limit = Math.min(LISTED_MAX, rows.length + MORE_ROWS);
  return (
    limit > rows.length &&
    html`<${Link} to=${[page, ...names]} query=${{...query, limit}}>Show ${limit < total ? 'more' : 'all'}<//>`
  );
}

/**
 * Replaces statistics that omit data groups, of which the serving node has no replica, with those of the whole cluster.
 * @param {string} kind
 * @param {any[]} rows
 * @param {Read} read
 */
export const withFullStats = (kind, rows, read) =>
  Promise.all(
    rows.map(async row =>
      row.stats.unavailableGroups.length === 0
        ? row
        : {...row, stats: await read(path`/${kind}s/${row[kind]}/stats`).catch(() => row.stats)},
    ),
  );

/**
 * The address's search and order, as parameters of the API.
 * @param {Record<string, string>} query
 * @param {Record<string, string>} sortKeys
 */
function serverOrder({search: wanted = '', sort = ''}, sortKeys) {
  const head = sort.replace(/^-/, '');
  return {search: wanted.trim(), sort: Object.hasOwn(sortKeys, head) && sort.replace(head, sortKeys[head])};
}

/**
 * A list page: filters, a table, and pagination.
 * @param {Listing} list
 * @returns {Page}
 */
export function listing({
  kind,
  query: always,
  none = `No ${kind}s.`,
  columns,
  filters,
  above,
  toolbar,
  diagnosed,
  ...source
}) {
  const all = `${kind}s`;
  const {sortKeys} = source;
  const shown = columns.map(column => ({...column, fixed: sortKeys && !sortKeys[column.head]}));
  /** @param {Place} place */
  const query = place => ({
    ...place.query,
    ...always,
    search: '',
    sort: '',
    cursor: '',
    prefix: readablePrefixes(kind, place.query.prefix)[0],
    ...(sortKeys && serverOrder(place.query, sortKeys)),
  });
  return {
    title: () => all[0].toUpperCase() + all.slice(1),
    toolbar,
    diagnosed,
    load: (place, read) =>
      readRows({...source, kind, of: `/${all}`, field: all, query: query(place), columns}, place, read),
    view: (page, place) => html`${above?.()}
      <${Panel} title=${`All ${all}`} get=${`/${all}`} query=${query(place)}>
        <${Filters} kind=${kind} hasPrefix=${needsPrefix(page)}>${filters?.()}<//>
        <${Rows} page=${page} columns=${shown} id=${row => row[kind] ?? row.session}
          none=${typeof none === 'string' ? none : none()} /><//>`,
  };
}
