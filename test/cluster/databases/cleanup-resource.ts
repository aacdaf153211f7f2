import { join } from 'node:path';
import type { Machine } from '../namespaces/machine.ts';
import { until } from '../namespaces/run-command.ts';

/** Time allowed for a node that has just booted to join the cluster. Milliseconds. */
const JOINING_MS = 60_000;

/** Clears the failures of a resource with `crm_resource --cleanup`. */
export async function cleanupResource(machine: Machine, resource: string): Promise<void> {
  const command = join(machine.options.directory, 'state/commands/crm_resource');
  await until('failures to be forgotten', JOINING_MS, () => machine.exec(command, '-C', '-r', resource));
}
