import type { StatusReport } from '@holdfast/client';
import { describe, expect, test } from 'vitest';
import { type StatusView, showStatus } from '../../src/status/show-status.ts';
import { node, resource, status } from '../status-fixtures.ts';

const show = (changes: Partial<StatusReport>, view: StatusView = {}): string =>
  showStatus(status(changes), view).join('\n');
const device = resource('fence', { agent: 'stonith:fence_ipmilan' });

describe('the order of nodes', () => {
  const nodes = ['n10', 'n2', 'n1'].map((name) => node(name));

  test.each<StatusView>([{}, { all: true }, { by: 'node' }])('is natural in the view %j', (view) => {
    expect(show({ nodes }, view)).toMatch(/n1, n2, n10|Node n1:.*Node n2:.*Node n10:/s);
  });

  test('is natural for the instances of a clone', () => {
    const resources = [resource('ping', { nodes: ['n10', 'n2'] })];
    expect(show({ nodes, resources })).toContain('ping on n2, n10');
    expect(show({ nodes, resources }, { all: true })).toContain('n2 n10');
  });
});

describe('the placement in the brief status', () => {
  test('names the nodes of each resource, without fence devices', () => {
    const db = resource('db', {
      role: 'Promoted',
      nodes: ['n2', 'n1'],
      copies: [
        { id: 'db:0', node: 'n2', role: 'Promoted', failed: false },
        { id: 'db:1', node: 'n1', role: 'Unpromoted', failed: false },
      ],
    });
    const text = show({ resources: [resource('ip'), db, resource('web'), device] });
    expect(text).toContain('\n\nip, web on n1\ndb on n1, n2 (promoted)\n\n');
  });

  test('is shown for up to 20 resources', () => {
    const many = (length: number) => Array.from({ length }, (_none, index) => resource(`r${index}`));
    expect(show({ resources: [...many(20), device] })).toContain('r19');
    expect(show({ resources: many(21) })).not.toContain('r19');
  });

  test('is omitted during an outage and if the status is stale', () => {
    const stopped = resource('db', { role: 'Stopped', nodes: [] });
    expect(show({ resources: [resource('ip'), stopped] })).not.toContain('ip on n1');
    expect(show({ ageMs: 60_000 })).not.toContain('web on n1');
  });
});

test('the summary counts the same resources as the headline', () => {
  const resources = [resource('ip'), resource('web'), resource('old', { removed: true }), device];
  const text = show({ resources }, { all: true });
  expect(text).toContain('All 2 resources are running.');
  expect(text).toContain('* 2 resources configured, 2 running\n  * 1 fence device configured\n');
});
