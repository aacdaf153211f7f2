import { escapeControlCharacters } from '@holdfast/text';

/** Escapes control characters if the stream is a terminal. Text for files and pipes is left unchanged. */
export function escapeForTerminal(stream: { readonly isTTY?: boolean }, text: string): string {
  return stream.isTTY === true ? escapeControlCharacters(text) : text;
}
