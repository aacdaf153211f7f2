import { CrmCluster, type InMemoryHost, type TimelessInput } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

/** A cluster in which n3 can lack a watchdog. */
class WatchedCluster extends CrmCluster {
  declare hasNone: boolean | undefined;

  constructor(text: string) {
    super(`${text}\nprimitive web ocf:test:Dummy\nlocation home web 100: n3`);
    this.requests.length = 0;
  }

  get requests(): string[] {
    return this.host('n3').watchdogRequests;
  }

  override feed(host: InMemoryHost, input: TimelessInput): void {
    if (input.kind !== 'watchdog' || host.name !== 'n3' || !this.hasNone) {
      super.feed(host, input);
      return;
    }
    Object.assign(host, { watchdogOwner: 0, watchdogMs: 0, watchdogRound: host.watchdogRound + 1 });
    super.feed(host, { ...input, armedTimeoutMs: null });
  }

  get recordedMs(): number | undefined {
    return this.status().nodes.find(({ name }) => name === 'n3')?.watchdogMs;
  }
}

const ON = 'property fencing-watchdog=emulated fencing-watchdog-timeout=10s';

function withoutDevice(): WatchedCluster {
  const cluster = new WatchedCluster('');
  cluster.hasNone = true;
  cluster.load(ON);
  cluster.run(25_000);
  return cluster;
}

test('a node without a device looks for one every 10 s, and the others rely on it once it has one', () => {
  const cluster = withoutDevice();
  expect([cluster.requests, cluster.recordedMs]).toEqual([['emulated', 'emulated', 'emulated'], undefined]);
  cluster.hasNone = false;
  expect(cluster.run(11_000, () => cluster.recordedMs !== undefined)).toBe(true);
});

test('the search does not make a node without quorum stop what no other node may start', () => {
  const cluster = withoutDevice();
  cluster.isolate('n3');
  cluster.run(60_000);
  expect(cluster.where('web')).toEqual(['n3']);
});

test('another kind is armed after the device has been released', () => {
  const cluster = new WatchedCluster(ON);
  cluster.load('property fencing-watchdog=hardware');
  cluster.run(5000);
  expect([cluster.requests, cluster.recordedMs]).toEqual([['disarm', 'hardware'], expect.any(Number)]);
});

test('a device that a killed daemon has left running is found although watchdog fencing is off by then', () => {
  const cluster = new WatchedCluster(ON);
  const { boots } = cluster.host('n3');
  cluster.kill('n3', false);
  cluster.load('property fencing-watchdog=hardware fencing-watchdog-timeout=0');
  cluster.boot('n3');
  cluster.run(30_000);
  expect([cluster.requests, cluster.host('n3').boots]).toEqual([['emulated', 'disarm'], boots]);
});

test('nobody relies on a watchdog that has not reset its host, until the host boots again', () => {
  const cluster = new WatchedCluster(ON);
  const host = cluster.host('n3');
  const { boots } = host;
  Object.assign(host, { watchdogMs: 0, watchdogRound: host.watchdogRound + 1 });
  cluster.request('n1', { kind: 'fence', node: 'n3', action: 'reboot', origin: 'test' });
  expect(cluster.run(60_000, () => host.node === null)).toBe(true);
  cluster.boot('n3');
  cluster.run(30_000);
  expect([host.boots, cluster.recordedMs]).toEqual([boots, undefined]);
  expect(cluster.status().warnings.join()).toContain('no watchdog is armed on n3');
  cluster.kill('n3', true);
  cluster.boot('n3');
  expect(cluster.run(30_000, () => cluster.recordedMs !== undefined)).toBe(true);
});

test('a watchdog that has stood still in a long pause is used again', () => {
  const cluster = new WatchedCluster(ON);
  const host = cluster.host('n3');
  host.watchdogRound++;
  cluster.pause('n3');
  cluster.run(90_000);
  cluster.resume('n3');
  expect(cluster.run(9000, () => host.node === null)).toBe(true);
  cluster.boot('n3');
  cluster.run(30_000);
  expect(cluster.recordedMs).toBeDefined();
});
