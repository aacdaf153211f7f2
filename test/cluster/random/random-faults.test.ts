// @module-tag soak

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  clientOf,
  failResource,
  killNode,
  pauseNode,
  resumeNode,
} from '../../../packages/programs/lab/src/dev-faults.ts';
import {
  findOverlappingInstances,
  ServicePoller,
} from '../../../packages/programs/lab/src/service-poller.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { randomNumbers } from './random-numbers.ts';

/** How long random faults are injected. */
const DURATION_MS = Number(process.env.HOLDFAST_FAULT_SECONDS ?? 60) * 1000;

/** The default run always has the same faults. A run with an explicit duration explores others. */
const SEED = Number(
  process.env.HOLDFAST_SEED ?? (process.env.HOLDFAST_FAULT_SECONDS ? Date.now() % 1_000_000 : 987_852),
);

describe('random faults', () => {
  let cluster: LoopbackCluster;
  let poller: ServicePoller;

  beforeAll(async () => {
    cluster = await startLoopbackCluster({
      settings: SHIPPED_TIMING,
      example: join(ROOT, 'examples/first-cluster'),
      restartDelayMs: 1_000,
    });
    poller = new ServicePoller({ endpoint: cluster.record.endpoint });
    poller.start();
  });

  afterAll(async () => {
    await poller?.stop();
    await cluster?.close();
  });

  const settled = (timeoutMs: number): Promise<boolean> =>
    until('the cluster to settle', timeoutMs, async () => {
      const status = await clientOf(cluster.record.members[0]!).status({ timeoutMs: 1_000 });
      const online = status.nodes.every((node) => node.state === 'online');
      const running = status.resources.every((resource) => resource.role === 'Started');
      if (online && running && status.resources.length > 0) return true;
      throw new Error(JSON.stringify(status).slice(0, 4000));
    });

  test(
    `for ${DURATION_MS / 1000} s never cause two instances or a daemon failure, and the cluster recovers`,
    async () => {
      await settled(60_000);
      const random = randomNumbers(SEED);
      const { record } = cluster;
      const trail: string[] = [];
      const faults: Readonly<Record<string, (name: string) => unknown>> = {
        kill: (name) => killNode(record, name),
        pause: async (name) => {
          pauseNode(record, name);
          await pause(500 + random() * 4_000);
          resumeNode(record, name);
        },
        cut: async (name) => {
          await cluster.cut(cluster.machine(name));
          await pause(500 + random() * 4_000);
          await cluster.heal(cluster.machine(name));
        },
        fail: () => failResource(record, random() < 0.5 ? 'web' : 'endpoint'),
      };
      const endMs = performance.now() + DURATION_MS;
      while (performance.now() < endMs) {
        const kind = Object.keys(faults)[Math.floor(random() * 4)]!;
        const member = record.members[Math.floor(random() * record.members.length)]!;
        trail.push(`${kind} ${member.name}`);
        try {
          await faults[kind]!(member.name);
        } catch (error) {
          // The target of the fault is currently down.
          trail.push(`  ${error instanceof Error ? error.message : error}`);
        }
        await pause(random() * 5_000);
      }
      for (const member of record.members) {
        await until(`the heal of ${member.name}`, 60_000, async () => {
          await cluster.heal(cluster.machine(member.name));
          return true;
        });
      }
      console.log(`seed ${SEED}: ${trail.filter((line) => !line.startsWith(' ')).join(', ')}`);
      // A service that was killed during its start is retried only after a backoff.
      await settled(180_000);
      const violations = join(record.dataDirectory, 'web', 'violations');
      expect(existsSync(violations) ? readFileSync(violations, 'utf8') : '').toBe('');
      expect(findOverlappingInstances(poller.samples)).toEqual([]);
      for (const member of record.members) {
        const lines = readFileSync(member.logFile, 'utf8').split('\n');
        expect(lines.filter((line) => line.includes('"daemon-failed"'))).toEqual([]);
      }
    },
    DURATION_MS + 360_000,
  );
});
