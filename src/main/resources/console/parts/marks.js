// Marks the rows of lists that the diagnosis has findings about.

import {lastReport} from '../diagnosis.js';
import {words} from '../text.js';
import {html, Mark} from './basics.js';

/** The kind of mark. An unknown severity looks like a warning. @param {string} severity */
export const markOf = severity => (severity === 'critical' ? 'bad' : severity === 'note' ? 'off' : 'warn');

/**
 * The content of a cell, followed by one mark for each code of the findings about its row.
 * @param {any} content
 * @param {Subject} row a queue also matches the findings about its groups and schedules
 * @param {string[]} [stated] the codes whose condition the content already shows
 */
export function marked(content, row, stated = []) {
  const findings =
    lastReport()?.findings.filter(
      ({code, subject}) =>
        !stated.includes(code) && Object.entries(row).every(([field, value]) => subject[field] === value),
    ) ?? [];
  return findings.length === 0
    ? content
    : html`${content}${[...Map.groupBy(findings, ({code}) => code)].map(
        ([code, same]) =>
          html` <a class="marked" href="#/cluster" title=${same.map(({summary}) => summary).join('\n')}>
            <${Mark} kind=${markOf(same[0].severity)}>${words(code)}<//></a>`,
      )}`;
}
