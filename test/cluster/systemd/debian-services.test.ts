// @module-tag soak
// @module-tag exclusive

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  installedMachinesSkipReason,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { scaled, until } from '../../harness/timing.ts';
import { COMMON_SERVICES, type DebianService, FURTHER_SERVICES } from './debian-services.ts';
import { isClean, UnitPair } from './unit-pair.ts';

/** The limit for a recovery, beyond the service's own start. */
const RECOVERY_MS = 5000;
/** The limit for noticing a failure. A service without `Type=notify` may also count as running while it starts. */
const DETECTION_MS = 1000;
/** The `TimeoutStopSec` of nginx. */
const SHORTEST_UNIT_TIMEOUT_MS = 5000;
/** Long enough for the shutdown of a database. */
const STOP_TIMEOUT_MS = 7000;

/** Makes a process deaf to every signal that it handles. systemd would thaw the unit's own group when it stops it. */
function freeze(controlGroup: string, pid: number): void {
  const frozen = join(controlGroup, 'frozen');
  mkdirSync(frozen);
  writeFileSync(join(frozen, 'cgroup.freeze'), '1');
  writeFileSync(join(frozen, 'cgroup.procs'), String(pid));
}

const reason = installedMachinesSkipReason();
if (reason) console.warn(`Debian's services: skipped, ${reason}`);

describe.skipIf(reason)("Debian's services on two hosts at the default timing", () => {
  const pair = new UnitPair();
  const figures: Record<string, Record<string, number>> = {};

  beforeAll(() => pair.form());

  afterAll(async () => {
    console.table(figures);
    await pair.close();
  });

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
  });

  function survey(service: DebianService): void {
    const { unit, server = unit, before = [], file } = service;
    const row: Record<string, number> = {};
    let ownStartMs = 0;
    let active: SystemdContainer;

    const answers = (ip = VIRTUAL_IP) =>
      pair.network.run('sh', '-c', `ip=${ip}; ${service.client}`).then(
        () => true,
        () => false,
      );

    /** Waits until a process that is not one of `former` serves clients, and checks the status meanwhile. */
    async function recovery(former: readonly number[]): Promise<number> {
      const sinceMs = performance.now();
      const witness = pair.otherThan(active);
      let cleanSinceMs: number | undefined;
      let cleanMs = 0;
      const holder = await until(`the recovery of ${unit}`, 60_000, async () => {
        const [host] = pair.hostsOf(server);
        const isNew = host && !pair.processesOf(host, server).some((pid) => former.includes(pid));
        const wasClean = isClean(await pair.status(witness));
        const askedMs = performance.now();
        const isServed = await answers();
        cleanSinceMs = wasClean && !isServed ? (cleanSinceMs ?? askedMs) : undefined;
        cleanMs = Math.max(cleanMs, askedMs - (cleanSinceMs ?? askedMs));
        return isServed && isNew && host;
      });
      expect(cleanMs, 'a clean status during the outage').toBeLessThan(scaled(DETECTION_MS) + ownStartMs);
      row['clean ms'] = Math.max(row['clean ms'] ?? 0, Math.round(cleanMs));
      active = holder;
      return Math.round(performance.now() - sinceMs);
    }

    /** Defines a test that starts from a clean status, and in which the service must never run twice. */
    function trial(name: string, column: string, fault: (processes: number[]) => Promise<number>): void {
      test(name, async () => {
        await pair.settle();
        active = await until('the service', 60_000, async () => (await answers()) && pair.hostsOf(server)[0]);
        const ranTwice = pair.watchInstances(server);
        row[column] = await fault(pair.processesOf(active, server));
        expect(ranTwice()).toBe(false);
      });
    }

    beforeAll(async () => {
      figures[unit] = row;
      await pair.onBoth(`systemctl disable ${[unit, ...before].join(' ')}\n${service.setUp ?? ''}`);
      // The first start of a service may create its data, so the second one is measured.
      const m1 = pair.machine('m1');
      const stop = `systemctl stop ${[server, unit, ...before].join(' ')}`;
      await pair.onBoth(`systemctl start ${unit} && ${stop}`);
      const sinceMs = performance.now();
      await m1.type(`systemctl start ${unit}`);
      await until(`the start of ${unit}`, 60_000, () => answers(addressOf('public', 1)));
      ownStartMs = Math.round(performance.now() - sinceMs);
      row['own start ms'] = ownStartMs;
      expect(await m1.type(`systemctl show -P Type ${unit} && ${stop}`)).toBe(`${service.type}\n`);
      await pair.manage([...before, unit], STOP_TIMEOUT_MS);
      await pair.settle();
    });

    afterAll(() => pair.unmanage());

    trial('recovers from a kill of its main process', 'kill ms', async (processes) => {
      process.kill(processes[0]!, 'SIGKILL');
      const outageMs = await recovery(processes);
      expect(outageMs).toBeLessThan(scaled(RECOVERY_MS) + ownStartMs);
      return outageMs;
    });

    trial('moves away from a broken configuration', 'broken ms', async (processes) => {
      const broken = active;
      // Postfix waits for 2 s before it reads a file that has just been changed.
      await broken.type(
        `file=${file}; cp -p $file /root/intact; ${service.damage}; touch -cd '-1 min' $file`,
      );
      try {
        process.kill(processes[0]!, 'SIGKILL');
        const outageMs = await recovery(processes);
        expect(active.name).not.toBe(broken.name);
        expect(outageMs).toBeLessThan(scaled(RECOVERY_MS) + ownStartMs);
        return outageMs;
      } finally {
        await broken.type(`cp -p /root/intact ${file}`);
      }
    });

    trial('moves on request', 'move ms', async (processes) => {
      const [target, fenced] = [pair.otherThan(active), pair.power.executed.length];
      const outageMs = await pair.move(target, () => recovery(processes));
      expect([active.name, pair.power.executed.length]).toEqual([target.name, fenced]);
      expect((await pair.status()).failures).toEqual([]);
      return outageMs;
    });

    trial('moves although its stop hangs', 'hang ms', async (processes) => {
      const [target, fenced] = [pair.otherThan(active), pair.power.executed.length];
      freeze(pair.controlGroup(active, server), processes[0]!);
      const sinceMs = performance.now();
      await pair.move(target, () =>
        until('the other node', 60_000, async () => pair.hostsOf(server)[0] === target && (await answers())),
      );
      const outageMs = Math.round(performance.now() - sinceMs);
      // Either systemd has killed the service after the unit's own timeout, or the node was fenced.
      row.fencings = pair.power.executed.length - fenced;
      expect(outageMs, 'the length of the hang').toBeGreaterThan(SHORTEST_UNIT_TIMEOUT_MS);
      expect(row.fencings).toBeLessThanOrEqual(1);
      return outageMs;
    });

    trial('moves in a reboot of its node', 'reboot ms', async (processes) => {
      const [leaving, fenced] = [active, pair.power.executed.length];
      const [outageMs] = await Promise.all([recovery(processes), pair.shutDown(leaving)]);
      expect([active.name, pair.power.executed.length]).toEqual([pair.otherThan(leaving).name, fenced]);
      return outageMs;
    });
  }

  describe.each(COMMON_SERVICES)('$unit', survey);
  describe('further', () => {
    describe.each(FURTHER_SERVICES)('$unit', survey);
  });
});
