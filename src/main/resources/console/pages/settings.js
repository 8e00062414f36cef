// The dialogs that create, edit and delete queues and caches, and the panel with their settings.

import {call, path} from '../api.js';
import {prefixes} from '../state.js';
import {Facts, html, Panel} from '../parts/basics.js';
import {Action} from '../parts/dialog.js';
import {current, parsed, SETTINGS} from './setting-kinds.js';

export {formatTime} from './setting-kinds.js';

/** The consequence of a queue that accepts no messages. @param {{topic?: string, whenFull?: string}} queue */
export const whileFull = ({topic, whenFull}) =>
  !topic
    ? 'sends are rejected'
    : whenFull === 'skip'
      ? `it misses publications to ${topic}`
      : `matching publications to ${topic} are rejected`;

/**
 * Returns a rejection handler that explains a failed precondition.
 * @param {string} message
 * @returns {(error: any) => never}
 */
export const onConflict = message => error => {
  throw error.status === 412 ? new Error(message) : error;
};

/** @param {string} name */
export const changedMeanwhile = name =>
  onConflict(`${name} has changed since this dialog was opened. Cancel, check it, and try again.`);

/** @param {string} kind @param {Record<string, string>} [presets] @returns {Question} */
export const createResource = (kind, presets = {}) => ({
  title: `Create a ${kind}`,
  text: 'Empty fields get the defaults shown.',
  fields: [
    {id: 'name', label: 'Name', required: true, trim: true},
    ...SETTINGS[kind].map(setting => ({...setting, narrow: true, value: presets[setting.id]})),
  ],
  verb: 'Create',
  next: ({name}) => [`${kind}s`, name],
  run: async values => {
    const body = parsed(
      SETTINGS[kind].filter(({id}) => values[id].trim()),
      values,
    );
    await call('PUT', path`/${kind}s/${values.name}`, {body, conditions: {'If-None-Match': '*'}}).catch(
      onConflict(`The ${kind} ${values.name} already exists. Choose another name.`),
    );
    return `${values.name} was created.`;
  },
});

/** @param {string} kind */
export const createButton = kind =>
  prefixes('writer', kind).length > 0 && html`<${Action} action=${createResource(kind)} primary>Create ${kind}<//>`;

/**
 * Saves only the settings that were edited.
 * @param {string} kind
 * @param {any} definition
 * @param {string[]} [only] the settings to offer
 * @returns {Question}
 */
export function editResource(kind, definition, only) {
  const name = definition[kind];
  const fields = SETTINGS[kind]
    .filter(({id}) => only?.includes(id) ?? true)
    .map(setting => ({...setting, narrow: !only, value: current(setting, definition), fixed: setting.immutable}));
  return {
    title: `Settings of ${name}`,
    text: 'Clear a field to restore its default. Only the fields that you change are saved.',
    fields,
    verb: 'Save',
    run: async (values, edited) => {
      const changed = fields.filter(({id}) => edited.has(id));
      if (changed.length === 0) {
        return 'Nothing was changed.';
      }
      await call('PATCH', path`/${kind}s/${name}`, {
        body: parsed(changed, values),
        conditions: {'If-Match': `"${definition.version}"`},
      }).catch(changedMeanwhile(name));
      return `The settings of ${name} were saved.`;
    },
  };
}

/** @param {string} kind @param {any} definition @param {string} content what is lost with it @returns {Question} */
export const deleteResource = (kind, {[kind]: name, version}, content) => ({
  title: `Delete the ${kind}`,
  text: `This deletes ${name} and its ${content}, and cannot be undone.`,
  name,
  verb: `Delete ${kind}`,
  danger: true,
  next: () => [`${kind}s`],
  run: async () => {
    await call('DELETE', path`/${kind}s/${name}`, {conditions: {'If-Match': `"${version}"`}}).catch(
      changedMeanwhile(name),
    );
    return `${name} was deleted.`;
  },
});

/** @param {{kind: string, definition: any}} props */
export const Settings = ({kind, definition}) => html`<${Panel} title="Settings"
  get=${path`/${kind}s/${definition[kind]}`}>
  <${Facts} of=${SETTINGS[kind].map(setting => [setting.label, current(setting, definition)])} /><//>`;
