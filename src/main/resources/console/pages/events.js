// The event feed of one Raft group.

import {hasRole} from '../state.js';
import {here, html, Panel} from '../parts/basics.js';
import {EventList, readEvents, SEARCHED_COLUMNS} from '../parts/event-list.js';
import {filter, FilterField, Filters} from '../parts/filters.js';
import {readablePrefixes} from '../parts/listing.js';
import {matching} from '../parts/table.js';

const PAGE_ROWS = 100;
const LIMIT_MAX = 500;
const CLUSTER_CHANGES = {types: 'leader.changed,node.failed,node.recovered', search: '', prefix: '', group: ''};

/** A node serves its own feed even if it is cut off. */
const NoLeader = ({group}) => html`<div class="trouble" role="alert">
  <strong>${here()} knows no leader of ${group}.</strong>
  Newer events may be missing. <a href="#/cluster">Cluster status</a></div>`;

/** @type {Page} */
const page = {
  title: () => 'Events',

  toolbar: () =>
    hasRole('reader', 'event') &&
    html`<button onClick=${() => filter(CLUSTER_CHANGES)}>Leader and node changes</button>`,

  load: async (place, read) => {
    const {types, group, prefix, search} = place.query;
    const feed = {
      of: '/events',
      query: {types, group, limit: search ? LIMIT_MAX : PAGE_ROWS + 1},
      prefixes: readablePrefixes('event', prefix),
      keeps: event => matching([event], SEARCHED_COLUMNS, search).length > 0,
    };
    const [past, {groups}] = await Promise.all([readEvents(feed, PAGE_ROWS, place, read), read('/cluster')]);
    return {past, source: groups.find(one => one.group === (group || 'coordination'))};
  },

  view: ({past, source}, {query: {types, group, prefix, search, cursor}}) => html`
    ${source && !source.leader && html`<${NoLeader} group=${source.group} />`}
    <${Panel} title="Recent events" get="/events"
      query=${{types, group, prefix: readablePrefixes('event', prefix)[0], until: cursor || 'newest'}}>
      <${Filters} kind="event">
        <${FilterField} id="types" label="Types" />
        <${FilterField} id="group" label="Raft group" size=${12} />
      <//>
      <${EventList} page=${past} named none=${types || prefix || search ? 'Nothing matches.' : 'No events.'} />
    <//>`,
};

export const events = [page];
