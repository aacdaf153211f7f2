import type { XmlElement, XmlOutput } from '@holdfast/formats';
import { OP_STATUS, resourceIdOf } from '@holdfast/model';
import { cibDocument } from '../cib/cib-document.ts';
import type { Cluster } from '../cluster.ts';
import { timeText } from '../time-text.ts';

/** Selects the operations to list. An absent field matches everything. */
export interface OperationFilter {
  readonly resource?: string | undefined;
  readonly node?: string | undefined;
  /** Whether to list the whole history instead of only the active operations. */
  readonly isAll?: boolean;
}

type Attributes = Readonly<Record<string, string | undefined>>;

interface KnownOperation {
  readonly id: string;
  readonly agent: string;
  /** The current state of the resource. */
  readonly role: string;
  readonly node: string;
  readonly operation: Attributes;
}

/** Formats the selected operations as text, one line each. */
export async function operationLines(cluster: Cluster, wanted: OperationFilter): Promise<string> {
  const found = await operationsOf(cluster, wanted);
  return found
    .map(
      ({ id, agent, role, node, operation }) =>
        `${id}\t(${agent}):\t ${role}: ${operationText(node, operation)}\n`,
    )
    .join('');
}

export async function operationsXml(cluster: Cluster, wanted: OperationFilter): Promise<XmlOutput[]> {
  const children = (await operationsOf(cluster, wanted)).map(({ id, agent, node, operation }) => ({
    name: 'operation',
    attributes: {
      op: operation.operation_key ?? operation.id,
      node,
      call: operation['call-id'],
      rc: operation['rc-code'],
      status: isPending(operation) ? 'pending' : 'complete',
      rsc: id,
      agent,
      'last-rc-change': timeText(operation['last-rc-change'] ?? 0),
      'exec-time': operation['exec-time'] ?? '0',
    },
    children: [],
  }));
  return [{ name: 'operations', attributes: {}, children }];
}

async function operationsOf(cluster: Cluster, wanted: OperationFilter): Promise<KnownOperation[]> {
  const [document, { resources }] = await Promise.all([cibDocument(cluster), cluster.status()]);
  const positions = new Map(resources.map(({ id }, position) => [id, position]));
  const found: KnownOperation[] = [];
  for (const node of childrenOf(document, 'status', 'node_state')) {
    const name = node.attributes.uname ?? '';
    if (wanted.node !== undefined && name !== wanted.node) continue;
    const known = childrenOf(node, 'lrm', 'lrm_resources', 'lrm_resource');
    // Sort in configuration order, not probe order. Resources that are no longer configured come last.
    const positionOf = (each: XmlElement): number => positions.get(plainName(each)) ?? positions.size;
    for (const resource of known.toSorted((a, b) => positionOf(a) - positionOf(b))) {
      const { id = '', class: kind, provider, type } = resource.attributes;
      const plain = plainName(resource);
      if (wanted.resource !== undefined && plain !== wanted.resource) continue;
      const report = resources.find((each) => each.id === plain);
      const state = report?.failed ? 'FAILED' : (report?.role ?? 'ORPHANED');
      const role = `${state}${report?.disabled ? ' (disabled)' : ''}`;
      const agent = [kind, provider, type].filter(Boolean).join(':');
      const done = childrenOf(resource, 'lrm_rsc_op').map((each) => each.attributes);
      const operations = wanted.isAll ? inOrder(done) : activeOperations(done);
      found.push(...operations.map((operation) => ({ id, agent, role, node: name, operation })));
    }
  }
  return found;
}

function plainName({ attributes }: XmlElement): string {
  return resourceIdOf(attributes.id ?? '');
}

/** Returns the descendants reached by following the path of element names. */
function childrenOf(root: XmlElement, ...path: readonly string[]): readonly XmlElement[] {
  return path.reduce<readonly XmlElement[]>(
    (parents, name) => parents.flatMap(({ children }) => children.filter((each) => each.name === name)),
    [root],
  );
}

/** Returns the operations since the last start, or only the pending ones if the resource has stopped. */
function activeOperations(operations: readonly Attributes[]): readonly Attributes[] {
  const sorted = inOrder(operations);
  const lastOf = (...names: readonly string[]) =>
    sorted.findLastIndex((each) => !isPending(each) && names.includes(each.operation ?? ''));
  const start = lastOf('start', 'migrate_from', 'promote', 'demote');
  return start < lastOf('stop') ? sorted.filter(isPending) : sorted.slice(Math.max(0, start));
}

function inOrder(operations: readonly Attributes[]): readonly Attributes[] {
  const callOf = (each: Attributes) => (isPending(each) ? Number.POSITIVE_INFINITY : Number(each['call-id']));
  return operations.toSorted((a, b) => Math.sign(callOf(a) - callOf(b)) || 0);
}

function isPending(operation: Attributes): boolean {
  return Number(operation['op-status']) === OP_STATUS.pending;
}

function operationText(node: string, operation: Attributes): string {
  const facts = [
    `node=${node}`,
    `call=${operation['call-id']}`,
    `rc=${operation['rc-code']}`,
    `last-rc-change='${timeText(operation['last-rc-change'] ?? 0)}'`,
    `exec=${operation['exec-time'] ?? 0}ms`,
  ];
  const key = operation.operation_key ?? operation.id;
  return `${key} (${facts.join(', ')}): ${isPending(operation) ? 'pending' : 'complete'}`;
}
