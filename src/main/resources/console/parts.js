// Shared components. User-supplied text goes only in text nodes or attributes, never in markup.

import {Component, h} from './vendor/preact.mjs';
import htm from './vendor/htm.mjs';
import {address, key, node, search} from './api.js';
import {app, openDialog, elapsed, redraw, refresh, prefixes, notify} from './state.js';
import {bytes, duration, number, quoted} from './text.js';

export const html = htm.bind(h);

/** The address of a page. @param {string[]} names @param {Query} [query] */
export const to = (names, query) => `#/${names.map(encodeURIComponent).join('/')}${search(query)}`;

export const Link = ({to: names, query, children}) => html`<a href=${to(names, query)}>${children ?? names.at(-1)}</a>`;

/** An elapsed time that keeps counting. */
export const Age = ({of}) => html`<span class="figure">${duration(of + elapsed())}</span>`;

/** Secondary text. */
export const muted = text => html`<span class="muted">${text}</span>`;

export const Countdown = ({of}) => isGiven(of) ? html`<span class="figure">${duration(of - elapsed())}</span>` : muted('–');

/** A shortened id, with the full id as a tooltip. */
export const Session = ({of}) => html`<${Link} to=${['sessions', of]}><code title=${of}>${of.slice(0, 8)}</code><//>`;

/** A state by shape, word and colour. `kind` is good, warn, bad or off. */
export const Mark = ({kind, children}) =>
  html`<span class="mark ${kind}"><span aria-hidden="true">${{good: '●', warn: '▲', bad: '✕', off: '○'}[kind]}</span>\u00a0${children}</span>`;

/** @param {Shown} field @returns {(row: any) => any} */
const reader = field => typeof field === 'string' ? row => row[field] : field;

/** @param {any} value */
const isGiven = value => Boolean(value) || value === 0;

/** @param {(value: any) => any} shown @returns {(head: string, field: Shown) => Column} */
const figures = shown => (head, field) => ({head, figure: true, has: row => isGiven(reader(field)(row)), cell: row => {
  const value = reader(field)(row);
  return isGiven(value) ? shown(value) : muted('–');
}});

/** The kinds of columns. @type {(head: string, field: Shown) => Column} */
export const text = (head, field) => ({head, has: row => isGiven(reader(field)(row)), cell: reader(field)});
export const count = figures(value => value === 0 ? muted(0) : number(value));
export const size = figures(bytes);
export const age = figures(value => html`<${Age} of=${value} />`);
export const left = figures(value => html`<${Countdown} of=${value} />`);
export const session = text('Session', row => html`<${Session} of=${row.session} />`);

/** A column of links. @param {string} head @param {string} page @param {string} field */
export const names = (head, page, field) => text(head, row => html`<${Link} to=${[page, row[field]]} />`);

/** A column without any value is left out. */
export function Table({columns, rows, id = row => row.id, none, current}) {
  const shown = columns.filter(column => column && rows.some(column.has));
  if (rows.length === 0) {
    return html`<p class="none">${none}</p>`;
  }
  return html`<table role="table">
    <thead><tr role="row">
      ${shown.map(({head, figure}) => html`<th role="columnheader" class=${figure ? 'right' : ''}>${head || html`<span class="hidden">Actions</span>`}</th>`)}
    </tr></thead>
    <tbody>${rows.map(row => html`<tr role="row" key=${id(row)} class=${current === id(row) ? 'current' : ''}>
      ${shown.map(({head, cell, figure}) => html`<td role="cell" data-head=${head} class=${figure ? 'right' : ''}>${cell(row)}</td>`)}
    </tr>`)}</tbody>
  </table>`;
}

/** The equivalent curl command. @param {string} path @param {Query} [query] */
const command = (path, query) => `curl -sL ${key.get() && '-H "Authorization: Bearer $HOLDFAST_KEY" '}${quoted(address(path, query))}`;

/** A page section with its equivalent curl command. */
export class Panel extends Component {
  state = {open: false};

  render({title, get: read, query, children, side}, {open}) {
    return html`<section aria-label=${title}>
      <header><h2>${title}</h2>${side}
        <button class="quiet" aria-expanded=${open} onClick=${() => this.setState({open: !open})}>curl</button>
      </header>
      ${open && html`<pre class="command" tabindex="0">${command(read, query)}</pre>`}
      ${children}
    </section>`;
  }
}

/** A panel that has one table. */
export const List = ({title, get: read, query, side, ...table}) =>
  html`<${Panel} title=${title} get=${read} query=${query} side=${side}><${Table} ...${table} /><//>`;

export const Action = ({action, children}) =>
  html`<button class=${action.danger ? 'danger' : ''} onClick=${() => openDialog(action)}>${children ?? action.verb}</button>`;

/** Changes filters in the address, without a new step in the browser's history. @param {Record<string, string>} changes */
export function filter(changes) {
  const {page, names, query} = app.place;
  const next = {...query, cursor: '', ...changes};
  history.replaceState(null, '', to([page, ...names], next));
  app.place = {page, names, query: next};
  redraw();
  refresh();
}

