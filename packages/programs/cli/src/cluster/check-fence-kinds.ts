import { openFencingDecisions } from '@holdfast/fencing';
import type { Configuration } from '@holdfast/model';
import { type Finding, finding } from './finding.ts';

/** Reports the open decisions about fencing. It reads only the configuration, so it works before an upgrade too. */
export function checkFenceKinds(configuration: Configuration, nodes: readonly string[]): Finding[] {
  return openFencingDecisions(configuration, nodes).map(({ problem, remedy }) =>
    finding('FENCING_UNDECIDED', problem, remedy),
  );
}
