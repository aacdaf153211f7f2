import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventText } from '@holdfast/admin';
import { type ClusterEvent, isTypedEvent, type TypedEvent } from '@holdfast/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import {
  type ContainerCluster,
  startContainerCluster,
} from '../../../packages/programs/lab/src/machines/container-cluster.ts';
import { readRunnableExample } from '../../../packages/programs/lab/src/machines/example-commands.ts';
import { measureDowntime } from '../../../packages/programs/lab/src/machines/measure-downtime.ts';
import { missingPrograms } from '../../../packages/programs/lab/src/machines/start-containers.ts';
import { deployExample, undeployExample } from '../../../packages/programs/lab/src/machines/start-example.ts';
import { whyNoContainers } from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { ROOT } from '../../harness/paths.ts';

/** Groups of examples that run one after another on the same hosts, with the number of hosts. */
export const EXAMPLE_GROUPS = {
  pairs: { machines: 2, names: ['hot-standby', 'mutual-takeover', 'balancer-pair', 'haproxy-pair'] },
  web: { machines: 3, names: ['web-pool', 'web-with-database'] },
  databases: { machines: 3, names: ['redis', 'postgres', 'mariadb'] },
  others: { machines: 4, names: ['spares', 'health-check', 'read-only-clones', 'nfs-user-space'] },
} as const;

/** Tests examples from an outside client: first a planned move off the active node, then a power loss. */
export function testExampleGroup({
  machines: nodes,
  names,
}: (typeof EXAMPLE_GROUPS)[keyof typeof EXAMPLE_GROUPS]): void {
  const reason = whyNoContainers();
  if (reason) console.warn(`${names.join(', ')}: skipped, ${reason}`);

  describe.skipIf(reason)('examples on shared hosts, seen from an outside client', () => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-examples-'));
    const designs = new Map(names.map((name) => [name, readRunnableExample(join(ROOT, 'examples', name))!]));
    const startMs = performance.now();
    const log = (line: string) =>
      console.log(`${((performance.now() - startMs) / 1000).toFixed(1)} s  ${line}`);
    let machines: ContainerCluster;

    beforeAll(async () => {
      const diskMib = Math.max(...[...designs.values()].map(({ trial }) => trial.diskMib));
      const place = join(directory, 'machines');
      const options = { directory: place, root: ROOT, clusterName: 'designs', nodes, diskMib };
      machines = await startContainerCluster({ ...options, progress: log });
    });

    afterAll(async () => {
      await machines?.stop();
      rmSync(directory, { recursive: true, force: true });
    });

    test.for([...names])(
      '%s recovers after a planned move and after the loss of its node',
      async (name, { skip, onTestFailed }) => {
        const tried = designs.get(name)!;
        const missing = missingPrograms(tried.trial.needs);
        if (missing.length > 0) skip(`${missing.join(', ')} are not installed`);
        await deployExample(machines, { ...tried, progress: log });
        const sinceMs = Date.now();
        onTestFailed(async () => {
          const { events } = await clientOf(machines.record.members[0]!).history({
            sinceMs,
            untilMs: Date.now(),
          });
          const lines = events.map(
            ({ atMs, from, message, fields }) => `${atMs} ${from}: ${message} ${JSON.stringify(fields)}`,
          );
          console.error(lines.join('\n'));
        });
        // This rejects unless the client gets responses again after each of the two events.
        const { movedMs, killedMs } = await measureDowntime(machines, tried, log);
        await undeployExample(machines, tried);
        log(`${name}: moved ${movedMs} ms, lost ${killedMs} ms`);
        expectNoDetours(await eventsSince(machines, sinceMs));
      },
    );
  });
}

async function eventsSince({ record }: ContainerCluster, sinceMs: number): Promise<TypedEvent[]> {
  const { events } = await clientOf(record.members[0]!).history({ sinceMs, untilMs: Date.now() });
  const all: readonly ClusterEvent[] = events;
  return all.filter(isTypedEvent);
}

/**
 * Checks for the causes of a long outage, because its length depends on the host's load. No operation may fail or time
 * out during the planned move, and only the node whose power is cut may be lost.
 */
function expectNoDetours(events: readonly TypedEvent[]): void {
  const timeline = events.map((each) => `${new Date(each.atMs).toISOString()} ${eventText(each)}`).join('\n');
  const move = events.slice(
    0,
    events.findIndex(({ event }) => event === 'member-lost'),
  );
  const failed = move.filter((each) => each.event === 'operation-ended' && each.fields.failed);
  expect(failed.map(eventText), timeline).toEqual([]);
  const lost = events.flatMap((each) => (each.event === 'member-lost' ? [each.fields.node] : []));
  expect(new Set(lost).size, timeline).toBe(1);
}
