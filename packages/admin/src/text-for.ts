import { visibleText } from '@holdfast/model';

/** A text as it goes to a stream: as it is to files and pipes, with control characters made visible to a terminal. */
export function textFor(stream: { readonly isTTY?: boolean }, text: string): string {
  return stream.isTTY === true ? visibleText(text) : text;
}
