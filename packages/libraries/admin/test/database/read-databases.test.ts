import type { ResourceReport } from '@holdfast/client';
import { expect, test } from 'vitest';
import { type DatabaseView, withMaintenance } from '../../src/database/read-databases.ts';
import { node, resource, status } from '../status-fixtures.ts';

const NODES = ['n1', 'n2', 'n3'];
const DATABASE = {
  id: 'db',
  copies: NODES.map((name) => ({ node: name })),
  safeToLose: [],
} as unknown as DatabaseView;

test.each([
  ['one node', ['n3'], ['n3']],
  ['the database', [], NODES],
])(
  'the maintenance of %s marks only the instances that it covers',
  (_, inMaintenance: string[], unmanaged) => {
    const copies = NODES.map((name) => ({ node: name, unmanaged: unmanaged.includes(name) }));
    const report = status({
      nodes: NODES.map((name) => node(name, { maintenance: inMaintenance.includes(name) })),
      resources: [resource('db', { maintenance: true, copies } as unknown as Partial<ResourceReport>)],
    });
    expect(withMaintenance(DATABASE, report, 0).unmonitored).toEqual(unmanaged);
  },
);
