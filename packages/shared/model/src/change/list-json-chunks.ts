import type { Configuration } from '../configuration/configuration.ts';
import { entityCodec } from '../json/change-codec.ts';
import { CONFIGURATION_LISTS } from '../json/configuration-codec.ts';
import { serializeEntity } from '../json/serialize-entity.ts';
import type { Entity, EntityKind } from './entity.ts';
import { KIND_OF_LIST } from './revisioned-configuration.ts';
import { OPERATIONS_PER_SLICE } from './slices.ts';

export type ConfigurationList = keyof Configuration;

/** The names of all configuration lists, in JSON key order. */
export const configurationLists: readonly ConfigurationList[] = CONFIGURATION_LISTS;

/**
 * Serializes one configuration list as several JSON arrays. Reusing the cached JSON of each entity makes this five
 * times as fast as a structured clone.
 */
export function listToJsonChunks(configuration: Configuration, name: ConfigurationList): readonly string[] {
  const kind = KIND_OF_LIST.get(name) as EntityKind;
  const values = configuration[name];
  const texts: string[] = [];
  for (let from = 0; from < values.length; from += OPERATIONS_PER_SLICE) {
    const batch = values.slice(from, from + OPERATIONS_PER_SLICE);
    texts.push(`[${batch.map((value) => serializeEntity({ kind, value } as Entity)).join()}]`);
  }
  return texts;
}

/** Parses the JSON arrays produced by `listToJsonChunks`. */
export function listFromJsonChunks(
  name: ConfigurationList,
  texts: readonly string[],
): readonly Entity['value'][] {
  const kind = KIND_OF_LIST.get(name);
  return texts.flatMap((text) =>
    (JSON.parse(text) as readonly unknown[]).map((value) => entityCodec.decode({ kind, value }, 0).value),
  );
}
