import type { ControlClient } from '@holdfast/client';
import type { ClusterInformation, Configuration } from '@holdfast/model';
import type { DisplayReader } from '../reading/display-reader.ts';
import { readSimulationInput } from '../simulation/read-input.ts';
import type { SimulationRequest } from '../simulation/simulation-request.ts';
import { fetchVersion } from './configuration-versions.ts';

/** The cluster's configuration and state at a point in its history. */
export interface HistoricalState {
  readonly configuration: Configuration;
  /** Absent for a configuration version, which has no cluster state, and for the present without a leader. */
  readonly information?: ClusterInformation;
}

/** Fetches the state at a transition (`3.12`), `v17`, `now` or `live`. @throws HoldfastError USAGE, NOT_KEPT */
export async function fetchHistoricalState(
  client: ControlClient,
  name: string,
  reader: DisplayReader,
): Promise<HistoricalState> {
  if (/^v\d+$/.test(name))
    return { configuration: await fetchVersion(client, name, () => reader.configuration()) };
  const read = async (input: SimulationRequest['input']): Promise<HistoricalState> => {
    const { information } = await readSimulationInput(input, () => client);
    return { configuration: information.configuration, information };
  };
  if (name !== 'now' && name !== 'live') return read({ kind: 'kept', transition: name });
  return reader.read(
    () => read({ kind: 'live' }),
    async () => ({ configuration: (await reader.configuration()).configuration }),
  );
}
