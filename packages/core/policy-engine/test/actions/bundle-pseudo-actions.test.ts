import type { Bundle, ClusterInformation, Constraint, NodeState } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { bundle } from '../collective-resources.ts';
import { location } from '../constraints.ts';
import { attributes, cluster, operation, primitive, type SmallNode, started } from '../small-cluster.ts';
import { inputsOf, scheduledActions } from '../transition-queries.ts';

const web = (meta: Record<string, string>, more: Record<string, string> = {}): Bundle =>
  bundle('web', primitive('app'), { replicas: '2', ...more }, meta);
const nowhere = ['n1', 'n2'].map((node) => location('web-podman-0', node, '-INFINITY'));

/** Builds a cluster of two nodes that each run one replica. The node named by `lost` is offline. */
function up(
  more: Partial<Parameters<typeof cluster>[0]>,
  resource: Bundle,
  lost?: string,
): ClusterInformation {
  const nodes = ['n1', 'n2'].map((name, at): SmallNode => {
    const histories = {
      [`web-podman-${at}`]: started(`web-podman-${at}`),
      [`web-${at}`]: started(`web-${at}`),
    };
    return { name, histories, online: name !== lost };
  });
  const input = cluster({ nodes, resources: [resource], ...more });
  const hosts = input.status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((history) => {
      const agent = history.id.includes('podman') ? 'podman' : 'remote';
      return { ...history, provider: agent === 'podman' ? 'heartbeat' : 'pacemaker', type: agent };
    }),
  }));
  const replicas = [0, 1].map((at): NodeState => {
    const operations = [...started('app'), operation('app', 'promote', 3)];
    return {
      id: `web-${at}`,
      name: `web-${at}`,
      remoteNode: true,
      transientAttributes: attributes({ 'master-app': '5' }),
      hasHistory: true,
      resources: [
        {
          id: 'app',
          class: 'ocf',
          provider: 'test',
          type: 'Dummy',
          operations: at === 0 && resource.container.attributes['promoted-max'] ? operations : started('app'),
        },
      ],
    };
  });
  return { ...input, status: { ...input.status, nodes: [...hosts, ...replicas] } };
}

function keysOf(input: ClusterInformation): string[] {
  return scheduledActions(input).map(({ operationKey }) => operationKey);
}

describe('bundle pseudo-actions', () => {
  test('include the pre-notify for an unrunnable start, although no instance is notified', () => {
    const keys = keysOf(up({ constraints: nowhere }, web({ notify: 'true' })));
    expect(keys).toContain('web-podman-0_stop_0');
    expect(keys).toContain('web-clone_pre_notify_start_0');
    expect(keys).not.toContain('app:0_start_0');
    expect(keys).not.toContain('app:1_pre_notify_start_0');
  });

  test("omit the bundle's demote when only an ordering forces the demotion", () => {
    const order: Constraint = { kind: 'order', id: 'o', sets: [], first: 'first', then: 'web' };
    const resources = [primitive('first', { 'target-role': 'Stopped' }), web({}, { 'promoted-max': '1' })];
    const nodes = { resources, constraints: [order] };
    const keys = keysOf(up(nodes, web({}, { 'promoted-max': '1' })));
    expect(keys).toContain('web-master_demote_0');
    expect(keys).toContain('web_demoted_0');
    expect(keys).not.toContain('web_demote_0');
  });

  test('name the container that was stopped by the fencing of its host', () => {
    const device = primitive('fence', {}, { class: 'stonith', type: 'test' });
    const resource = web({ notify: 'true' });
    const input = up(
      { resources: [device, resource], options: { 'fencing-enabled': 'true' } },
      resource,
      'n1',
    );
    const stop = scheduledActions(input).find(({ operationKey }) => operationKey === 'web-podman-0_stop_0');
    expect(stop?.attributes['CRM_meta_notify_stop_resource']).toBe('web-podman-0');
    expect(stop?.attributes['CRM_meta_notify_stop_uname']).toBe('n1');
  });
});

describe('container probes', () => {
  const { child: _child, ...empty } = web({});
  const perHost = (count: string): Bundle => ({
    ...empty,
    container: {
      ...empty.container,
      attributes: { ...empty.container.attributes, 'replicas-per-host': count },
    },
  });

  test('precede the start of another replica on the same node if replicas-per-host=1', () => {
    const one = cluster({ nodes: [{ name: 'n1' }], resources: [perHost('1')] });
    expect(inputsOf(one, 'web-podman-0_start_0')).toContain('web-podman-1_monitor_0');
    const two = cluster({ nodes: [{ name: 'n1' }], resources: [perHost('2')] });
    expect(inputsOf(two, 'web-podman-0_start_0')).not.toContain('web-podman-1_monitor_0');
  });

  test('delay the bundled resource only if the container is assigned to a node', () => {
    const inputs = inputsOf(cluster({ nodes: [{ name: 'n1' }], resources: [web({})] }), 'web-clone_start_0');
    expect(inputs).toContain('web-podman-0_monitor_0');
    expect(inputs).not.toContain('web-podman-1_monitor_0');
  });
});
