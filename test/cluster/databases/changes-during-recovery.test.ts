// @module-tag soak

import { existsSync } from 'node:fs';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';
import { WriteObserver } from './fixtures/write-observer.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`changes during a recovery: skipped, ${reason}`);

/** A request to a healthy node. `serial` differs with each call, so that no change is empty. */
type Request = (machine: Machine, serial: number) => Promise<unknown>;
type Fault = 'crash' | 'power loss';

/** Returns the primitive with the operations that `db create` gives it. */
function database({ parameters = '', monitorSeconds = 30 } = {}): string {
  const bindir = process.env.HOLDFAST_POSTGRES ? `bindir=${PROGRAMS}` : '';
  return `primitive pg ocf:holdfast:postgres params pgdata=/srv/pg/data ${bindir} ${parameters} \
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=${monitorSeconds}s on-fail=demote \
  op start timeout=60s op stop timeout=120s op promote timeout=60s op demote timeout=120s`;
}

const spare = (serial: number) =>
  `primitive spare ocf:heartbeat:Dummy params fake=${serial} meta target-role=Stopped`;

/** The defaults are those that `cluster init` writes. */
const CONFIGURATION = `
rsc_defaults resource-stickiness=1 start-retry-interval=10s monitor-retries=1
${database()}
clone pgs pg meta promotable=true notify=true
colocation address-with-primary inf: vip pgs:Promoted
order primary-first inf: pgs:promote vip:start
${spare(0)}
`;

/** Replaces one object. The command line would take too long to meet a recovery at its start, or at a high rate. */
async function edit({ client }: Machine, statement: string): Promise<void> {
  const { configuration } = await client.configuration();
  const draft = new ConfigurationDraft(configuration);
  draft.update(readStatements(statement, { source: 'edit' }));
  await client.change({ change: changeToJson(diffConfigurations(configuration, draft.configuration())) });
}

const editSpare: Request = (machine, serial) => edit(machine, spare(serial));
const editTimeout: Request = (machine, serial) => edit(machine, database({ monitorSeconds: 30 + serial }));
const cleanUp: Request = ({ client }) => client.cleanup();
const setAttribute: Request = ({ client, name }, serial) =>
  client.attribute({ node: name, name: 'note', value: String(serial), lifetime: 'forever' });
const reload: Request = ({ client, name }) => client.reload({ resource: 'pg', node: name });

const STEADY_REQUESTS: readonly { what: string; fault: Fault; pauseMs: number; request: Request }[] = [
  { what: 'edits of another resource', fault: 'power loss', pauseMs: 1000, request: editSpare },
  { what: 'edits of another resource', fault: 'power loss', pauseMs: 100, request: editSpare },
  { what: 'changes of a node attribute', fault: 'power loss', pauseMs: 250, request: setAttribute },
  { what: 'reloads', fault: 'power loss', pauseMs: 500, request: reload },
  { what: 'cleanups', fault: 'power loss', pauseMs: 1000, request: cleanUp },
  { what: 'cleanups', fault: 'crash', pauseMs: 1000, request: cleanUp },
  { what: "edits of the monitor's timeout", fault: 'crash', pauseMs: 1000, request: editTimeout },
];

/** Each edit replaces the whole primitive, so a case after the last one would restart the servers too. */
const SINGLE_EDITS = [
  { what: "the monitor's timeout", statement: database({ monitorSeconds: 20 }) },
  { what: 'a reloadable parameter', statement: database({ parameters: 'disposable=settings' }) },
  { what: 'a parameter that needs a restart', statement: database({ parameters: 'logfile=/srv/pg/log' }) },
];

describe.skipIf(reason)('a PostgreSQL database whose cluster is changed during a recovery', () => {
  const databases = new DatabaseCluster({ ...holdfastPostgres, configuration: CONFIGURATION });
  const { cluster } = databases;
  let observer: WriteObserver | undefined;
  let serial = 0;

  const healthyBeside = (promoted: string) =>
    cluster.machines.find(({ name }) => name !== promoted) as Machine;

  /** Sends requests until `signal` is aborted, and returns how many were accepted. An election refuses some. */
  async function repeat(send: () => Promise<unknown>, pauseMs: number, signal: AbortSignal): Promise<number> {
    let accepted = 0;
    while (!signal.aborted) {
      const [answer] = await Promise.allSettled([send(), pause(pauseMs)]);
      if (answer.status === 'fulfilled') accepted++;
    }
    return accepted;
  }

  /** Runs `event` under writes, which must be served again, by one server and without a lost commit. */
  async function expectRecovery(event: (promoted: string) => Promise<unknown>): Promise<void> {
    const { lost } = await databases.underWriteLoad(event);
    expect(lost).toEqual([]);
    expect(observer?.answers).toBeGreaterThan(0);
    expect(observer?.overlaps()).toEqual([]);
  }

  beforeAll(async () => {
    await databases.open();
    observer = new WriteObserver(cluster.machines, holdfastPostgres);
  });

  afterAll(async () => {
    observer?.stop();
    await databases.close();
  });

  afterEach(async (context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
    for (const machine of cluster.machines) await cluster.boot(machine);
    // A fault while the former primary is rejoining would be a second one.
    await until('two synchronous replicas', databases.recoveryMs, async () => {
      const text = await cluster.machine(await databases.ready()).holdfast('db status pg');
      if (text.match(/replicating from .*; synchronous/g)?.length !== 2) throw new Error(text);
      return true;
    });
  });

  test.for(STEADY_REQUESTS)('recovers from a $fault with $what every $pauseMs ms', async (steady) => {
    const { fault, pauseMs, request } = steady;
    const ending = new AbortController();
    let accepted = Promise.resolve(0);
    try {
      await expectRecovery(async (promoted) => {
        const machine = healthyBeside(promoted);
        accepted = repeat(() => request(machine, ++serial), pauseMs, ending.signal);
        if (fault === 'crash') await databases.killServer(promoted);
        else await cluster.powerOff(cluster.machine(promoted));
      });
    } finally {
      ending.abort();
    }
    expect(await accepted).toBeGreaterThan(1);
  });

  test.for(SINGLE_EDITS)('recovers from a crash that is followed by an edit of $what', ({ statement }) =>
    expectRecovery(async (promoted) => {
      await databases.killServer(promoted);
      await until('the start of the recovery', 30_000, async () => {
        const { transition } = await cluster.status();
        return (transition && transition.state !== 'idle') || (await databases.promoted()) !== promoted;
      });
      await edit(healthyBeside(promoted), statement);
    }),
  );
});
