// @module-tag soak
// @module-tag slow
// @module-tag load

import { readFileSync } from 'node:fs';
import type { ConfigurationChange, HoldfastError } from '@holdfast/model';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DevNode } from '../../../packages/libraries/admin/src/dev-cluster/dev-layout.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { pause, until } from '../../harness/timing.ts';
import { largeChange } from './large-change.ts';

/** The detection timeout. A change this large takes seconds on a busy host, and must not cause a suspicion. */
const DETECTION_MS = 4000;
/** With a description of 4.5 KB per resource the change is 20 MB, the size of four requests. */
const LARGE = { resources: 4000, description: 'd'.repeat(4500) };

interface LogRecord {
  readonly event: string;
  readonly durationMs?: number;
}

const ALARMS: ReadonlySet<string> = new Set([
  'peer-suspected',
  'peer-unreachable',
  'peer-lost',
  'leader-changed',
  'member-lost',
  'link-down',
  'message-refused',
]);

function logOf(member: DevNode): LogRecord[] {
  // Skip the last line, which may be incomplete.
  const lines = readFileSync(member.logFile, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as LogRecord);
}

function change(resources: number, description: string): { readonly change: ConfigurationChange } {
  return { change: largeChange(resources, description) as unknown as ConfigurationChange };
}

describe('a configuration with thousands of resources', () => {
  let cluster: LoopbackCluster;
  let members: readonly DevNode[];

  beforeAll(async () => {
    const settings = { detectionTimeoutMs: DETECTION_MS, logLevel: 'debug' };
    cluster = await startLoopbackCluster({ settings });
    members = cluster.record.members;
  });
  afterAll(() => cluster?.close());

  /** Returns the three nodes, with the leader first. */
  async function byRole(): Promise<readonly [DevNode, DevNode, DevNode]> {
    const { leader } = await clientOf(members[0]!).status({ timeoutMs: 30_000 });
    const others = members.filter(({ name }) => name !== leader);
    return [members.find(({ name }) => name === leader)!, others[0]!, others[1]!];
  }

  /** Makes a change, checks that no node is suspected, and returns each node's longest event loop stall. */
  async function changeQuietly(via: DevNode, resources: number, description: string): Promise<number[]> {
    const before = members.map((member) => logOf(member).length);
    await clientOf(via).change(change(resources, description), { timeoutMs: 60_000 });
    await pause(2 * DETECTION_MS);
    return members.map((member, at) => {
      const newRecords = logOf(member).slice(before[at]);
      expect(newRecords.filter(({ event }) => ALARMS.has(event))).toEqual([]);
      const busyMs = newRecords
        .filter(({ event }) => event === 'main-loop-busy')
        .map((each) => each.durationMs ?? 0);
      return Math.round(Math.max(0, ...busyMs));
    });
  }

  test('can be changed through each node and read through the others without a node being suspected', async () => {
    const [leader, ...others] = await byRole();
    for (const [at, via] of [leader, ...others].entries()) {
      const busyMs = await changeQuietly(via, 1000, `via ${via.name}`);
      console.log(
        `1000 resources through ${at === 0 ? 'the leader' : via.name}: busy ${busyMs.join(', ')} ms`,
      );
      for (const reader of members) {
        const text = JSON.stringify(await clientOf(reader).configuration({ timeoutMs: 30_000 }));
        expect(text.split(`via ${via.name}`)).toHaveLength(1001);
      }
    }
  });

  test('of 20 MB is committed as one change through a follower', async () => {
    const [leader, via, reader] = await byRole();
    const beganMs = performance.now();
    const busyMs = await changeQuietly(via, LARGE.resources, LARGE.description);
    const tookMs = Math.round(performance.now() - beganMs - 2 * DETECTION_MS);
    console.log(`20 MB through ${via.name}: ${tookMs} ms; main loops busy at most ${busyMs.join(', ')} ms`);
    for (const member of [reader, leader]) {
      const text = JSON.stringify(await clientOf(member).configuration({ timeoutMs: 30_000 }));
      expect(text.split(LARGE.description)).toHaveLength(LARGE.resources + 1);
    }
    // A follower serves the leader's last status report, and reports of this size are seconds apart.
    const status = await until('a report with the new resources', 60_000, async () => {
      const now = await clientOf(reader).status({ timeoutMs: 30_000 });
      return now.resources.length >= LARGE.resources && now;
    });
    expect(status.nodes.every(({ state }) => state === 'online')).toBe(true);
    expect(status.resources).toHaveLength(LARGE.resources);
  });

  test('is rejected above the size limit, and nothing of it is applied', async () => {
    const [, via, reader] = await byRole();
    const codes: string[] = [];
    for (const [resources, length] of [
      [4000, 11_000],
      [1, 5_000_000],
    ] as const) {
      await clientOf(via)
        .change(change(resources, 'x'.repeat(length)), { timeoutMs: 60_000 })
        .catch((error: HoldfastError) => codes.push(error.code));
    }
    expect(codes).toEqual(['CONFIG_TOO_LARGE', 'REQUEST_TOO_LARGE']);
    const text = JSON.stringify(await clientOf(reader).configuration({ timeoutMs: 30_000 }));
    expect(text).not.toContain('xxxxxxxx');
  });
});
