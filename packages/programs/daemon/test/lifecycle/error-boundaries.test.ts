// @module-tag system

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AlertDispatcher, IncidentManager } from '@holdfast/alerts';
import { ControlClient } from '@holdfast/client';
import { EarlyWarningMonitor } from '@holdfast/early-warning';
import { History } from '@holdfast/history';
import { DowntimeMeter } from '@holdfast/metrics';
import { ClusterNode } from '@holdfast/node';
import { warningsOf } from '@holdfast/protocol';
import { REQUEST_HANDLERS } from '@holdfast/requests';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseLocalConfiguration } from '../../src/configuration/local-configuration.ts';
import { WatchStreams } from '../../src/control/watch-streams.ts';
import { DrbdWatcher } from '../../src/drbd/drbd-watcher.ts';
import { Daemon } from '../../src/lifecycle/daemon.ts';
import { GOSSIP_TOPICS } from '../../src/lifecycle/gossip-topics.ts';
import { hostAdapters } from '../../src/lifecycle/host-adapters.ts';
import { networkAdapters } from '../../src/lifecycle/network-adapters.ts';

function fail(): never {
  throw new TypeError('injected');
}

/** Starts a cluster of one node in this process. */
async function startCluster(): Promise<{ client: ControlClient; fatal: unknown[] }> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-daemon-'));
  const socket = join(directory, 's');
  const links = [`127.0.0.1:${11_000 + (process.pid % 9000)}`];
  const settings = { name: 'n1', stateDir: join(directory, 'state'), socket, links };
  const stopped = Promise.withResolvers<number>();
  const fatal: unknown[] = [];
  const none = new URL('file:///none');
  const daemon = new Daemon({
    configuration: parseLocalConfiguration(JSON.stringify(settings), 'test'),
    adapters: {
      ...networkAdapters(GOSSIP_TOPICS),
      ...hostAdapters({ policyWorker: none, accessWorker: none, checkWorker: none }),
      createCore: (options) => new ClusterNode(options, REQUEST_HANDLERS),
    },
    logger: { log: () => undefined, flush: () => undefined, reopen: () => undefined, problem: undefined },
    onStopped: stopped.resolve,
    onFatal: (error) => fatal.push(error),
  });
  await daemon.start();
  onTestFinished(async () => {
    vi.restoreAllMocks();
    daemon.shutdown();
    await stopped.promise;
    rmSync(directory, { recursive: true });
  });
  const client = new ControlClient({ socketPath: socket, origin: 'test' });
  await client.init({ clusterName: 'test' });
  await vi.waitFor(async () => expect((await client.status()).leader).toBe('n1'), 20_000);
  return { client, fatal };
}

test('exceptions in all side features at once leave the node running, and are reported and open an incident', async () => {
  vi.spyOn(AlertDispatcher.prototype, 'onEvent').mockImplementation(fail);
  vi.spyOn(DowntimeMeter.prototype, 'observe').mockImplementation(fail);
  vi.spyOn(DrbdWatcher.prototype, 'onActivity').mockImplementation(fail);
  vi.spyOn(EarlyWarningMonitor.prototype, 'warnings').mockImplementation(fail);
  vi.spyOn(History.prototype, 'configured').mockImplementation(fail);
  vi.spyOn(WatchStreams.prototype, 'activity').mockImplementation(fail);
  vi.spyOn(WatchStreams.prototype, 'event').mockImplementation(fail);
  vi.spyOn(IncidentManager.prototype, 'onEvent').mockImplementationOnce(fail);
  const { client, fatal } = await startCluster();
  const pairs = [{ id: 'delay', name: 'incident-delay', value: '0s' }];
  const value = { id: 'options', rules: [], pairs };
  await client.change({
    check: 'none',
    change: { operations: [{ kind: 'put', entity: { kind: 'options', value } }] },
  });
  await vi.waitFor(async () => {
    const status = await client.status();
    const failed = warningsOf(status).flatMap(({ code, cause }) => (code === 'PART_FAILED' ? [cause] : []));
    expect(failed.sort()).toEqual([
      'alerts',
      'early warnings',
      'incidents',
      'metrics',
      'the DRBD watcher',
      'the history',
      'the status stream',
      'the thread of the policy engine',
    ]);
    expect(status.incidents?.map(({ code }) => code)).toContain('PART_FAILED');
  }, 20_000);
  expect(fatal).toEqual([]);
});
