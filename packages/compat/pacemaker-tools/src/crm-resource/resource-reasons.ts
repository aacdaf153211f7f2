import type { XmlOutput } from '@holdfast/formats';
import { type Resource, resourceValues } from '@holdfast/model';
import { type Cluster, requireNodeState } from '../cluster.ts';
import { instancesIn } from './resource-moves.ts';

/** Whether a resource is running and, if the configuration explains it, why not. */
interface Reason {
  readonly id: string;
  readonly isRunning: boolean;
  /** Whether it is stopped because of `target-role=Stopped`. */
  readonly isDisabled: boolean;
  /** The node given with `--node`. */
  readonly host?: string;
}

/** Returns the state of every resource or, if a node is given, of the resources running there. */
async function reasonsOf(cluster: Cluster, node: string | undefined): Promise<Reason[]> {
  if (node !== undefined) {
    const { resources } = await cluster.status();
    const here = resources.filter(({ copies = [] }) => copies.some((each) => each.node === node));
    return here.map(({ id }) => ({ id, isRunning: true, isDisabled: false, host: node }));
  }
  const { resources } = cluster.configuration().configuration;
  return reasonsFor(cluster, resources);
}

async function reasonsFor(cluster: Cluster, resources: readonly Resource[]): Promise<Reason[]> {
  requireNodeState(cluster);
  const reports = (await cluster.status()).resources;
  const running = new Set(
    reports.flatMap((each) =>
      instancesIn(each, { withExited: false }).length > 0 ? [each.id, ...each.parents] : [],
    ),
  );
  const metaOf = resourceValues(cluster.configuration().configuration, 'meta');
  return resources.map(({ id }) => ({
    id,
    isRunning: running.has(id),
    isDisabled: !running.has(id) && metaOf(id, 'target-role') === 'Stopped',
  }));
}

/** Formats the output of `crm_resource --why` as text. */
export async function reasonLines(cluster: Cluster, node: string | undefined): Promise<string> {
  const lines = (await reasonsOf(cluster, node)).map(({ id, isRunning, isDisabled, host }) => {
    const place = host === undefined ? '' : ` on host ${host}`;
    const held = isDisabled ? `Configuration specifies '${id}' should remain stopped\n` : '';
    return `Resource ${id} is ${isRunning ? '' : 'not '}running${place}\n${held}`;
  });
  return lines.join('');
}

/** Formats the output of `crm_resource --why` as XML, for one resource or for all. */
export async function reasonsXml(
  cluster: Cluster,
  { node, resource }: { readonly node: string | undefined; readonly resource: Resource | undefined },
): Promise<XmlOutput[]> {
  const check = ({ id, isDisabled }: Reason): XmlOutput => ({
    name: 'check',
    attributes: { id, ...(isDisabled ? { remain_stopped: 'true' } : {}) },
    children: [],
  });
  if (resource)
    return (await reasonsFor(cluster, [resource])).map((each) => ({
      name: 'reason',
      attributes: { running: String(each.isRunning) },
      children: [check(each)],
    }));
  const children = (await reasonsOf(cluster, node)).map((each) => ({
    name: 'resource',
    attributes: { id: each.id, running: String(each.isRunning), host: each.host },
    children: [check(each)],
  }));
  return [{ name: 'reason', attributes: {}, children: [{ name: 'resources', attributes: {}, children }] }];
}
