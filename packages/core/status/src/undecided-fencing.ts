import { openFencingDecisions } from '@holdfast/fencing';
import type { Configuration } from '@holdfast/model';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';

const KNOWN = new WeakMap<Configuration, { readonly nodes: string; readonly warnings: StatusWarning[] }>();

/** Returns a warning for each decision about fencing that the configuration leaves open. */
export function undecidedFencing(configuration: Configuration, nodes: readonly string[]): StatusWarning[] {
  const known = KNOWN.get(configuration);
  if (known?.nodes === nodes.join()) return known.warnings;
  const warnings = openFencingDecisions(configuration, nodes).map(({ kind, devices, problem, remedy }) =>
    statusWarning('FENCING_UNDECIDED', `A lost node may not fail over: ${problem}.`, {
      resources: devices,
      key: `${kind} ${devices}`,
      advice: `To decide that, ${remedy}.`,
    }),
  );
  KNOWN.set(configuration, { nodes: nodes.join(), warnings });
  return warnings;
}
