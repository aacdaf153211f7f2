// @module-tag system

import { resets } from '@holdfast/in-memory-cluster';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import { compare, DEVICE, EPOCH_MS, ObservedCluster, PAIR, web } from './observed-cluster.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const WITNESS = 'witness-object=http://store/bucket';
const ON_N2 = 'primitive db ocf:test:Dummy op monitor interval=1s\nlocation db-home db 100: n2';
const inSeconds = (seconds: number) => new Date(EPOCH_MS + seconds * 1000).toISOString();
const place = (more: string) => (option: string) =>
  new ObservedCluster(`${option}\n${web()}\n${more}`).placeOf('web');

/** Returns where `web` runs if its preferred node has this health. */
function withHealth(health: string, more = 'property node-health-strategy=progressive') {
  return place(`node n1 attributes #health-disk=${health}\n${more}`);
}

/** Cuts n2, which runs `db`, off from the other nodes. */
function isolated(text: string, prepare?: (cluster: ObservedCluster) => void): ObservedCluster {
  const cluster = new ObservedCluster(`${ON_N2}\n${text}`);
  prepare?.(cluster);
  cluster.isolate('n2');
  return cluster;
}

function withBrokenDevice(cluster: ObservedCluster): void {
  cluster.fenceWorks = false;
}

/** Returns the calls of the fence agent against a host that has lost power. */
function fencings(option: string, prepare?: (cluster: ObservedCluster) => void, forMs = 6000) {
  const cluster = new ObservedCluster(`${option}\n${DEVICE}\n${ON_N2}`);
  prepare?.(cluster);
  cluster.kill('n2', true);
  cluster.run(forMs);
  return cluster.fenceCalls.filter(({ target }) => target === 'n2');
}

/** Returns the credentials of the last request to the object store. */
function credentials(text: string) {
  let settings: { keyId: string; secret: string } | undefined;
  new ObservedCluster(text, PAIR, (cluster) => {
    cluster.onOutput = (_, output) => {
      if (output.kind === 'witnessObject') settings = output.question.settings;
    };
  });
  return settings;
}

function startsAtOnce(option: string): number {
  const text = `${option}\n${web('', 'a')}\n${web('', 'b')}`;
  return new ObservedCluster(text, PAIR, (cluster) => cluster.slowDown('start', ['a', 'b'])).atOnce('start');
}

