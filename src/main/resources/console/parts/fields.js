// The fields of a dialog, and the values that they return.

import {html} from './basics.js';

/** @param {Field} field */
function Control({id, value = '', example, required, fixed, options, lines}) {
  if (options && !fixed) {
    const all = !value || options.includes(value) ? options : [value, ...options];
    return html`<select name=${id}>
      ${all.map(option => html`<option value=${option} selected=${option === value}>${option}</option>`)}</select>`;
  }
  const common = {name: id, defaultValue: value, placeholder: example, required, readOnly: fixed, spellcheck: false};
  return lines ? html`<textarea rows=${lines} ...${common} />` : html`<input ...${common} />`;
}

/** @param {Field} field */
export const Input = field => html`<label class=${field.narrow ? 'narrow' : ''}>${field.label}
  <${Control} ...${field} />
  ${field.hint && html`<small>${field.hint}</small>`}</label>`;

/** What the control contains until it is edited. Browsers change its line breaks. @param {Field} field */
const initial = ({value = '', options, fixed, lines}) =>
  options && !fixed ? value || options[0] : lines ? value.replace(/\r\n?/g, '\n') : value.replace(/[\r\n]/g, '');

/** @param {Field} field @param {string} typed */
function valueOf(field, typed) {
  const {value = '', trim} = field;
  if (typed === initial(field)) {
    return value || typed;
  }
  const usesCrLf = value.includes('\r\n') && !/(?<!\r)\n/.test(value);
  return trim ? typed.trim() : usesCrLf ? typed.replaceAll('\n', '\r\n') : typed;
}

/**
 * Reads a form. A field that was not edited has exactly the value that it was given.
 * @param {Field[]} fields
 * @param {FormData} [form] absent before the form is shown
 */
export function readFields(fields, form) {
  const typed = (/** @type {Field} */ field) => String(form?.get(field.id) ?? initial(field));
  return {
    values: Object.fromEntries(fields.map(field => [field.id, valueOf(field, typed(field))])),
    edited: new Set(fields.filter(field => typed(field) !== initial(field)).map(({id}) => id)),
    /** A field that trimming would empty. An empty field often means "all", so it is refused. */
    blank: fields.find(field => field.trim && typed(field) && !typed(field).trim()),
  };
}

/**
 * Splits a list that was typed with commas or line breaks.
 * @param {string} text
 * @param {string[]} [existing] the items that the field was given; they remain whole even if they contain a comma
 */
export const items = (text, existing = []) =>
  text
    .split(/\r?\n/)
    .flatMap(line => (existing.includes(line) ? [line] : line.split(',').map(item => item.trim())))
    .filter(Boolean);
