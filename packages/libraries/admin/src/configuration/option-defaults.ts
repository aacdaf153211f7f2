import { findInBlocks } from '@holdfast/formats';
import { type AttributeBlock, currentOptionName, DC_VERSION, OPTION_DEFAULTS } from '@holdfast/model';

/** Defaults reported to scripts that query a Pacemaker option: the value closest to Holdfast's behaviour. */
const PACEMAKER_EQUIVALENTS: Readonly<Record<string, string>> = {
  'no-quorum-policy': 'stop',
  'dc-version': DC_VERSION,
};

/** Returns an option's value, set under its legacy or current name, or else its default if it has one. */
export function optionOrDefault(options: readonly AttributeBlock[], name: string): string | undefined {
  const current = currentOptionName(name);
  const names = options.flatMap(({ pairs }) => pairs.flatMap((each) => each.name ?? []));
  const written = [name, ...names].find(
    (each) => currentOptionName(each) === current && findInBlocks(options, each) !== undefined,
  );
  if (written !== undefined) return findInBlocks(options, written);
  return OPTION_DEFAULTS[current] ?? PACEMAKER_EQUIVALENTS[current];
}
