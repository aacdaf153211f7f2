import { CrmCluster, type InMemoryHost, type TimelessInput } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

/** A cluster in which opening the watchdog device takes time. */
class SlowWatchdog extends CrmCluster {
  declare armMs: number | undefined;

  override feed(host: InMemoryHost, input: TimelessInput): void {
    if (input.kind === 'watchdog' && this.armMs) this.after(this.armMs, () => super.feed(host, input));
    else super.feed(host, input);
  }
}

function rejoining(armMs: number): SlowWatchdog {
  const cluster = new SlowWatchdog(`property fencing-watchdog-timeout=10s
primitive web ocf:test:Dummy\nlocation home web 100: n3`);
  cluster.stopDaemon('n3');
  cluster.armMs = armMs;
  cluster.boot('n3');
  return cluster;
}

test.each([0, 500])(
  'a node that dies at its first start is fenced by its watchdog (armed after %i ms)',
  (armMs) => {
    const cluster = rejoining(armMs);
    expect(cluster.run(10_000, () => cluster.ownershipRecords().includes('web@n3'))).toBe(true);
    cluster.kill('n3', true);
    expect(cluster.run(60_000, () => cluster.where('web').length === 1)).toBe(true);
  },
);

test('a watchdog device that hangs does not keep its node from working', () => {
  const cluster = rejoining(60_000);
  expect(cluster.run(8000, () => cluster.where('web').includes('n3'))).toBe(true);
});
