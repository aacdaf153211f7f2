/** The value of INFINITY. CIB scores are integers that saturate at +-1,000,000. */
export const INFINITY_SCORE = 1_000_000;

/** Adds two scores, saturating; -INFINITY wins over INFINITY (Pacemaker Explained, "Score math"). */
export function addScores(a: number, b: number): number {
  if (a <= -INFINITY_SCORE || b <= -INFINITY_SCORE) return -INFINITY_SCORE;
  if (a >= INFINITY_SCORE || b >= INFINITY_SCORE) return INFINITY_SCORE;
  const sum = a + b;
  return sum >= INFINITY_SCORE ? INFINITY_SCORE : sum <= -INFINITY_SCORE ? -INFINITY_SCORE : sum;
}

/** Parses `INFINITY`, `+INF`, `-inf`, `100`, ...; returns undefined if the string is not a score. */
export function parseScore(text: string): number | undefined {
  const match = /^([+-]?)(inf|infinity|\d+)$/i.exec(text.trim());
  if (!match) return undefined;
  const sign = match[1] === '-' ? -1 : 1;
  const digits = match[2] ?? '';
  const magnitude = /^\d/.test(digits) ? Math.min(Number(digits), INFINITY_SCORE) : INFINITY_SCORE;
  return magnitude === 0 ? 0 : sign * magnitude;
}

/** Parses a score, returning the default if it is absent or invalid. Trailing text is ignored: `1.0` is 1. */
export function scoreOr(text: string | undefined, otherwise: number): number {
  if (text === undefined) return otherwise;
  return parseScore(text) ?? parseScore(/^\s*[+-]?\d+/.exec(text)?.[0] ?? '') ?? otherwise;
}

/** Parses an integer, ignoring trailing text. Returns the default if the value is absent, invalid or INFINITY. */
export function integerOr(text: string | undefined, otherwise: number): number {
  if (text === undefined) return otherwise;
  const match = /^\s*([+-]?\d+)/.exec(text);
  return match ? Number(match[1]) : otherwise;
}

/** Formats a score as in the CIB: `INFINITY`, `-INFINITY` or an integer. */
export function formatScore(score: number): string {
  if (score >= INFINITY_SCORE) return 'INFINITY';
  if (score <= -INFINITY_SCORE) return '-INFINITY';
  return String(score);
}