compare(
  (setting) => `property ${setting}`,
  [
    [
      'option symmetric-cluster takes effect: a resource needs a constraint',
      'symmetric-cluster=false',
      (option) => new ObservedCluster(`${option}\nprimitive db ocf:test:Dummy`).where('db').length,
      [1, 0],
    ],
    ['option stop-all-resources takes effect', 'stop-all-resources=true', place(''), ['n1', '']],
    ['option maintenance-mode takes effect: nothing starts', 'maintenance-mode=true', place(''), ['n1', '']],
    [
      'option maintenance-until takes effect: the maintenance ends',
      `maintenance-until="${inSeconds(30)}"`,
      (option) => {
        const text = `property maintenance-mode=true ${option.replace('property ', '')}\n${web()}`;
        return new ObservedCluster(text).placeOf('web', 40_000);
      },
      ['', 'n1'],
    ],
    [
      'option cluster-name takes effect: rules see it',
      'cluster-name=east',
      place('location away web rule -inf: #cluster-name eq east'),
      ['n1', ''],
    ],
    [
      'option placement-strategy takes effect: capacity counts',
      'placement-strategy=utilization',
      (option) =>
        new ObservedCluster(`${option}\nnode n2 utilization cpu=1\n${web('utilization cpu=1')}`).placeOf(
          'web',
        ),
      ['n1', 'n2'],
    ],
    [
      'option node-health-strategy takes effect',
      'node-health-strategy=migrate-on-red',
      withHealth('red', ''),
      ['n1', 'n2'],
    ],
    ['option node-health-red takes effect', 'node-health-red=-1', withHealth('red'), ['n2', 'n1']],
    ['option node-health-yellow takes effect', 'node-health-yellow=-200', withHealth('yellow'), ['n1', 'n2']],
    ['option node-health-green takes effect', 'node-health-green=-200', withHealth('green'), ['n1', 'n2']],
    ['option node-health-base takes effect', 'node-health-base=-200', withHealth('green'), ['n1', '']],
    [
      'option start-failure-is-fatal takes effect: the start is tried again',
      'start-failure-is-fatal=false',
      (option) => {
        const text = `${option}\n${web('meta migration-threshold=2')}`;
        const cluster = new ObservedCluster(text, PAIR, ({ faults }) => faults.set('n1 start web', 1));
        cluster.run(10_000);
        return cluster
          .callsOf('start')
          .map(({ host }) => host)
          .join(' ');
      },
      ['n1 n2', 'n1 n1 n2'],
    ],
    [
      'option enable-startup-probes takes effect',
      'enable-startup-probes=false',
      (option) => new ObservedCluster(`${option}\nprimitive db ocf:test:Dummy`).callsOf('monitor').length,
      [3, 0],
    ],
    [
      'option cancel-removed-actions takes effect: a removed monitor goes on',
      'cancel-removed-actions=false',
      (option) => {
        const cluster = new ObservedCluster(`${option}\n${web()}`).with('primitive web ocf:test:Dummy');
        cluster.calls.length = 0;
        cluster.run(3000);
        return cluster.callsOf('monitor').length > 0;
      },
      [false, true],
    ],
    [
      'option remove-after-stop takes effect: a stopped resource is probed again',
      'remove-after-stop=true',
      (option) => {
        const cluster = new ObservedCluster(`${option}\nprimitive db ocf:test:Dummy`);
        return cluster
          .with('rsc_defaults target-role=Stopped')
          .with('property batch-limit=9')
          .callsOf('monitor').length;
      },
      [3, 4],
    ],
    ['option batch-limit takes effect', 'batch-limit=1', startsAtOnce, [2, 1]],
    ['option node-action-limit takes effect', 'node-action-limit=1', startsAtOnce, [2, 1]],
    [
      'option migration-limit takes effect',
      'migration-limit=1',
      (option) => {
        const text = `${option}\nrsc_defaults allow-migrate=true\n${web('', 'a')}\n${web('', 'b')}`;
        const cluster = new ObservedCluster(text, PAIR, (each) => each.slowDown('migrate_to', ['a', 'b']));
        return cluster.with('node n1 attributes standby=on').atOnce('migrate_to');
      },
      [2, 1],
    ],
    [
      'option cluster-delay takes effect: a missing result is given up sooner',
      'cluster-delay=1s',
      (option) => {
        const text = `${option}\n${web('op start timeout=1s')}`;
        const cluster = new ObservedCluster(text, PAIR, (each) => each.slowDown('start', ['web'], 50_000));
        cluster.run(10_000);
        return cluster.logged('transition-aborted').some((line) => line.includes('timed out'));
      },
      [false, true],
    ],
    [
      'option cluster-recheck-interval takes effect: the policy engine runs again',
      'cluster-recheck-interval=5s',
      (option) => {
        const cluster = new ObservedCluster(`${option}\n${web()}`);
        cluster.run(10_000);
        const { policy } = cluster;
        let hasRun = false;
        cluster.policy = (input) => {
          hasRun = true;
          return policy(input);
        };
        return cluster.run(12_000, () => hasRun);
      },
      [false, true],
    ],
    [
      'option no-quorum-policy takes effect',
      'no-quorum-policy=stop',
      (option) => isolated(`${option}\n${DEVICE}`, withBrokenDevice).placeOf('db', 8000),
      ['n2', ''],
    ],
    [
      'option no-quorum-delay takes effect',
      'no-quorum-delay=30s',
      (option) => isolated(`${option}\nproperty no-quorum-policy=stop`).placeOf('db', 8000),
      ['', 'n2'],
    ],
    [
      'option unsafe-recovery takes effect',
      'unsafe-recovery=true',
      (option) => isolated(option).placeOf('db', 8000),
      ['n2', 'n1'],
    ],
    [
      'option unsafe-stop-allowance takes effect',
      'unsafe-stop-allowance=30s',
      (option) => isolated(`${option}\nproperty unsafe-recovery=true`).placeOf('db', 8000),
      ['n1', ''],
    ],
    [
      'option fencing-enabled takes effect',
      'fencing-enabled=false',
      (option) => fencings(option).length,
      [1, 0],
    ],
    [
      'option fencing-action takes effect',
      'fencing-action=off',
      (option) => fencings(option)[0]?.action,
      ['reboot', 'off'],
    ],
    [
      'option fencing-timeout takes effect',
      'fencing-timeout=7s',
      (option) => fencings(option)[0]?.timeoutMs,
      [60_000, 7000],
    ],
    [
      'option fencing-timeout takes effect from the date in its rule',
      `later: rule date gt "${inSeconds(30)}" fencing-timeout=7s`,
      (option) => fencings(option, (cluster) => cluster.run(30_000))[0]?.timeoutMs,
      [60_000, 7000],
    ],
    [
      'option fencing-max-attempts takes effect: retries slow down',
      'fencing-max-attempts=1',
      (option) => fencings(option, withBrokenDevice, 20_000).length > 4,
      [true, false],
    ],
    [
      'option fencing-watchdog-timeout takes effect',
      'fencing-watchdog-timeout=5s',
      (option) => isolated(option).placeOf('db', 30_000),
      ['n2', 'n1'],
    ],
    [
      'option fencing-watchdog takes effect',
      'fencing-watchdog=emulated',
      (option) =>
        new ObservedCluster(`${option}\nproperty fencing-watchdog-timeout=5s`)
          .host('n1')
          .watchdogRequests.at(-1),
      ['arm', 'emulated'],
    ],
    [
      'option concurrent-fencing takes effect: one node after the other',
      'concurrent-fencing=false',
      (option) => {
        const cluster = new ObservedCluster(`${option}\n${DEVICE} pcmk_action_limit=-1\n${ON_N2}`, FIVE);
        cluster.fenceMs = { power: 3000, answer: 0 };
        cluster.kill('n2', true);
        cluster.kill('n3', true);
        cluster.run(15_000);
        const [first, second] = cluster.fenceCalls.filter(({ action }) => action === 'reboot');
        return Math.round(((second?.atMs ?? Number.NaN) - (first?.atMs ?? 0)) / 3000);
      },
      [0, 1],
    ],
    [
      'option priority-fencing-delay takes effect: the other node waits longer',
      'priority-fencing-delay=60s',
      (option) => {
        const cluster = new ObservedCluster(
          `${option}\nproperty fencing-timeout=2s\n${DEVICE}\n${ON_N2}`,
          PAIR,
        );
        cluster.fenceReach = new Set(['n1']);
        cluster.cut('n1', 'n2');
        cluster.run(40_000);
        return resets(cluster);
      },
      [['n2'], []],
    ],
    [
      'option fence-reaction takes effect: the daemon leaves its resources to the watchdog',
      'fence-reaction=panic',
      (option) => {
        const cluster = new ObservedCluster(
          `${option}\nproperty fencing-watchdog-timeout=5s fencing-action=off\n${DEVICE}\n${ON_N2}`,
        );
        // The in-memory device reports success for `off`, but leaves the host running.
        cluster.submit({ kind: 'fence', node: 'n2', action: 'off', origin: 'test' });
        cluster.run(3000);
        return cluster.callsOf('stop', 'db').length;
      },
      [1, 0],
    ],
    [
      'option deletion-protection takes effect',
      'deletion-protection=true',
      (option) => {
        const cluster = new ObservedCluster(`${option}\nprimitive db ocf:test:Dummy`, PAIR);
        const before = cluster.draft.configuration();
        const change = changeToJson(diffConfigurations(before, { ...before, resources: [] }));
        cluster.request('n1', { kind: 'change', change, origin: 'test' });
        return cluster.placeOf('db', 2000);
      },
      ['', 'n1'],
    ],
    [
      'option witness-object takes effect',
      WITNESS,
      (option) => credentials(option) !== undefined,
      [false, true],
    ],
    [
      'option witness-object-key-id takes effect',
      'witness-object-key-id=k',
      (option) => credentials(`property ${WITNESS}\n${option}`)?.keyId,
      ['', 'k'],
    ],
    [
      'option witness-object-secret takes effect',
      'witness-object-secret=s',
      (option) => credentials(`property ${WITNESS}\n${option}`)?.secret,
      ['', 's'],
    ],
  ],
);
