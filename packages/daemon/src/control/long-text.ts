import { JsonText } from '@holdfast/observe';

/** Characters that are written at a time. */
const PIECE_CHARS = 64 * 1024;

/** An answer that is one text of perhaps megabytes, written piece by piece. */
export function longText(text: string): JsonText {
  return new JsonText(piecesOf(text));
}

function* piecesOf(text: string): Generator<string> {
  yield '"';
  // A character that is cut in two is written as two escapes, which mean the same.
  for (let at = 0; at < text.length; at += PIECE_CHARS)
    yield JSON.stringify(text.slice(at, at + PIECE_CHARS)).slice(1, -1);
  yield '"';
}
