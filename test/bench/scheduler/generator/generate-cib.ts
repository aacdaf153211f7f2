import { agentOf, FENCE_DEVICE, Layout, nodeName, type Role, rackOf } from './layout.ts';
import { element, nvpair, type Xml } from './xml.ts';

/**
 * - `first-start`: the history is empty, so everything is to be probed and started.
 * - `steady`: everything runs, and all other nodes have a probe result. Nothing is to be done.
 * - `node-failed`: as `steady`, but one node is lost. It is to be fenced, and its resources recovered.
 */
export type State = 'first-start' | 'steady' | 'node-failed';

/** The MD5 digests of an empty parameter set, and of one with only the timeout that recurring actions include. */
const DIGESTS = { once: 'f2317cad3d54cec5d7d7aa7d0bf35cf8', recurring: '4811cef7f7f94e3a35a70be7916cb2fd' };
const CONTROLLER_ID = '11111111-2222-3333-4444-555555555555';
const STARTED_AT_S = 1_700_000_000;
const FEATURE_SET = '3.16.1';

type Operation = readonly [name: string, exitCode: number, intervalMs: number];

const HISTORIES: Readonly<Record<Role | 'stopped', readonly Operation[]>> = {
  stopped: [['monitor', 7, 0]],
  started: [
    ['start', 0, 0],
    ['monitor', 0, 10_000],
  ],
  unpromoted: [
    ['start', 0, 0],
    ['monitor', 0, 10_000],
  ],
  promoted: [
    ['promote', 0, 0],
    ['monitor', 8, 9000],
  ],
};

function result(id: string, node: number, call: number, [operation, exitCode, interval]: Operation): Xml {
  const key = `1:1:${exitCode}:${CONTROLLER_ID}`;
  return element('lrm_rsc_op', {
    id: interval ? `${id}_monitor_${interval}` : `${id}_last_0`,
    operation_key: `${id}_${operation}_${interval}`,
    operation,
    'crm-debug-origin': 'build_active_RAs',
    crm_feature_set: FEATURE_SET,
    'transition-key': key,
    'transition-magic': `0:${exitCode};${key}`,
    'exit-reason': '',
    on_node: nodeName(node),
    'call-id': call,
    'rc-code': exitCode,
    'op-status': 0,
    interval,
    'last-run': interval ? undefined : STARTED_AT_S,
    'last-rc-change': STARTED_AT_S,
    'exec-time': 10,
    'queue-time': 0,
    'op-digest': interval ? DIGESTS.recurring : DIGESTS.once,
  });
}

/** Returns the transient attributes and the operation history of a node. */
function history(layout: Layout, node: number): Xml[] {
  const id = node + 1;
  const attributes = [nvpair(`status-${id}-probe`, 'probe_complete', true)];
  let call = 1;
  const resources = [...layout.roles].map(([primitive, roles]) => {
    const role = roles.get(node) ?? 'stopped';
    if (role === 'promoted' || role === 'unpromoted')
      attributes.push(
        nvpair(`status-${id}-master-${primitive}`, `master-${primitive}`, role === 'promoted' ? 10 : 5),
      );
    const results = HISTORIES[role].map((operation) => result(primitive, node, call++, operation));
    // The fence device has no monitor.
    return element(
      'lrm_resource',
      agentOf(primitive),
      primitive === FENCE_DEVICE.id ? results.slice(0, 1) : results,
    );
  });
  return [
    element('transient_attributes', { id }, [
      element('instance_attributes', { id: `status-${id}` }, attributes),
    ]),
    element('lrm', { id }, [element('lrm_resources', {}, resources)]),
  ];
}

function nodeState(layout: Layout, node: number, state: State): Xml {
  const isLost = state === 'node-failed' && node === layout.lastUsedNode;
  const membership = {
    in_ccm: !isLost,
    crmd: isLost ? 'offline' : 'online',
    join: isLost ? 'down' : 'member',
  };
  return element(
    'node_state',
    { id: node + 1, uname: nodeName(node), ...membership, expected: 'member', 'crm-debug-origin': 'gen' },
    state === 'first-start' ? undefined : history(layout, node),
  );
}

function configuredNode(node: number): Xml {
  const id = node + 1;
  const rack = nvpair(`node${id}-rack`, 'rack', rackOf(node));
  return element('node', { id, uname: nodeName(node) }, [
    element('instance_attributes', { id: `node${id}-attrs` }, [rack]),
  ]);
}

/** Returns the CIB of a synthetic cluster. The same arguments produce the same bytes. */
export function generateCib(nodeCount: number, primitives: number, state: State): string {
  if (!(nodeCount >= 1 && primitives >= 1))
    throw new Error('a cluster needs at least one node and one resource');
  const layout = new Layout(nodeCount, primitives);
  const nodes = Array.from({ length: nodeCount }, (_, node) => node);
  const options = [
    nvpair('opts-infra', 'cluster-infrastructure', 'corosync'),
    nvpair('opts-name', 'cluster-name', 'synthetic'),
  ];
  const stickiness = nvpair('rsc-defaults-stickiness', 'resource-stickiness', 1000);
  const configuration = element('configuration', {}, [
    element('crm_config', {}, [element('cluster_property_set', { id: 'opts' }, options)]),
    element('nodes', {}, nodes.map(configuredNode)),
    element('resources', {}, layout.resources),
    element('constraints', {}, layout.constraints),
    element('rsc_defaults', {}, [element('meta_attributes', { id: 'rsc-defaults' }, [stickiness])]),
  ]);
  const status = element(
    'status',
    {},
    nodes.map((node) => nodeState(layout, node, state)),
  );
  const version = {
    crm_feature_set: FEATURE_SET,
    'validate-with': 'pacemaker-3.7',
    epoch: 1,
    num_updates: 1,
    admin_epoch: 0,
  };
  const attributes = { ...version, 'have-quorum': 1, 'dc-uuid': 1, 'execution-date': STARTED_AT_S + 600 };
  return `${element('cib', attributes, [configuration, status]).join('\n')}\n`;
}
