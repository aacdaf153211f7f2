/** Thrown for an invalid regular expression. */
export class PatternError extends Error {
  override readonly name = 'PatternError';
}
