import { JsonText } from '@holdfast/history';

const PIECE_CHARS = 64 * 1024;

/** Wraps a string, possibly of several megabytes, as a JSON value that is written in chunks. */
export function chunkedString(text: string): JsonText {
  return new JsonText(piecesOf(text));
}

function* piecesOf(text: string): Generator<string> {
  yield '"';
  // A surrogate pair split across chunks is written as two escapes, which decode to the same character.
  for (let at = 0; at < text.length; at += PIECE_CHARS)
    yield JSON.stringify(text.slice(at, at + PIECE_CHARS)).slice(1, -1);
  yield '"';
}
