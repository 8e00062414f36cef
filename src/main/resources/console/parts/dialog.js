// Actions, and the dialog that collects their input or confirms them.

import {Component} from '../vendor/preact.mjs';
import {ApiError, call} from '../api.js';
import {ActionKeys} from '../idempotency.js';
import {actions, app, isCurrent, notify, openDialog, redraw, refresh} from '../state.js';
import {number} from '../text.js';
import {html, to} from './basics.js';
import {Input, readFields} from './fields.js';

const LISTED_MAX = 200;
const UNKNOWN_OUTCOME =
  'The change may have been made. Repeating it unchanged within 30 seconds does not make it twice; later, check first.';

/**
 * A button that opens a dialog, unless the page is outdated.
 * @param {{action: Question, primary?: boolean, children?: any}} props
 */
export const Action = ({action, primary, children}) =>
  html`<button class=${action.danger ? 'danger' : primary ? 'main' : ''} disabled=${!isCurrent()}
    onClick=${() => openDialog(action)}>${children ?? action.verb}</button>`;

/** Drops the fields that were left empty. @param {Record<string, string>} values */
export const filled = values => Object.fromEntries(Object.entries(values).filter(([, value]) => value));

/** @param {any} error */
const describe = error =>
  error instanceof ApiError && error.isOutcomeUnknown
    ? `${error.message.replace(/\.?$/, '.')} ${UNKNOWN_OUTCOME}`
    : error.message;

/** @param {{all: any[]}} props */
const Affected = ({all}) =>
  all.length > 0 &&
  html`<ul class="affected" aria-label="Affected" tabindex="0">
    ${all.slice(0, LISTED_MAX).map(one => html`<li>${one}</li>`)}
    ${all.length > LISTED_MAX && html`<li>and ${number(all.length - LISTED_MAX)} more</li>`}</ul>`;

/** @param {{name: string}} props */
const Confirmation = ({name}) => html`<label><span>Type <code>${name}</code> to confirm</span>
  <input name="confirmed" required spellcheck=${false} /></label>`;

/** Shows one question. It cannot be closed while its action runs, because a request cannot be taken back. */
export class Dialog extends Component {
  /** @type {{question: Question, ready: boolean, problem: string, progress: string}} */
  state = {question: this.props.question, ready: !this.props.question.prepare, problem: '', progress: ''};
  /** @type {{current: HTMLDialogElement | null}} */
  dialog = {current: null};
  /** @type {{current: HTMLFormElement | null}} */
  form = {current: null};
  keys = new ActionKeys();
  reading = new AbortController();

  componentDidMount() {
    this.dialog.current?.showModal();
    this.prepare();
  }

  componentWillUnmount() {
    this.reading.abort();
  }

  /** @param {string} progress */
  report = progress => this.setState({progress});

  async prepare() {
    const {question} = this.state;
    /** @type {Read} */
    const read = (of, query, limit) => call('GET', of, {query, limit, signal: this.reading.signal});
    try {
      const found = await question.prepare?.(read, this.report);
      this.setState({question: {...question, ...found}, ready: true, progress: ''});
    } catch (error) {
      this.setState({problem: /** @type {Error} */ (error).message, progress: ''});
    }
  }

  input() {
    return readFields(
      this.state.question.fields ?? [],
      this.form.current ? new FormData(this.form.current) : undefined,
    );
  }

  /** @param {SubmitEvent} event */
  submit = async event => {
    event.preventDefault();
    const {question} = this.state;
    const {values, edited, blank} = this.input();
    const confirmed = new FormData(/** @type {HTMLFormElement} */ (event.target)).get('confirmed');
    if (blank || (question.name && confirmed !== question.name)) {
      this.setState({problem: blank ? `${blank.label} contains only spaces.` : 'The name does not match.'});
      return;
    }
    app.acting = true;
    this.setState({problem: '', progress: 'Waiting for the response …'});
    let done;
    try {
      done = await this.keys.attempt(() => question.run(values, edited, this.report));
    } catch (error) {
      this.setState({problem: describe(error), progress: ''});
      return;
    } finally {
      app.acting = false;
    }
    this.close();
    if (question.next) {
      await actions.navigate(to(question.next(values)));
    } else {
      refresh();
    }
    notify(done || '');
  };

  /** @param {Event} [event] */
  close = event => {
    event?.preventDefault();
    if (!app.acting) {
      this.dialog.current?.close();
      app.question = null;
      redraw();
    }
  };

  /** Browsers close a dialog at the second Escape, even if the event is cancelled. */
  closed = () => {
    if (app.question === this.props.question) {
      app.acting ? this.dialog.current?.showModal() : this.close();
    }
  };

  render() {
    const {question, ready, problem, progress} = this.state;
    const {title, text, name, fields = [], affects = [], verb, danger} = question;
    return html`<dialog ref=${this.dialog} aria-labelledby="question" onCancel=${this.close} onClose=${this.closed}
      class=${fields.some(({narrow}) => narrow) ? 'wide' : ''}>
      <form ref=${this.form} onSubmit=${this.submit} onInput=${() => this.setState({})} autocomplete="off">
        <h2 id="question">${title}</h2>
        <div class="fields">
          ${text && html`<p>${text}</p>`}
          ${fields.map(field => html`<${Input} key=${field.id} ...${field} />`)}
          <${Affected} all=${typeof affects === 'function' ? affects(this.input().values) : affects} />
          ${name && html`<${Confirmation} name=${name} />`}
        </div>
        ${problem && html`<p class="problem" role="alert">${problem}</p>`}
        <footer><span class="muted" aria-live="polite">${progress}</span>
          <button type="button" disabled=${app.acting} onClick=${this.close}>Cancel</button>
          <button class=${danger ? 'danger main' : 'main'} disabled=${app.acting || !ready}>${verb}</button></footer>
      </form>
    </dialog>`;
  }
}
