// The bodies of messages: one line each in a table, and indented on the page of a message.

import {call} from '../api.js';
import {redraw} from '../state.js';
import {bytes} from '../text.js';
import {Facts, html, muted, Panel} from '../parts/basics.js';

/** A larger body is fetched only on a click. */
const FETCHED_BYTES_MAX = 4096;
const LINE_LENGTH = 80;
const INDENTS_MAX = 20;

/**
 * The bodies on the page by the path of their message; a body never changes.
 * @type {Map<string, {text: string, label: string, contentType: string, attributes: Record<string, string>}>}
 */
let known = new Map();

/** The path of the message that is expanded. */
let opened = '';

/**
 * The source text of a member of a JSON object. JSON.parse would round its numbers.
 * @param {string} json
 * @param {string} name
 */
export function sourceOf(json, name) {
  let depth = 0;
  let start = -1;
  for (const {0: token, index} of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*":?|[{}[\],]/g)) {
    if (depth === 1 && start >= 0 && (token === ',' || token === '}')) {
      return json.slice(start, index);
    }
    if (depth === 1 && token === `"${name}":`) {
      start = index + token.length;
    }
    depth += Number('{['.includes(token)) - Number('}]'.includes(token));
  }
  return '';
}

/** Indents JSON without parsing it, so that numbers and escapes stay as they are. @param {string} json */
function indented(json) {
  let depth = 0;
  const lineBreak = () => `\n${'  '.repeat(Math.min(depth, INDENTS_MAX))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, token => {
    if (token === '{' || token === '[') {
      depth++;
      return token + lineBreak();
    }
    if (token === '}' || token === ']') {
      depth--;
      return lineBreak() + token;
    }
    return token === ',' ? token + lineBreak() : token === ':' ? ': ' : token.trim();
  });
}

/**
 * The body and attributes of one message.
 * @param {{body: string, encoding: string, contentType?: string, attributes?: Record<string, string>}} props
 */
export function Payload({body, encoding, contentType, attributes = {}}) {
  const format = [contentType, encoding === 'base64' && 'shown as base64'].filter(Boolean).join(', ');
  const facts = Object.entries(attributes).map(([name, value]) => [name, html`<code class="exact">${value}</code>`]);
  return html`
    <${Panel} title="Body" side=${muted(format)}>${
      body
        ? html`<pre class="value" tabindex="0">${encoding === 'json' ? indented(body) : body}</pre>`
        : html`<p class="none">The body is empty.</p>`
    }<//>
    ${facts.length > 0 && html`<${Panel} title="Attributes"><${Facts} of=${facts} /><//>`}`;
}

/** @param {string} of */
async function fetchBody(of) {
  try {
    const {text} = await call('GET', of, {raw: true});
    const {body, bodyEncoding, contentType, attributes = {}} = JSON.parse(text);
    known.set(of, {
      contentType,
      attributes,
      text: bodyEncoding === 'json' ? sourceOf(text, 'body') : String(body),
      label: bodyEncoding === 'base64' ? 'base64' : '',
    });
  } catch {
    // It was settled meanwhile, and the next refresh removes its row.
  }
}

/**
 * Fetches the small bodies that are not known yet, and returns the messages.
 * @param {string} queue
 * @param {any[]} messages
 */
export async function readBodies(queue, messages) {
  const sizes = new Map(messages.map(message => [`${queue}/messages/${message.id}`, message.bytes]));
  known = new Map([...known].filter(([of]) => sizes.has(of)));
  await Promise.all(
    [...sizes].filter(([of, size]) => size <= FETCHED_BYTES_MAX && !known.has(of)).map(([of]) => fetchBody(of)),
  );
  return messages;
}

/**
 * The content type and attributes, which are stored with the body; undefined until it is fetched.
 * @param {string} queue
 * @param {any} message
 */
export const envelope = (queue, message) => known.get(`${queue}/messages/${message.id}`);

export function Body({queue, message}) {
  const of = `${queue}/messages/${message.id}`;
  const body = known.get(of);
  const line = body?.text.split('\n', 1)[0].slice(0, LINE_LENGTH) ?? '';
  const isOpen = opened === of;
  const toggle = async () => {
    opened = isOpen ? '' : of;
    if (!body) {
      await fetchBody(of);
    }
    redraw();
  };
  const label = isOpen ? 'Hide' : `Show ${bytes(message.bytes)}`;
  return html`${body?.label && muted(`${body.label}: `)}<code class="body">${isOpen ? body?.text : line}</code>
    ${line !== body?.text && html` <button onClick=${toggle}>${label}</button>`}`;
}

/** Throws if the content type is JSON and the text is not. @param {string} content @param {string} contentType */
export function checkSyntax(content, contentType) {
  try {
    if (/[/+]json\s*(;|$)/i.test(contentType)) {
      JSON.parse(content);
    }
  } catch (error) {
    const {message} = /** @type {Error} */ (error);
    const advice = 'Correct it, or use the content type text/plain.';
    throw new Error(`This is not valid JSON: ${message}. ${advice}`, {cause: error});
  }
}
