/** Functions that colour a string, or return it unchanged if colour is disabled. */
export interface Paint {
  good(text: string): string;
  warn(text: string): string;
  bad(text: string): string;
  dim(text: string): string;
  bold(text: string): string;
}

const wrap =
  (code: number) =>
  (text: string): string =>
    `\u001b[${code}m${text}\u001b[0m`;
const same = (text: string): string => text;

/** Returns ANSI colour functions, or identity functions if `enabled` is false. */
export function paint(enabled: boolean): Paint {
  if (!enabled) return { good: same, warn: same, bad: same, dim: same, bold: same };
  return { good: wrap(32), warn: wrap(33), bad: wrap(31), dim: wrap(2), bold: wrap(1) };
}

/** Returns true if the stream is a colour terminal and NO_COLOR is not set (no-color.org). */
export function wantsColour(
  stream: { readonly isTTY?: boolean },
  environment: Readonly<Record<string, string | undefined>>,
): boolean {
  return stream.isTTY === true && !environment.NO_COLOR && environment.TERM !== 'dumb';
}
