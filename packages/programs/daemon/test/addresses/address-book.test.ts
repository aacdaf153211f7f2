import { refusal } from '@holdfast/cluster-state';
import { expect, test } from 'vitest';
import { AddressBook } from '../../src/addresses/address-book.ts';

const RECORDED: Readonly<Record<string, readonly string[]>> = {
  n1: ['192.0.2.1:7420'],
  n2: ['192.0.2.2:7420'],
};

/** Returns a function that changes an address on a node without a leader. */
function changer() {
  const book = new AddressBook({
    self: { name: 'n1', peerId: 'n1' },
    links: [],
    stored: { records: new Map() },
    store: { write: async () => undefined },
    nodes: () => Object.keys(RECORDED).map((name) => ({ name, peerId: name })),
    recorded: (name) => RECORDED[name],
    hasLeader: () => false,
    send: async ({ kind }) =>
      kind === 'status' ? { ok: true, value: { quorate: true, nodes: [] } } : refusal('NO_LEADER'),
    onChange: () => undefined,
    onWarning: () => undefined,
    logger: { log: () => undefined },
  });
  return (node: string, address: string) =>
    book.change({ kind: 'memberAddresses', node, addresses: [address], origin: 'ann' });
}

test('a node cannot be given the address of another node', async () => {
  const change = changer();
  await expect(change('n2', '192.0.2.1:7420')).rejects.toThrow('192.0.2.1:7420 is the address of n1');
  expect(await change('N2', '192.0.2.2:7420')).toMatchObject({ ok: true });
  expect(await change('n2', '192.0.2.1:7421')).toMatchObject({ ok: true });
});

test('a pending change frees the old address and takes the new one', async () => {
  const change = changer();
  await change('n2', '192.0.2.9:7420');
  await expect(change('n1', '192.0.2.9:7420')).rejects.toThrow('is the address of n2');
  expect(await change('n1', '192.0.2.2:7420')).toMatchObject({ ok: true });
});
