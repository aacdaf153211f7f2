/** The words with which programs mark the line that says why they give up, the most severe first. */
const MARKS = [
  /\b(emerg|fatal|panic|crit(ical)?)\b/i,
  /\berror\b|(Error|Exception):/i,
  /\b(cannot|can't|could not|unable to|denied|invalid|unknown|no such|not found|already in use|failed)\b/i,
];
/** A longer line is skipped. Cutting it could split a secret, which would then not be redacted. */
const MAX_CHARS = 300;

/** A shell's trace, and the routine messages of `ocf_log`. */
const ROUTINE = /^\+|\b(INFO|DEBUG):/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: colour codes begin with the escape character
const COLOUR = /\u001b\[[\d;]*m/g;

/**
 * Returns the line of a program's output that most likely gives the cause of its failure.
 * @param orLast whether to return the last line if none is marked as an error
 */
export function errorLineIn(lines: readonly string[], { orLast = false } = {}): string | undefined {
  const usable = lines
    .map((line) => line.replace(COLOUR, '').trim())
    .filter((line) => line !== '' && line.length <= MAX_CHARS && !ROUTINE.test(line));
  const [marked] = MARKS.flatMap((mark) => usable.find((line) => mark.test(line)) ?? []);
  return marked ?? (orLast ? usable.at(-1) : undefined);
}
