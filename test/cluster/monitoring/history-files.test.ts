// @module-tag soak

import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { ownAddress } from '../../harness/loopback/loopback-addresses.ts';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { until } from '../../harness/timing.ts';

describe.runIf(CAN_RUN_AS_UNIT)('the history files of a node', () => {
  const LISTEN = ownAddress();
  let daemon = new UnitDaemon({ listen: LISTEN });
  const history = join(daemon.folder, 'state/history');

  afterAll(() => daemon.destroy());

  /** Kills the daemon as a power failure would, applies `damage` to its files and restarts it. */
  async function restart(damage: () => void): Promise<void> {
    const ended = new Promise((resolve) => daemon.process.once('exit', resolve));
    daemon.process.kill('SIGKILL');
    await ended;
    rmSync(daemon.socket, { force: true });
    damage();
    daemon = new UnitDaemon({ listen: LISTEN, folder: daemon.folder });
    await daemon.ready();
    // Use `--wait`, because the plain status contains the word "online" before the node is online.
    expect(daemon.holdfast(['status', '--wait', 'n1=online', '--within', '30'])).toMatchObject({ code: 0 });
  }

  test('survive a restart, and corruption loses only the damaged records', async () => {
    await daemon.initCluster();
    for (const value of ['10s', '20s'])
      expect(daemon.holdfast(['configure', 'property', `cluster-delay=${value}`])).toMatchObject({ code: 0 });
    await until('both versions', 10_000, () => daemon.holdfast(['history', '--all']).stdout.includes('=20s'));
    await restart(() => {
      const [file = ''] = readdirSync(history).filter((name) => name.startsWith('versions-'));
      const path = join(history, file);
      truncateSync(path, readFileSync(path).length - 20);
      writeFileSync(join(history, 'events-00000001.log'), Buffer.alloc(5000, 7));
      writeFileSync(join(history, 'events-00000002.log.gz'), 'no gzip');
    });
    const { stdout } = daemon.holdfast(['history', '--all']);
    expect(stdout).toContain('cluster-delay=10s');
    expect(stdout).toContain('n1 became the leader (term 3)');
    expect(daemon.holdfast(['configure', 'property', 'cluster-delay=30s'])).toMatchObject({ code: 0 });
    await until('the next version', 10_000, () =>
      daemon.holdfast(['configure', 'versions']).stdout.includes('30s'),
    );
  });

  test('can be unwritable: the daemon still starts and works, and logs a warning', async () => {
    await restart(() => {
      rmSync(history, { recursive: true });
      writeFileSync(history, 'a file');
    });
    for (const value of ['40s', '50s'])
      expect(daemon.holdfast(['configure', 'property', `cluster-delay=${value}`])).toMatchObject({ code: 0 });
    expect(daemon.holdfast(['history'])).toMatchObject({ code: 0 });
    await until('the warning', 10_000, () => readFileSync(daemon.logFile, 'utf8').includes('"history-lost"'));
    rmSync(history);
    expect(daemon.holdfast(['configure', 'property', 'cluster-delay=60s'])).toMatchObject({ code: 0 });
    await until('new history', 10_000, () => daemon.holdfast(['history']).stdout.includes('=60s'));
  });
});
