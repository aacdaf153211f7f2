import { refusal } from '@holdfast/cluster-state';
import type { TransportPeer } from '@holdfast/ports';
import { describe, expect, test } from 'vitest';
import { unrecordedAddresses } from '../../src/addresses/outdated-addresses.ts';
import { PendingAddresses } from '../../src/addresses/pending-addresses.ts';

const [OLD, NEW] = [['192.0.2.2:7420'], ['198.51.100.2:7420']];
const PEER: TransportPeer = { name: 'n2', peerId: 'key', addresses: OLD, role: 'member' };

/** A node whose log has `recorded` for n2, and which learns of the cluster's `committed` by a read barrier. */
function node(records = new Map<string, unknown>()) {
  const world = {
    peer: PEER,
    recorded: OLD as readonly string[],
    committed: OLD as readonly string[],
    hasLeader: false,
    isRefusing: false,
  };
  const pending = new PendingAddresses({
    stored: { records },
    store: {
      write: async ([change]) => {
        if (change?.op === 'put') records.set(change.key, structuredClone(change.value));
        else if (change?.op === 'delete') records.delete(change.key);
      },
    },
    nodes: () => [world.peer],
    recorded: () => world.recorded,
    hasLeader: () => world.hasLeader,
    send: async (request) => {
      if (request.kind !== 'memberAddresses') world.recorded = world.committed;
      else if (world.isRefusing) return refusal('NO_LEADER');
      else world.committed = request.addresses;
      return { ok: true, value: null };
    },
    onChange: () => undefined,
    logger: { log: () => undefined },
  });
  const add = (name = 'N2') =>
    pending.add({ kind: 'memberAddresses', node: name, addresses: NEW, origin: 'ann' });
  return { world, pending, records, add };
}

describe('a pending change of addresses', () => {
  test('survives a restart, and is committed when there is a leader', async () => {
    const before = node();
    await before.add();
    const { world, pending, records } = node(before.records);
    await pending.commit();
    expect([pending.applyTo([PEER])[0]?.addresses, world.committed]).toEqual([NEW, OLD]);
    world.hasLeader = true;
    await pending.commit();
    expect([world.committed, pending.of(PEER), records.size]).toEqual([NEW, undefined, 0]);
  });

  test('is kept if the commit fails', async () => {
    const { world, pending, add } = node();
    await add();
    Object.assign(world, { hasLeader: true, isRefusing: true });
    await pending.commit();
    expect(pending.of(PEER)).toEqual(NEW);
  });

  test.each([
    ['the cluster has committed other addresses', { committed: ['203.0.113.2:7420'] }],
    ['another host has replaced the node', { peer: { ...PEER, peerId: 'other' }, committed: OLD }],
  ])('is discarded if %s', async (_, meanwhile) => {
    const { world, pending, add } = node();
    await add();
    Object.assign(world, { hasLeader: true, ...meanwhile });
    await pending.commit();
    expect([world.committed, pending.of(PEER)]).toEqual([meanwhile.committed, undefined]);
  });

  test('is refused for an unknown node', async () => {
    await expect(node().add('n9')).rejects.toMatchObject({ code: 'NO_SUCH_OBJECT' });
  });
});

test.each([
  ['192.0.2.2:7420', ['192.0.2.2:7420'], false],
  ['192.0.2.22:7420', ['192.0.2.2:7420'], true],
  ['192.0.2.2:7421', ['192.0.2.2:7420'], true],
  ['192.0.2.2:7420', ['192.0.2.2:7420', '198.51.100.2:7420'], true],
  ['192.0.2.2:7420', ['m2.example.com:7420'], false],
  ['0.0.0.0:7420', ['192.0.2.2:7420'], false],
  ['[2001:DB8:0::2]:7420', ['[2001:db8::2]:7420'], false],
])('a node at %s that is recorded at %j is outdated: %s', (own, recorded, isOutdated) => {
  expect(unrecordedAddresses([{ listen: own, advertise: own }], recorded)).toEqual(
    isOutdated ? [own] : undefined,
  );
});
