import type { XmlOutput } from '@holdfast/formats';
import { type Resource, resourceValues } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import { runningInstances } from './resource-moves.ts';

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
  return Promise.all(resources.map((each) => reasonOf(cluster, each)));
}

async function reasonOf(cluster: Cluster, resource: Resource): Promise<Reason> {
  const { id } = resource;
  const isRunning = (await runningInstances(cluster, resource)).length > 0;
  const { configuration } = cluster.configuration();
  const isDisabled = !isRunning && resourceValues(configuration, 'meta')(id, 'target-role') === 'Stopped';
  return { id, isRunning, isDisabled };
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
  if (resource) {
    const reason = await reasonOf(cluster, resource);
    return [{ name: 'reason', attributes: { running: String(reason.isRunning) }, children: [check(reason)] }];
  }
  const children = (await reasonsOf(cluster, node)).map((each) => ({
    name: 'resource',
    attributes: { id: each.id, running: String(each.isRunning), host: each.host },
    children: [check(each)],
  }));
  return [{ name: 'reason', attributes: {}, children: [{ name: 'resources', attributes: {}, children }] }];
}
