import type { Bundle } from '@holdfast/model';
import { expect, test } from 'vitest';
import { cluster, primitive } from '../../policy-engine/test/small-cluster.ts';
import { simulate } from '../src/index.ts';

test('schedules nothing more once a resource has started in a replica with its own IP address', () => {
  const bundle: Bundle = {
    kind: 'bundle',
    id: 'web',
    meta: [],
    params: [],
    container: { runtime: 'podman', attributes: { image: 'x', replicas: '1' } },
    network: { attributes: { 'ip-range-start': '192.0.2.1' }, portMappings: [] },
    storage: [],
    child: primitive('app'),
  };
  const first = simulate(cluster({ nodes: [{ name: 'n1' }], resources: [bundle] }));
  expect(first.result.decisions.map(({ subject }) => subject)).toContain('app:0');
  expect(simulate(first.playback.information).result.decisions).toEqual([]);
});
