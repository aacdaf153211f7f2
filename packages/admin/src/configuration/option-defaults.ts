import { findInBlocks } from '@holdfast/formats';
import { type AttributeBlock, currentOptionName, OPTION_DEFAULTS } from '@holdfast/model';

/** The word of Pacemaker that is nearest to what a cluster does where nothing is set: scripts ask for it. */
const NEAREST: Readonly<Record<string, string>> = { 'no-quorum-policy': 'stop' };

/** The value of an option, under its old name or the current one, or its default; undefined: it has none. */
export function optionOrDefault(options: readonly AttributeBlock[], name: string): string | undefined {
  const current = currentOptionName(name);
  const names = options.flatMap(({ pairs }) => pairs.flatMap((each) => each.name ?? []));
  const written = [name, ...names].find(
    (each) => currentOptionName(each) === current && findInBlocks(options, each) !== undefined,
  );
  if (written !== undefined) return findInBlocks(options, written);
  return OPTION_DEFAULTS[current] ?? NEAREST[current];
}
