// @module-tag soak
// @module-tag exclusive

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { type EpisodeContext, FAULTS, PROCEDURES } from './episodes.ts';
import { type ClusterSetup, LockCheckedCluster } from './lock-checked-cluster.ts';
import { randomNumbers } from './random-numbers.ts';

const MINUTES = Number(process.env.HOLDFAST_OPERATION_MINUTES ?? 2);
const SEED = Number(process.env.HOLDFAST_SEED ?? Date.now() % 1_000_000);
const SETUPS: readonly (readonly [string, ClusterSetup])[] = [
  ['two nodes', { nodes: 2, witness: false }],
  ['three nodes', { nodes: 3, witness: false }],
  ['five nodes', { nodes: 5, witness: false }],
  ['watchdogs and a witness object', { nodes: 2, witness: true }],
];

const reason = namespacesSkipReason();
if (reason) console.warn(`random operations: skipped, ${reason}`);

describe.skipIf(reason).concurrent.each(SETUPS)(
  'an operator works during random faults: %s',
  (name, setup) => {
    const cluster = new LockCheckedCluster();
    const random = randomNumbers(SEED * 31 + name.length);
    const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;
    const type = (command: string) =>
      pick(cluster.machines.filter(({ poweredOn }) => poweredOn))
        ?.holdfast(command)
        .catch(() => undefined) ?? Promise.resolve(undefined);
    const runWithRetry = (command: string) =>
      until(command, 90_000, async () => (await pick(cluster.machines).holdfast(command)) !== undefined);

    /** Waits until the status reports every resource as running and the kernel locks confirm it. */
    async function recover(): Promise<void> {
      await runWithRetry('ticket grant main --force');
      await cluster.settled(120_000);
      await until('every lock to be held', 15_000, () => {
        if (cluster.unheldLocks().length > 0)
          throw new Error(`not running: ${cluster.unheldLocks().join(', ')}`);
        return true;
      });
    }

    async function episode(number: number): Promise<void> {
      const [procedureName, procedure] = pick(Object.entries(PROCEDURES));
      const [faultName, fault] = pick(Object.entries(FAULTS));
      const scene: EpisodeContext = {
        cluster,
        subject: pick(cluster.machines),
        victim: pick(cluster.machines),
        random,
        type,
      };
      const title = `${procedureName} (${scene.subject.name}), ${faultName} (${scene.victim.name})`;
      console.log(`${new Date().toISOString()} ${name}, seed ${SEED}, episode ${number}: ${title}`);
      await runWithRetry(`node attribute m1 set episode ${number}`);
      if (procedure.enter) await runWithRetry(procedure.enter(scene));
      const before = { resets: cluster.resets(), journal: cluster.lines('journal') };
      await Promise.all([procedure.work(scene), pause(random() * 2000).then(() => fault(scene))]);
      await cluster.repair();
      if (procedure.handsOff === 'always' || faultName === 'none')
        expect(cluster.resets(), title).toEqual(before.resets);
      if (procedure.handsOff === 'always' || (procedure.handsOff && faultName === 'none'))
        expect(cluster.lines('journal'), title).toEqual(before.journal);
      for (const command of procedure.leave?.(scene) ?? []) await runWithRetry(command);
      await recover();
      expect(cluster.lines('violations'), title).toEqual([]);
      expect(await pick(cluster.machines).holdfast('node attribute m1 show episode'), title).toContain(
        `${number}`,
      );
    }

    beforeAll(() => cluster.start(setup));
    afterAll(() => cluster.close());

    test(
      'no resource runs twice, no acknowledged change is lost, and maintenance resets and stops nothing',
      async () => {
        await recover();
        const endMs = performance.now() + MINUTES * 60_000;
        let episodes = 0;
        while (performance.now() < endMs) await episode(++episodes);
        console.log(`${name}: ${episodes} episodes, resets ${JSON.stringify(cluster.resets())}`);
        for (const { logFile } of cluster.machines)
          expect(readFileSync(logFile, 'utf8')).not.toContain('"daemon-failed"');
      },
      (MINUTES + 10) * 60_000,
    );
  },
);
