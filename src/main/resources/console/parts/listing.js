// Paginated lists. A list that the API can only order by name and filter by prefix is sorted and searched here, on a bounded scan.

import {path} from '../api.js';
import {app} from '../state.js';
import {number} from '../text.js';
import {html, Panel, Warning} from './basics.js';
import {allowedPrefix, filter, Filters, needsPrefix, Pages} from './filters.js';
import {matching, sorted, Table} from './table.js';

const SCANNED_PAGES_MAX = 10;
const PAGE_ROWS = 100;

/**
 * Reads one page of a list, sorted and searched as the address specifies.
 * @param {RowSource} source
 * @param {Place} place
 * @param {Read} read
 * @returns {Promise<RowPage>}
 */
export async function readRows(
  {of, field, query, columns, sortKeys, limitMax = 500, complete = async rows => rows},
  place,
  read,
) {
  const {search: wanted, sort, cursor} = place.query;
  if (sortKeys || (!wanted && !sort)) {
    const page = await read(of, {...query, cursor});
    return {rows: await complete(page[field], read), cursor: page.cursor, missing: page.unavailableGroups};
  }
  const all = [];
  let next;
  let pages = 0;
  do {
    const page = await read(of, {...query, limit: limitMax, cursor: next});
    all.push(...page[field]);
    next = page.cursor;
  } while (next && ++pages < SCANNED_PAGES_MAX);
  const rows = sorted(matching(await complete(all, read), columns, wanted), columns, sort);
  const end = (Number(cursor) || 0) + PAGE_ROWS;
  return {
    rows: rows.slice(end - PAGE_ROWS, end),
    cursor: end < rows.length ? String(end) : '',
    truncatedAt: next ? all.length : undefined,
  };
}

/** Shows the result of readRows. @param {{page: RowPage, columns: Column[], id: (row: any) => string, none: string}} props */
export function Rows({page: {rows, cursor, truncatedAt, missing = []}, columns, id, none}) {
  const {sort = '', ...filters} = app.place.query;
  return html`
    ${truncatedAt !== undefined && html`<${Warning}>Only the first ${number(truncatedAt)} rows were searched and sorted. Enter a prefix to reach the others.<//>`}
    ${missing.length > 0 && html`<${Warning}>The order excludes unavailable data groups: ${missing.join(', ')}.<//>`}
    <${Table} rows=${rows} columns=${columns} id=${id} order=${sort} onSort=${order => filter({sort: order})} none=${Object.values(filters).some(Boolean) ? 'Nothing matches.' : none} />
    <${Pages} cursor=${cursor} />`;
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

/** The address's search and order, as parameters of the API. @param {Record<string, string>} query @param {Record<string, string>} sortKeys */
function serverOrder({search = '', sort = ''}, sortKeys) {
  const head = sort.replace(/^-/, '');
  return {search: search.trim(), sort: Object.hasOwn(sortKeys, head) && sort.replace(head, sortKeys[head])};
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
    prefix: allowedPrefix(kind, place.query.prefix),
    ...(sortKeys && serverOrder(place.query, sortKeys)),
  });
  return {
    title: () => all[0].toUpperCase() + all.slice(1),
    toolbar,
    diagnosed,
    load: (place, read) => readRows({...source, of: `/${all}`, field: all, query: query(place), columns}, place, read),
    view: (page, place) => html`${above?.()}
      <${Panel} title=${`All ${all}`} get=${`/${all}`} query=${query(place)}>
        <${Filters} kind=${kind} hasPrefix=${needsPrefix(page)}>${filters?.()}<//>
        <${Rows} page=${page} columns=${shown} id=${row => row[kind] ?? row.session} none=${typeof none === 'string' ? none : none()} /><//>`,
  };
}
