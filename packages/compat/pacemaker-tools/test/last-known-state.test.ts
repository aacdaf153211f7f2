import { readConfiguration } from '@holdfast/formats';
import { unpackCluster } from '@holdfast/policy-engine';
import type { StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { withUnreported } from '../src/last-known-state.ts';

const ONLINE = { inCcm: 'true', crmd: 'online', join: 'member', expected: 'member' };
const NOW = {
  header: {},
  configuration: readConfiguration('node n1\nnode n2\nprimitive web ocf:heartbeat:Dummy'),
  status: {
    nodes: ['n1', 'n2'].map((name) => ({
      id: name,
      name,
      ...ONLINE,
      transientAttributes: [],
      resources: [],
    })),
    tickets: [],
  },
};

test.each([
  [{ mayRunOn: ['n2'] }, ['n2'], ['n2']],
  [{ copies: [{ id: 'web', node: 'n2', role: 'Started' }] }, ['n2'], ['n2']],
  [{}, ['n2'], []],
  [{ mayRunOn: ['n2'] }, [], []],
])(
  'with %j in the status and no report from %j, a resource is shown on %j',
  (report, unreported, expected) => {
    const resources = [{ id: 'web', agent: 'ocf:heartbeat:Dummy', ...report }];
    const status = { resources, failures: [] } as unknown as StatusReport;
    const [web] = unpackCluster(withUnreported({ now: NOW, after: null, unreported }, status)).allResources;
    expect(web?.runningOn.map(({ name }) => name)).toEqual(expected);
  },
);
