import type { ControlClient } from '@holdfast/client';
import type { ClusterInformation, Configuration } from '@holdfast/model';
import { readSimulationInput } from '../simulation/read-input.ts';
import { fetchVersion } from './configuration-versions.ts';

/** The cluster's configuration and state at a point in its history. */
export interface HistoricalState {
  readonly configuration: Configuration;
  /** Absent for a configuration version, which has no cluster state. */
  readonly information?: ClusterInformation;
}

/** Fetches the state at a transition (`3.12`), `v17`, `now` or `live`. @throws HoldfastError USAGE, NOT_KEPT */
export async function fetchHistoricalState(client: ControlClient, name: string): Promise<HistoricalState> {
  if (/^v\d+$/.test(name)) return { configuration: await fetchVersion(client, name) };
  const { information } = await readSimulationInput(
    name === 'now' || name === 'live' ? { kind: 'live' } : { kind: 'kept', transition: name },
    () => client,
  );
  return { configuration: information.configuration, information };
}
