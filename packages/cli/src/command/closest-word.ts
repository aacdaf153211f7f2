import { editDistance } from '@holdfast/model';

/** The known word with the fewest changed letters, if they are at most a third of it, or two. */
export function closest(typed: string, known: readonly string[]): string | undefined {
  let best: { readonly word: string; readonly distance: number } | undefined;
  for (const word of known) {
    const distance = editDistance(typed, word);
    if (distance > Math.max(2, word.length / 3)) continue;
    if (best === undefined || distance < best.distance) best = { word, distance };
  }
  return best?.word;
}
