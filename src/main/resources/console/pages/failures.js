// Groups dead letters by their cause, which is their failure without stack frames and identifiers.

/** A UUID, a hash, or a number that is not part of a word such as Base64. */
const VALUE = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|\b(?=[a-f]*\d)[\da-f]{8,}\b|(?<![a-z\d])\d+/gi;
/** The end of a text that announces the code of an error. */
const BEFORE_CODE = /(status|code|error|errno|exit|signal|sqlstate|\bora|\bhttp)\W*$/i;
const HTTP_STATUS = /^[345]\d\d$/;
/** A frame of Java, JavaScript or .NET, or one of Python with its lines of source. */
const STACK_FRAME = /^[ \t]*(at |\.\.\. \d+ |Traceback \().*$|^([ \t]*)File ".*(\n\2[ \t].*)*/gm;

/**
 * @typedef {{id: string, reason?: string, failure?: string}} DeadLetter
 * @typedef {{id: string, texts: string[], values: string[]}} Failure its values, and the texts around them
 * @typedef {{cause: string, ids: string[], includes(message: DeadLetter): boolean}} Cause
 */

/** The reason "failures" only refers to the last failure. @param {DeadLetter} message @returns {Failure} */
function parse({id, reason = '', failure = ''}) {
  const whole = (reason === 'failures' && failure ? failure : reason).trim();
  const text =
    whole
      .replace(/\r\n?/g, '\n')
      .replace(STACK_FRAME, '')
      .trim()
      .replace(/\s*\n\s*/g, ' ') || whole;
  return {id, texts: text.split(VALUE), values: text.match(VALUE) ?? []};
}

/** @param {Failure} failure */
const shapeOf = ({texts}) => JSON.stringify(texts);

/** Splits failures that differ only in their values by those values that are codes. @param {Failure[]} similar */
function byCodes(similar) {
  const isCode = similar[0].values.map(
    (_, at) =>
      BEFORE_CODE.test(similar[0].texts[at]) ||
      similar.filter(({values}) => HTTP_STATUS.test(values[at])).length > similar.length / 2,
  );
  return [...Map.groupBy(similar, ({values}) => String(values.filter((_, at) => isCode[at]))).values()];
}

/**
 * Describes failures of one cause, with "#" for each value in which they differ.
 * @param {Failure[]} same
 * @returns {Cause}
 */
function summary(same) {
  const [first] = same;
  const common = first.values.map((value, at) => (same.every(({values}) => values[at] === value) ? value : '#'));
  return {
    cause: first.texts.map((text, at) => text + (common[at] ?? '')).join(''),
    ids: same.map(({id}) => id),
    includes(message) {
      const other = parse(message);
      return shapeOf(other) === shapeOf(first) && common.every((one, at) => one === '#' || one === other.values[at]);
    },
  };
}

/** The causes, the most frequent first. @param {DeadLetter[]} messages */
export const causes = messages =>
  [...Map.groupBy(messages.map(parse), shapeOf).values()]
    .flatMap(byCodes)
    .map(summary)
    .sort((one, other) => other.ids.length - one.ids.length);
