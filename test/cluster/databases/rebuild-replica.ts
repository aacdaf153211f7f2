import type { NamespaceCluster } from '../namespaces/namespace-cluster.ts';
import { until } from '../namespaces/run-command.ts';
import { cleanupResource } from './cleanup-resource.ts';

/** Puts a node in standby, runs a shell script on its data and brings the node back online. */
export async function rebuildReplica(
  room: NamespaceCluster,
  name: string,
  { resource, script }: { readonly resource: string; readonly script: string },
): Promise<void> {
  const machine = room.machine(name);
  // A command may time out on a busy host. These commands are idempotent, so they are retried.
  const runWithRetry = (command: string) =>
    until(command, 90_000, () => machine.holdfast(`${command} ${name}`));
  await runWithRetry('node standby');
  await until('the end of the copy', 60_000, async () => {
    const { transition, resources } = await room.status();
    const isIdle = !transition || transition.state === 'idle';
    return isIdle && !resources.some(({ id, nodes }) => id === resource && nodes.includes(name));
  });
  await machine.script(script);
  await cleanupResource(machine, resource);
  await runWithRetry('node online');
}
