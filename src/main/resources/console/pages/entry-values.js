// The values of cache entries. They travel as base64, because a JSON parser would change their numbers and escapes.

/** The text with exactly these bytes; undefined if they are not UTF-8 text. @param {string} base64 */
export function decodeText(base64) {
  const bytes = Uint8Array.from(atob(base64), char => char.charCodeAt(0));
  try {
    return bytes.includes(0) ? undefined : new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes);
  } catch {
    return undefined;
  }
}

/** The UTF-8 bytes of a text, in base64. @param {string} text */
export const encodeText = text =>
  btoa(Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join(''));

/** The value as text, unless a text area would change its line breaks. @param {string} base64 */
export function editableText(base64) {
  const text = decodeText(base64);
  const breaks = new Set(text?.match(/\r\n?|\n/g));
  return breaks.size > 1 || breaks.has('\r') ? undefined : text;
}
