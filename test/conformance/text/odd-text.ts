import * as fc from 'fast-check';

/** Characters and words that have a meaning in some format, or that some format cannot represent. */
const PIECES = [
  ...[
    '\u2028',
    '\u2029',
    '\u0085',
    '\n',
    '\r',
    '\r\n',
    '\t',
    ' ',
    '\u00a0',
    '\ufeff',
    '\u202e',
    '\u007f',
    '\u009b',
  ],
  ...[
    '"',
    "'",
    '\\',
    '\\\n',
    '&',
    '&#0;',
    '<',
    ']]>',
    '-->',
    '%',
    '%2',
    '=',
    '#',
    '$&',
    '{id}',
    ',',
    ';',
    '“',
  ],
  ...['é', '日本', '😀', '\u{10ffff}', 'a', '7', '\nend\n', '\u2028commit\u2028'],
];
const NOT_IN_XML = ['\u0000', '\u001b[31m', '\u0008', '\u000c', '\ufffe', '\uffff', '\ud800', '\udfff'];
const WHOLE = ['constructor', '__proto__', 'toString', '1e999', '-1', '99999999999999999999', 'NaN'];

const joined = (piece: fc.Arbitrary<string>) =>
  fc.array(piece, { minLength: 1, maxLength: 6 }).map((pieces) => pieces.join(''));
const allowed = fc.oneof(
  { arbitrary: fc.constantFrom(...PIECES), weight: 5 },
  fc.string({ unit: 'binary', minLength: 1, maxLength: 1 }),
);

/** Arbitrary Unicode. Most values have only characters that XML allows, so that they are not simply refused. */
export const oddText = fc.oneof(
  { arbitrary: joined(allowed), weight: 4 },
  joined(fc.oneof(allowed, fc.constantFrom(...NOT_IN_XML))),
  fc.constantFrom(...WHOLE),
);

/** Values that together contain every piece. */
export const EVERY_PIECE = [
  `a${PIECES.join('')}z`,
  `a${NOT_IN_XML.join('.')}z`,
  ...WHOLE.slice(0, 2),
  '1e999',
];

export const SEED = Number(process.env.HOLDFAST_SEED ?? 1);
