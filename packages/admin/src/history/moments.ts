import type { ControlClient } from '@holdfast/client';
import type { ClusterInformation, Configuration } from '@holdfast/model';
import { readSimulationInput } from '../simulation/read-input.ts';
import { fetchVersion } from './versions.ts';

/** The cluster as it was at some time. */
export interface Moment {
  readonly configuration: Configuration;
  /** Absent for a version, which has no state. */
  readonly information?: ClusterInformation;
}

/** `3.12`, `v17`, or `now`, which crmsh calls `live`. @throws HoldfastError USAGE, NOT_KEPT */
export async function fetchMoment(client: ControlClient, name: string): Promise<Moment> {
  if (/^v\d+$/.test(name)) return { configuration: await fetchVersion(client, name) };
  const { information } = await readSimulationInput(
    name === 'now' || name === 'live' ? { kind: 'live' } : { kind: 'kept', transition: name },
    () => client,
  );
  return { configuration: information.configuration, information };
}
