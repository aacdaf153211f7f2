import type { Configuration } from '../configuration/configuration.ts';
import { configurationCodec } from './configuration-codec.ts';

/** Converts a configuration to plain JSON with a fixed key order. */
export function configurationToJson(configuration: Configuration): unknown {
  return configurationCodec.encode(configuration);
}
