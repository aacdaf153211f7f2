import { editDistance } from '@holdfast/text';

/** Returns the closest known word, if its edit distance is at most 2 or at most a third of the word's length. */
export function closest(typed: string, known: readonly string[]): string | undefined {
  let best: { readonly word: string; readonly distance: number } | undefined;
  for (const word of known) {
    const distance = editDistance(typed, word);
    if (distance > Math.max(2, word.length / 3)) continue;
    if (best === undefined || distance < best.distance) best = { word, distance };
  }
  return best?.word;
}
