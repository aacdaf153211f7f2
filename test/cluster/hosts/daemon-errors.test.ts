// @module-tag soak

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { warningsOf } from '@holdfast/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`errors in a daemon: skipped, ${reason}`);

/** Loaded into the daemon. SIGUSR2 throws in two background tasks, and SIGWINCH makes every step of the core throw. */
const SABOTEUR = `
process.on('SIGUSR2', () => {
  void Promise.reject(new Error('rejected on purpose'));
  throw new Error('thrown on purpose');
});
process.on('SIGWINCH', () => {
  const { max } = Math;
  Math.max = (...values) => {
    const error = new Error('broken on purpose');
    if (error.stack.split('\\n')[2].includes('.step ')) throw error;
    return max(...values);
  };
});`;

describe.skipIf(reason)('an exception in a daemon', () => {
  const cluster = new NamespaceCluster();
  const signal = (name: string) => {
    const pid = readFileSync(join(cluster.machine('m3').options.directory, 'holdfastd.pid'), 'utf8').trim();
    return cluster.machine('m3').exec('kill', `-${name}`, pid);
  };
  const textsOf = async (code: string) =>
    warningsOf(await cluster.status()).flatMap((each) => (each.code === code ? each.text : []));
  const incidents = async () => (await cluster.status()).incidents ?? [];

  beforeAll(async () => {
    await cluster.open(3);
    await cluster.configure(`${baseConfiguration(cluster)}\nproperty incident-delay=1s`);
    const saboteur = join(cluster.directory, 'saboteur.cjs');
    writeFileSync(saboteur, SABOTEUR);
    const machine = cluster.machine('m3');
    await machine.signalDaemon('TERM');
    await until('the exit', 60_000, () => !machine.daemonRuns());
    machine.startDaemon(undefined, ['env', `NODE_OPTIONS=--require=${saboteur}`]);
    await cluster.settled();
  });

  afterAll(() => cluster.close());

  test('outside the node core is reported by the other nodes, and opens an incident', async () => {
    await signal('USR2');
    await until('the incident', 30_000, async () =>
      (await incidents()).some(({ code }) => code === 'PART_FAILED'),
    );
    expect(await textsOf('PART_FAILED')).toEqual([expect.stringMatching(/on m3 \(.* on purpose\)/)]);
    await cluster.settled();
    expect(cluster.power.executed).toEqual([]);
  });

  test('in the node core ends it, and the status, the incident and the history say why', async () => {
    cluster.power.keepsOff.add('m3');
    await signal('WINCH');
    const incident = await until('the incident', 60_000, async () =>
      (await incidents()).find(({ code }) => code === 'NODE_DOWN'),
    );
    expect(JSON.stringify(incident)).toContain('broken on purpose');
    expect(await textsOf('DAEMON_EXITED')).toEqual(['The daemon of m3 has exited: broken on purpose']);
    expect(await cluster.machine('m2').holdfast('history')).toContain(
      'the daemon of m3 exited: broken on purpose',
    );
  });
});
