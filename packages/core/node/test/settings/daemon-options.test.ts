import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ApiRequest, CONTROL_PATHS, type DaemonView, type TypedEvent } from '@holdfast/protocol';
import { afterEach, beforeEach, vi } from 'vitest';
import { AlertDispatcher } from '../../../../monitoring/alerts/src/alert-dispatcher.ts';
import { AlertSender } from '../../../../monitoring/alerts/src/alert-sender.ts';
import { IncidentManager } from '../../../../monitoring/alerts/src/incidents/incident-manager.ts';
import { EarlyWarningMonitor } from '../../../../monitoring/early-warning/src/early-warning-monitor.ts';
import { AccessControl } from '../../../../programs/daemon/src/access/access-control.ts';
import type { AccessThread } from '../../../../programs/daemon/src/access/access-thread.ts';
import { compare, DEVICE, EPOCH_MS, ObservedCluster, PAIR, web } from './observed-cluster.ts';

// These options are read by parts of the daemon around the node core. Each test attaches that part to the leader.

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-settings-'));
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance', 'Date'],
  });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true, force: true });
});

const ignore = () => undefined;

function seenOn(cluster: ObservedCluster): DaemonView {
  const request = async (sent: ApiRequest) => {
    const id = cluster.request('n1', sent);
    cluster.run(2000, () => cluster.answers.has(id));
    return cluster.answers.get(id);
  };
  return {
    self: 'n1',
    nodes: () => PAIR.map((name) => ({ name, online: true })),
    configuration: () => cluster.host('n1').node?.configuration(),
    attributesOf: () => ({}),
    status: async () => cluster.status(),
    timeMs: () => EPOCH_MS + cluster.nowMs,
    request,
  } as unknown as DaemonView;
}

/** Returns whether an incident is open 20 seconds after a change that causes a problem. */
function opensIncident(change: (cluster: ObservedCluster) => void) {
  return async (option: string): Promise<boolean> => {
    const cluster = new ObservedCluster(`${option}\n${DEVICE}\n${web()}`);
    const seen = seenOn(cluster);
    const runner = {
      start: ignore,
      stop: async () => undefined,
      run: async () => ({ code: 0, stdout: '', stderr: '' }),
    };
    const sender = new AlertSender({ seen, clusterName: 'small', runner, builtInProgram: '/builtin' });
    const parts = { seen, publish: ignore, logger: { log: ignore } };
    const delivery = new AlertDispatcher({ ...parts, sender, isLeader: () => true, count: ignore });
    const file = join(mkdtempSync(join(directory, 'n1')), 'incidents.json');
    const manager = new IncidentManager({ ...parts, delivery, warnings: () => [], file });
    manager.start();
    manager.onEvent({
      event: 'leader-changed',
      fields: { leader: 'n1', term: cluster.status().term },
    } as TypedEvent);
    for (let second = 0; second < 25; second++) {
      if (second === 5) change(cluster);
      cluster.run(1000);
      manager.onStatus(cluster.status());
      await vi.advanceTimersByTimeAsync(1000);
    }
    delivery.stop();
    await manager.stop();
    return manager.open.length > 0;
  };
}

compare(
  (setting) => `property ${setting}`,
  [
    [
      'option incident-delay takes effect',
      'incident-delay=1min',
      opensIncident((cluster) => cluster.load('location nowhere web rule -inf: defined #uname', 0)),
      [true, false],
    ],
    [
      'option incident-warning-delay takes effect',
      'incident-warning-delay=5s',
      opensIncident(({ cuts }) => cuts.add('n2>n3')),
      [false, true],
    ],
    [
      'option incident-maintenance-delay takes effect',
      'incident-maintenance-delay=5s',
      opensIncident((cluster) => cluster.maintenance(true)),
      [false, true],
    ],
    [
      'option early-warning-health takes effect: resources leave a node that stalls',
      'early-warning-health=true',
      async (option) => {
        const cluster = new ObservedCluster(
          `${option}\nproperty node-health-strategy=only-green\n${web()}`,
          PAIR,
        );
        // The warning of a health agent makes every check publish, which shows when it has finished.
        const seen = {
          ...seenOn(cluster),
          attributesOf: (name: string) => (name === 'n1' ? { '#health-smart': 'yellow' } : {}),
        };
        let onChecked = () => {};
        const monitor = new EarlyWarningMonitor({
          links: () => [],
          nowMs: () => performance.now(),
          detectionTimeoutMs: () => 1000,
          stateDir: directory,
          seen: () => seen,
          publish: () => onChecked(),
          raise: ignore,
        });
        monitor.start();
        for (let minute = 0; minute < 12; minute++) {
          monitor.late(700);
          await new Promise<void>((resolve) => {
            onChecked = () => void setImmediate(resolve);
            vi.advanceTimersByTime(60_000);
          });
        }
        monitor.stop();
        return cluster.placeOf('web', 3000);
      },
      ['n1', 'n2'],
    ],
    [
      'option enable-acl takes effect: a user without a role is refused',
      'enable-acl=true',
      (option) => {
        const { configuration } = seenOn(new ObservedCluster(option, PAIR));
        const users = { nameOf: async () => 'guest', groupsOf: async () => [] };
        const access = new AccessControl({
          configuration,
          users,
          thread: {} as AccessThread,
          privateNames: async () => [],
        });
        return access.admit(CONTROL_PATHS.fence, { pid: 1, uid: 4001 }).then(
          () => 'admitted',
          ({ code }) => code,
        );
      },
      ['admitted', 'ACCESS_DENIED'],
    ],
  ],
);
