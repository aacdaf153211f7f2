import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

describe('a node whose store was restored from its previous incarnation', () => {
  test('ignores the lease that its lost incarnation requested', () => {
    const world = new CrmCluster(FENCING);
    const name = ['n1', 'n2', 'n3'].find((each) => each !== world.leader()?.name) as string;
    const host = world.host(name);
    world.kill(name, false);
    const copy = structuredClone({ records: [...host.records], entries: host.entries });
    world.boot(name);
    // This incarnation's monotonic clock is an hour ahead of the next one's, as before any reboot.
    const node = host.node as NonNullable<typeof host.node>;
    const [step, deadline] = [node.step.bind(node), node.nextDeadlineMs.bind(node)];
    node.step = (input) => step({ ...input, nowMs: input.nowMs + 3_600_000 });
    node.nextDeadlineMs = () => deadline() - 3_600_000;
    world.run(10_000);
    expect(node.inspect().authority).toBe(true);
    world.kill(name, true);
    world.run(15_000);
    host.records.clear();
    for (const [key, value] of copy.records) host.records.set(key, value);
    host.entries = copy.entries;
    // A heartbeat of the leader is the first message to get through.
    for (const other of world.hosts.keys()) world.cuts.add(`${name}>${other}`);
    world.after(300, () => world.cuts.clear());
    world.boot(name);
    expect(() => world.run(5000)).not.toThrow();
    expect(host.exit?.reason).toBe('STORE_OUTDATED');
  });
});