let typing = 0;

export const FilterField = ({id, label, size = 18, example}) => html`<label>${label}
  <input type="search" id=${id} size=${size} placeholder=${example} value=${app.place.query[id] || ''} spellcheck=${false}
    onInput=${event => {
      clearTimeout(typing);
      const {value} = event.target;
      const {page} = app.place;
      typing = setTimeout(() => page === app.place.page && filter({[id]: value}), 250);
    }} /></label>`;

export const FilterBox = ({id, label}) => html`<label><input type="checkbox" checked=${app.place.query[id] === 'true'}
  onChange=${event => filter({[id]: event.target.checked ? 'true' : ''})} /> ${label}</label>`;

/** The prefix to request; a restricted key must use an allowed one. @param {string} kind @param {string} [given] */
export const allowedPrefix = (kind, given = '') => {
  const allowed = prefixes('reader', kind);
  return allowed.some(prefix => given.startsWith(prefix)) ? given : allowed[0] || given;
};

/** A row of filters, and what a limited key can see. */
export function Filters({kind, children}) {
  const allowed = prefixes('reader', kind);
  return html`<form class="filters" role="search" onSubmit=${event => event.preventDefault()}>
    <${FilterField} id="prefix" label="Name prefix" />${children}
    ${!allowed.includes('') && allowed.length > 0 && html`<span class="muted">Your key is limited to the prefixes
      ${allowed.map(prefix => html` <button type="button" class="quiet" onClick=${() => filter({prefix})}>${prefix}</button>`)}</span>`}
  </form>`;
}

export function Pages({cursor}) {
  const {page, names, query} = app.place;
  return (cursor || query.cursor) && html`<nav class="pages" aria-label="Pagination">
    ${query.cursor && html`<a href=${to([page, ...names], {...query, cursor: ''})}>First page</a>`}
    ${cursor && html`<a href=${to([page, ...names], {...query, cursor})}>Next page</a>`}
  </nav>`;
}

/**
 * A list page: filters, a table, and pagination.
 * @param {Listing} list
 * @returns {Page}
 */
export function listing({kind, query: always, none = `No ${kind}s.`, columns, filters, more}) {
  const all = `${kind}s`;
  /** @param {Place} place */
  const query = place => ({...place.query, ...always, prefix: allowedPrefix(kind, place.query.prefix)});
  return {
    title: () => all[0].toUpperCase() + all.slice(1),
    load: (place, read) => read(`/${all}`, query(place)),
    view: (data, place) => html`
      <${Filters} kind=${kind}>${filters?.()}<//>
      <${List} title=${`All ${all}`} get=${`/${all}`} query=${query(place)} side=${more?.(data)} rows=${data[all]} id=${row => row.session ?? row[kind]} columns=${columns}
          none=${Object.values(place.query).some(value => value) ? 'Nothing matches.' : typeof none === 'string' ? none : none()} />
        <${Pages} cursor=${data.cursor} />`,
  };
}

/** Names and values. */
export const Facts = ({of}) => html`<dl>${of.filter(([, value]) => isGiven(value))
  .map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;

export class Dialog extends Component {
  state = {problem: '', busy: false};
  /** @type {HTMLDialogElement | null} */
  dialog = null;

  /** @param {SubmitEvent} event */
  submit = async event => {
    event.preventDefault();
    const {question} = this.props;
    const values = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target))));
    if (question.name && values.confirmed !== question.name) {
      this.setState({problem: 'The name does not match.'});
      return;
    }
    this.setState({problem: '', busy: true});
    try {
      const done = await question.run(values);
      this.close();
      notify(done || '');
      refresh();
    } catch (error) {
      this.setState({problem: /** @type {Error} */ (error).message, busy: false});
    }
  };

  close = () => {
    this.dialog?.close();
    app.question = null;
    redraw();
  };

  componentDidMount() {
    this.dialog?.showModal();
  }

  render({question}, {problem, busy}) {
    const {title, text, name, fields = [], verb, danger} = question;
    return html`<dialog ref=${element => { this.dialog = element; }} aria-labelledby="question" onCancel=${event => { event.preventDefault(); this.close(); }}>
      <form onSubmit=${this.submit} autocomplete="off">
        <h2 id="question">${title}</h2>
        ${text && html`<p>${text}</p>`}
        ${fields.map(({id, label, hint, value = '', required, options}) => html`<label>${label}
          ${options ? html`<select name=${id}>${options.map(option => html`<option>${option}</option>`)}</select>`
    : html`<input name=${id} defaultValue=${value} required=${required} />`}
          ${hint && html`<small>${hint}</small>`}</label>`)}
        ${name && html`<label><span>Type <code>${name}</code> to confirm</span>
          <input name="confirmed" required spellcheck=${false} /></label>`}
        ${problem && html`<p class="problem" role="alert">${problem}</p>`}
        <footer><button type="button" onClick=${this.close}>Cancel</button>
          <button class=${danger ? 'danger main' : 'main'} disabled=${busy}>${verb}</button></footer>
      </form>
    </dialog>`;
  }
}

export const here = () => node.name || 'This node';
