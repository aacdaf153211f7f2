import type { ClusterInformation } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

type Nodes = Parameters<typeof cluster>[0]['nodes'];

/** Digest of an empty parameter set. */
const EMPTY_DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';

function unfencingDigests(featureSet: string): string[] {
  const device = primitive('fence', { provides: 'unfencing' }, {
    class: 'stonith',
    provider: undefined,
    type: 'fence_scsi',
    params: attributes({ pcmk_host_list: 'n1', passwd: 'secret' }),
  } as never);
  const input = cluster({
    nodes: [{ name: 'n1', histories: { a: stopped('a') } }],
    resources: [device, primitive('a')],
    options: { 'fencing-enabled': 'true' },
  });
  const { graph } = computeTransition({ ...input, header: { ...input.header, crm_feature_set: featureSet } });
  const unfence = graph.synapses.find(({ action }) => action.operation === 'stonith');
  return ['all', 'secure'].map((name) => unfence?.action.attributes[`CRM_meta_digests_${name}`] ?? '-');
}

describe('digests of a fence device that provides unfencing', () => {
  test('the secure digest omits secrets', () => {
    const [all, secure] = unfencingDigests('3.19.0');
    expect(secure).not.toBe(all);
    expect(secure).not.toContain(EMPTY_DIGEST);
  });

  test('before feature set 3.16, the secure digest also omits cluster parameters', () => {
    expect(unfencingDigests('3.15.9')[1]).toBe(`fence:fence_scsi:${EMPTY_DIGEST},`);
  });
});

test('fencing-action is reboot unless it is off', () => {
  const action = (value: string) => {
    const device = primitive('fence', {}, { class: 'stonith', type: 'fence_xvm' });
    const nodes = [{ name: 'n1' }, { name: 'n2', online: false }];
    const options = { 'fencing-enabled': 'true', 'fencing-action': value };
    const { decisions } = computeTransition(cluster({ nodes, resources: [device], options }));
    return decisions.map(({ verb }) => verb).find((verb) => verb.startsWith('Fence'));
  };
  expect(action('off')).toBe('Fence (off)');
  expect(action('poweroff')).toBe('Fence (reboot)');
});

test('does not unfence a guest node when fencing is disabled', () => {
  const device = primitive('fence', { provides: 'unfencing' }, { class: 'stonith', type: 'fence_scsi' });
  const fenced = (enabled: string) => {
    const resources = [device, primitive('vm', { 'remote-node': 'guest' }), primitive('a')];
    const options = { 'fencing-enabled': enabled };
    const { decisions } = computeTransition(cluster({ nodes: [{ name: 'n1' }], resources, options }));
    return decisions.filter(({ verb }) => verb === 'Fence (on)').map(({ subject }) => subject);
  };
  expect(fenced('true')).toContain('guest (resource: vm)');
  expect(fenced('false')).toEqual([]);
});

test('with unfencing in use, does not start a resource that may be active in a guest, even with fencing disabled', () => {
  const startsOnHost = (requires: string) => {
    const vm = { vm: [...started('vm'), operation('vm', 'stop', 3, 1, 0)] };
    const input = cluster({
      nodes: [{ name: 'n1' }, { name: 'n2', histories: vm }],
      resources: [primitive('vm', { 'remote-node': 'guest' }), primitive('a'), primitive('b', { requires })],
      constraints: [
        { kind: 'location', id: 'l', resource: 'a', node: 'n1', score: '10', sets: [], rules: [] },
      ],
      options: { 'no-quorum-policy': 'ignore' },
    });
    const { synapses } = computeTransition(input).graph;
    return synapses.some(({ action }) => action.operationKey === 'a_start_0');
  };
  expect(startsOnHost('quorum')).toBe(true);
  expect(startsOnHost('unfencing')).toBe(false);
});

describe('a fence device whose parameters changed', () => {
  const device = primitive('fence', { provides: 'unfencing' }, {
    class: 'stonith',
    provider: undefined,
    type: 'fence_scsi',
    params: attributes({ port: '7' }),
  } as never);
  const options = { 'fencing-enabled': 'true' };
  const unfenced = { '#node-unfenced': '1' };
  /** Builds a cluster whose resource histories name the agent of the fence device. */
  const deviceCluster = (nodes: Nodes): ClusterInformation => {
    const input = cluster({ nodes, resources: [device], options });
    const agent = { class: 'stonith', provider: '', type: 'fence_scsi' };
    const known = input.status.nodes.map((node) => ({
      ...node,
      resources: node.resources.map((history) => ({ ...history, ...agent })),
    }));
    return { ...input, status: { ...input.status, nodes: known } } as ClusterInformation;
  };
  const fenced = (nodes: Nodes, running = PACEMAKER): string[] => {
    const { decisions } = computeTransition(deviceCluster(nodes), running);
    return decisions.filter(({ verb }) => verb === 'Fence (on)').map(({ subject }) => subject);
  };

  test('on a node that cannot be unfenced causes all other nodes to be unfenced only in Pacemaker mode', () => {
    const leaving = { ...unfenced, maintenance: 'true', shutdown: '1' };
    const nodes = [
      { name: 'n1', attributes: leaving, histories: { fence: started('fence') } },
      { name: 'n2', attributes: unfenced, histories: { fence: stopped('fence') } },
    ];
    expect(fenced(nodes)).toEqual(['n2']);
    expect(fenced(nodes, HOLDFAST)).toEqual([]);
  });

  test('causes unfencing, which is listed among the decisions except in Pacemaker mode', () => {
    const digests = { '#digests-all': 'fence:fence_scsi:old,', '#digests-secure': 'fence:fence_scsi:old,' };
    const nodes = [
      { name: 'n1', attributes: { ...unfenced, ...digests }, histories: { fence: stopped('fence') } },
    ];
    const { graph } = computeTransition(deviceCluster(nodes));
    expect(graph.synapses.map(({ action }) => action.operation)).toContain('stonith');
    expect(fenced(nodes)).toEqual([]);
    expect(fenced(nodes, HOLDFAST)).toEqual(['n1']);
  });
});

test('a change of fence agent also unfences the nodes where the device was only probed', () => {
  const device = primitive('fence', { provides: 'unfencing' }, { class: 'stonith', type: 'fence_scsi' });
  const attributes = { '#node-unfenced': '1' };
  const nodes = [
    { name: 'n1', attributes },
    { name: 'n2', attributes, histories: { fence: stopped('fence') } },
    { name: 'n3', attributes, histories: { fence: started('fence') } },
  ];
  const input = cluster({ nodes, resources: [device], options: { 'fencing-enabled': 'true' } });
  const { decisions } = computeTransition(input);
  const unfenced = decisions.filter(({ verb }) => verb === 'Fence (on)').map(({ subject }) => subject);
  expect(unfenced.toSorted()).toEqual(['n2', 'n3']);
});
