import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { NamespaceCluster } from '../namespaces/namespace-cluster.ts';
import { until } from '../namespaces/run-command.ts';
import { namespacesSkipReason } from '../namespaces/skip-reason.ts';
import { DatabaseCluster } from './database-cluster.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';
import { WriteObserver } from './write-observer.ts';

/**
 * An event to test: the primary's server is killed (`server`), its node loses power (`power`), an operator triggers a
 * switchover (`switch`), or all cluster daemons are killed (`daemons`).
 */
export type DatabaseEvent = 'server' | 'power' | 'switch' | 'daemons';

const EVENTS: readonly DatabaseEvent[] = ['server', 'power', 'switch', 'daemons'];
const USUAL: readonly DatabaseEvent[] = ['server', 'power', 'switch'];
const LONGEST_MS = 2_400_000;
/** The directory of Debian's resource agents. */
export const AGENTS = '/usr/lib/ocf/resource.d/heartbeat';

export interface DatabaseCase {
  readonly database: ReplicatedDatabase;
  /** Files that must exist, or the tests are skipped. */
  readonly needs: readonly string[];
  /** The events tested in every run. HOLDFAST_EVENTS=all tests all. @default all except `daemons` */
  readonly events?: readonly DatabaseEvent[];
  /** Makes the failover harder, for example by delaying a replica, just before the server is killed. */
  readonly handicap?: (room: NamespaceCluster, promoted: string) => Promise<void>;
}

/** Defines tests that take a database through failures and a switchover while clients write. */
export function testDurability(
  name: string,
  { database, needs, events = USUAL, handicap }: DatabaseCase,
): void {
  const missing = needs.find((path) => !existsSync(path));
  const isLeftOut = (event: DatabaseEvent) =>
    process.env.HOLDFAST_EVENTS !== 'all' && !events.includes(event);
  const reason =
    namespacesSkipReason() ??
    (missing === undefined ? undefined : `${missing} is not installed`) ??
    (EVENTS.every(isLeftOut) ? 'it takes minutes (npm run test:soak)' : undefined);
  if (reason) console.warn(`${name}: skipped, ${reason}`);

  describe.skipIf(reason)(`${name} under continuous writes`, () => {
    let databases: DatabaseCluster;
    let observer: WriteObserver | undefined;

    beforeAll(async () => {
      databases = new DatabaseCluster(database);
      await databases.open();
      if (database.writable) observer = new WriteObserver(databases.room.machines, database);
    }, 180_000);

    afterAll(async () => {
      observer?.stop();
      await databases.close();
    }, 30_000);

    afterEach((context) => {
      if (context.task.result?.state === 'fail') console.error(databases.room.logs(60));
    });

    function expectNoSecondWriter(): void {
      if (!observer) return;
      expect(observer.answers).toBeGreaterThan(0);
      expect(observer.overlaps()).toEqual([]);
    }

    test.skipIf(isLeftOut('daemons'))(
      'keeps serving while all daemons are down, and is not restarted when they return',
      async () => {
        const { room } = databases;
        let first = '';
        let pid = '';
        const { lost } = await databases.underWriteLoad(async (promoted) => {
          first = promoted;
          pid = await databases.serverPid(promoted);
          await Promise.all(room.machines.map((machine) => machine.signalDaemon('KILL')));
          await until('a write', 20_000, () => databases.queryPrimary(database.write.statement(0)));
          for (const machine of room.machines) machine.startDaemon();
          for (const machine of room.machines) await machine.awaitDaemon(60_000);
          expect(await databases.ready()).toBe(promoted);
        });
        expect(lost).toEqual([]);
        expect(await databases.serverPid(first)).toBe(pid);
        expect(room.power.executed).toEqual([]);
        expectNoSecondWriter();
      },
      LONGEST_MS,
    );

    test.skipIf(isLeftOut('server'))(
      "keeps every acknowledged write when the primary's server is killed",
      async () => {
        let first = '';
        const { lost } = await databases.underWriteLoad(async (promoted) => {
          first = promoted;
          await handicap?.(databases.room, promoted);
          await databases.killServer(promoted);
        });
        expect(lost).toEqual([]);
        expectNoSecondWriter();
        await databases.repair(first);
        await databases.ready();
      },
      LONGEST_MS,
    );

    test.skipIf(isLeftOut('power'))(
      "keeps every acknowledged write when the primary's node loses power and rejoins as a replica",
      async () => {
        const { room } = databases;
        let first = '';
        const { lost } = await databases.underWriteLoad(async (promoted) => {
          first = promoted;
          await room.powerOff(room.machine(promoted));
          database.afterPowerLoss?.(room.machine(promoted));
        });
        expect(lost).toEqual([]);
        await databases.repair(first);
        expect((await databases.roles()).get(first)).toBe(databases.expectedRoles.at(-1));
        expectNoSecondWriter();
      },
      LONGEST_MS,
    );

    test.skipIf(isLeftOut('switch'))(
      'keeps every acknowledged write in a switchover, and stops on request',
      async () => {
        const { room } = databases;
        let first = '';
        const { lost } = await databases.underWriteLoad(async (promoted) => {
          first = promoted;
          await room.machine(promoted).holdfast(`node standby ${promoted}`);
          await until('another promoted copy', 90_000, async () => {
            const next = await databases.promoted();
            return next !== undefined && next !== promoted;
          });
          await room.machine(promoted).holdfast(`node online ${promoted}`);
        });
        expect(lost).toEqual([]);
        expectNoSecondWriter();
        await databases.repair(first);
        await room.machine(first).holdfast(`resource stop --wait 0 ${database.resource}`);
        await until('the end of all copies', databases.recoveryMs, async () => {
          const roles = [...(await databases.roles()).values()];
          return roles.every((role) => role === 'Stopped');
        });
      },
      LONGEST_MS,
    );
  });
}
