import { withPlainFencingReasons } from '@holdfast/health';

/** The history keeps the words with which an event was recorded. These are shown differently. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/: configure(?=( \(version \d+\))?( +\[\S+\])?$)/, ' changed the configuration'],
  [/: confirm-fenced (\S+):/, ' confirmed that $1 is powered off:'],
];

export function withPlainWording(text: string): string {
  return PHRASES.reduce(
    (result, [internal, shown]) => result.replace(internal, shown),
    withPlainFencingReasons(text),
  );
}
