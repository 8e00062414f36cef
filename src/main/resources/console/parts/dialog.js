// Actions, and the dialog that collects their input or confirms them.

import {Component} from '../vendor/preact.mjs';
import {actions, app, notify, openDialog, redraw, refresh} from '../state.js';
import {html, to} from './basics.js';

/** @param {{action: Question, primary?: boolean, children?: any}} props */
export const Action = ({action, primary, children}) =>
  html`<button class=${action.danger ? 'danger' : primary ? 'main' : ''} onClick=${() => openDialog(action)}>${children ?? action.verb}</button>`;

/** Drops the fields that were left empty. @param {Record<string, string>} values */
export const filled = values => Object.fromEntries(Object.entries(values).filter(([, value]) => value));

/** @param {Field} field */
function Input({id, label, hint, value = '', example, required, fixed, options, lines, narrow}) {
  const common = {name: id, defaultValue: value, placeholder: example, required, readOnly: fixed, spellcheck: false};
  return html`<label class=${narrow ? 'narrow' : ''}>${label}
    ${
      options && !fixed
        ? html`<select name=${id}>${options.map(option => html`<option selected=${option === value}>${option}</option>`)}</select>`
        : lines
          ? html`<textarea rows=${lines} ...${common} />`
          : html`<input ...${common} />`
    }
    ${hint && html`<small>${hint}</small>`}</label>`;
}

export class Dialog extends Component {
  state = {problem: '', busy: false};
  /** @type {HTMLDialogElement | null} */
  dialog = null;

  /** @param {SubmitEvent} event */
  submit = async event => {
    event.preventDefault();
    const {question} = this.props;
    const values = /** @type {Record<string, string>} */ (
      Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target)))
    );
    if (question.name && values.confirmed !== question.name) {
      this.setState({problem: 'The name does not match.'});
      return;
    }
    this.setState({problem: '', busy: true});
    try {
      const done = await question.run(values);
      this.close();
      if (question.next) {
        await actions.navigate(to(question.next(values)));
      } else {
        refresh();
      }
      notify(done || '');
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
    return html`<dialog ref=${element => {
      this.dialog = element;
    }} aria-labelledby="question" class=${fields.some(({narrow}) => narrow) ? 'wide' : ''}
      onCancel=${event => {
        event.preventDefault();
        this.close();
      }}>
      <form onSubmit=${this.submit} autocomplete="off">
        <h2 id="question">${title}</h2>
        ${text && html`<p>${text}</p>`}
        ${fields.map(field => html`<${Input} key=${field.id} ...${field} />`)}
        ${
          name &&
          html`<label><span>Type <code>${name}</code> to confirm</span>
          <input name="confirmed" required spellcheck=${false} /></label>`
        }
        ${problem && html`<p class="problem" role="alert">${problem}</p>`}
        <footer><button type="button" onClick=${this.close}>Cancel</button>
          <button class=${danger ? 'danger main' : 'main'} disabled=${busy}>${verb}</button></footer>
      </form>
    </dialog>`;
  }
}
