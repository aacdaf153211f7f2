import type { XmlOutput } from '@holdfast/formats';
import type { Resource } from '@holdfast/model';
import { resourceValues } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import { activeCopies } from './resource-moves.ts';

/** A resource that runs, or the reason why it does not, as far as the configuration says so. */
interface Reason {
  readonly id: string;
  readonly isRunning: boolean;
  /** It is meant to be stopped. */
  readonly isHeld: boolean;
  /** The node that was asked about. */
  readonly host?: string;
}

/** Every resource with its reason; of a node, what runs there. */
async function reasonsOf(cluster: Cluster, node: string | undefined): Promise<Reason[]> {
  if (node !== undefined) {
    const { resources } = await cluster.status();
    const here = resources.filter(({ copies = [] }) => copies.some((each) => each.node === node));
    return here.map(({ id }) => ({ id, isRunning: true, isHeld: false, host: node }));
  }
  const { resources } = cluster.configuration().configuration;
  return Promise.all(resources.map((each) => reasonOf(cluster, each)));
}

async function reasonOf(cluster: Cluster, resource: Resource): Promise<Reason> {
  const { id } = resource;
  const isRunning = (await activeCopies(cluster, resource)).length > 0;
  const { configuration } = cluster.configuration();
  const isHeld = !isRunning && resourceValues(configuration, 'meta')(id, 'target-role') === 'Stopped';
  return { id, isRunning, isHeld };
}

/** The reasons as people are told them. */
export async function reasonLines(cluster: Cluster, node: string | undefined): Promise<string> {
  const lines = (await reasonsOf(cluster, node)).map(({ id, isRunning, isHeld, host }) => {
    const place = host === undefined ? '' : ` on host ${host}`;
    const held = isHeld ? `Configuration specifies '${id}' should remain stopped\n` : '';
    return `Resource ${id} is ${isRunning ? '' : 'not '}running${place}\n${held}`;
  });
  return lines.join('');
}

/** The same as a document, of one resource or of all. */
export async function reasonsXml(
  cluster: Cluster,
  { node, resource }: { readonly node: string | undefined; readonly resource: Resource | undefined },
): Promise<XmlOutput[]> {
  const check = ({ id, isHeld }: Reason): XmlOutput => ({
    name: 'check',
    attributes: { id, ...(isHeld ? { remain_stopped: 'true' } : {}) },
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
