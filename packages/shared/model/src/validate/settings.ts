import { CLUSTER_OPTIONS, currentOptionName, INEFFECTIVE_OPTIONS } from '../configuration/cluster-options.ts';
import type { NoEffect, NoEffects } from '../configuration/no-effect.ts';
import { parseBoolean } from '../values/boolean.ts';
import { parseDurationMs } from '../values/duration.ts';
import { INEFFECTIVE_DEVICE_PARAMETERS, PCMK_PARAMETERS } from './device-parameters.ts';
import {
  INEFFECTIVE_IN_BLOCKS,
  INEFFECTIVE_META,
  INEFFECTIVE_OPERATION_META,
  OPERATION_META,
  RESOURCE_META,
} from './known-names.ts';

/** A cluster option, a resource meta attribute, an operation attribute, or a parameter of a fence device. */
export type SettingKind = 'option' | 'meta' | 'op' | 'device';

type Settings = ReadonlyMap<string, NoEffect | undefined>;

function settings(names: Iterable<string>, ineffective: NoEffects): Settings {
  return new Map([...[...names].map((name) => [name, undefined] as const), ...Object.entries(ineffective)]);
}

/** Every known setting by its current name. One without a `NoEffect` takes effect, which a test must show. */
export const SETTINGS: Readonly<Record<SettingKind, Settings>> = {
  option: settings([...CLUSTER_OPTIONS.keys()].map(currentOptionName), INEFFECTIVE_OPTIONS),
  meta: settings(RESOURCE_META.keys(), INEFFECTIVE_META),
  op: settings(OPERATION_META.keys(), INEFFECTIVE_OPERATION_META),
  device: settings(PCMK_PARAMETERS, INEFFECTIVE_DEVICE_PARAMETERS),
};

const IN_OPERATION_BLOCKS = settings([], { ...INEFFECTIVE_OPERATION_META, ...INEFFECTIVE_IN_BLOCKS });

/**
 * Returns the warning for a setting that has no effect with this value; undefined if none is due.
 * @param kind `op-block` for an operation attribute in `op_defaults` or among the meta attributes of an operation
 */
export function noEffectWarning(
  kind: SettingKind | 'op-block',
  name: string,
  value = '',
): string | undefined {
  const table = kind === 'op-block' ? IN_OPERATION_BLOCKS : SETTINGS[kind];
  const entry = table.get(kind === 'option' ? currentOptionName(name) : name);
  if (entry === undefined || entry.isInformation || value === '' || value === '#default') return undefined;
  const { advice, only, implied } = entry;
  const is = (other: string) => isSameValue(value.trim().toLowerCase(), other);
  if (only ? !only.some(is) : implied !== undefined && is(implied)) return undefined;
  return `${only || implied ? `${name}=${value}` : name} has no effect: ${advice}`;
}

function isSameValue(value: string, other: string): boolean {
  if (other === '0') return parseDurationMs(value) === 0;
  return value === other || `${parseBoolean(value)}` === other;
}
