// Value formatting.

const UNITS = /** @type {[string, number][]} */ ([
  ['d', 86400],
  ['h', 3600],
  ['min', 60],
  ['s', 1],
]);

/**
 * A duration in its two largest units: "3 d 4 h", "12 s".
 * @param {number} millis
 */
export function duration(millis) {
  let rest = Math.max(0, Math.floor(millis / 1000));
  const parts = [];
  for (const [unit, seconds] of UNITS) {
    const count = Math.floor(rest / seconds);
    rest -= count * seconds;
    if (count > 0 || parts.length > 0) {
      parts.push(count > 0 ? `${count} ${unit}` : '');
    }
  }
  return (
    parts
      .slice(0, 2)
      .filter(part => part)
      .join(' ') || '0 s'
  );
}

/** @param {number} count */
export function bytes(count) {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
  const value = count / 1024 ** unit;
  return `${unit > 0 && value < 10 ? value.toFixed(1) : Math.round(value)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit]}`;
}

/** @param {number} count */
export const number = count => count.toLocaleString('en');

/** "3 MiB of 4 MiB". @param {{used: number, max: number, unit: string}} limit */
export const usage = ({used, max, unit}) => [used, max].map(unit === 'bytes' ? bytes : number).join(' of ');

/** "1 lock", "2 locks". @param {number} count @param {string} noun @param {string} [plural] */
export const counted = (count, noun, plural = `${noun}s`) => `${number(count)} ${count === 1 ? noun : plural}`;

/** Turns IN_FLIGHT, in-flight or inFlight into words. @param {string} code */
export const words = code => code.replace(/[_-]|(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();

/** A field of the API: "ttl 30 min". @param {[string, any]} field */
export const formatField = ([name, value]) =>
  name.endsWith('Millis') ? `${words(name.slice(0, -6))} ${duration(value)}` : `${words(name)} ${value}`;

/** The start of a session's id, which tells it from others. @param {string} id */
export const shortId = id => id.slice(0, 8);

/** Quotes a shell argument. @param {string} text */
export const quoted = text => `'${text.replaceAll("'", `'\\''`)}'`;

/** Quotes a shell argument, unless no shell would interpret it. @param {string} text */
export const shellWord = text => (/^[\w./-][\w./:=-]*$/.test(text) ? text : quoted(text));

/** A number with one decimal place below 10, and abbreviated from 100,000. @param {number} value */
export const decimal = value =>
  value.toLocaleString(
    'en',
    value < 1e5 ? {maximumFractionDigits: value < 10 ? 1 : 0} : {notation: 'compact', maximumSignificantDigits: 3},
  );

/** @param {number} share from 0 to 1 */
export const percent = share => `${Number((100 * share).toFixed(1))} %`;

/** A duration that may be shorter than a second. @param {number} millis */
export const latency = millis =>
  millis < 1000 ? `${decimal(millis)} ms` : millis < 10000 ? `${decimal(millis / 1000)} s` : duration(millis);

/** The local time, after the date unless that is today. @param {Date} date */
export function clock(date) {
  const [day, time] = new Date(date.getTime() - date.getTimezoneOffset() * 60000).toISOString().split(/[T.]/);
  return date.toDateString() === new Date().toDateString() ? time : `${day} ${time}`;
}

/** The first line of a text, with an ellipsis if anything is omitted. @param {string} text @param {number} length */
export function excerpt(text, length) {
  const start = [...text.trim().split('\n', 1)[0]].slice(0, length).join('');
  return start === text.trim() ? text : `${start} …`;
}
