/** The words with which programs mark the line that says why they give up, the most severe first. */
const MARKS = [
  /\b(emerg|fatal|panic|crit(ical)?)\b/i,
  /\berror\b|(Error|Exception):/i,
  /\b(cannot|can't|could not|unable to|denied|invalid|unknown|no such|not found|already in use|failed)\b/i,
];
/** A longer line is skipped. Cutting it could split a secret, which would then not be redacted. */
const MAX_CHARS = 300;

/** Returns the line of a program's output that most likely gives the cause of its failure, if any line looks like it. */
export function errorLineIn(lines: readonly string[]): string | undefined {
  const short = lines.filter((line) => line.length <= MAX_CHARS);
  return MARKS.flatMap((mark) => short.find((line) => mark.test(line)) ?? [])[0]?.trim();
}
