import type { Machine } from '../../harness/namespaces/machine.ts';
import type { ProductCluster, Setup } from '../../harness/products/product-cluster.ts';
import { PRODUCTS, type Product } from '../../harness/products/products.ts';
import { SHIPPED_TIMING } from '../../harness/timing.ts';
import { accounted, removeGroup } from './usage.ts';

/** The shortest detection timeout that Holdfast supports. */
export const SUBSECOND_MS = 300;

export const USUAL_SETUP: Setup = {
  nodes: 3,
  detectionMs: SHIPPED_TIMING.detectionTimeoutMs,
  vip: 'none',
  dummies: 0,
  fencing: false,
};

/** One run of a scenario on one product. */
export interface Run<P extends Product = 'holdfast' | 'pacemaker'> {
  readonly product: P;
  readonly reps: number;
  readonly nodes: number;
  /** The detection timeout of the scenario `large`. */
  readonly detectionMs: number;
  readonly minutes: number;
  /** How long a cluster is idle before its cost is measured. */
  readonly settleMs: number;
  /** Adds one value to each of these figures. Times are milliseconds. */
  record(figures: Readonly<Record<string, number>>, prefix?: string): void;
}

/** Aborted when the benchmark has received a signal. */
export const interruption = new AbortController();
const openClusters = new Set<ProductCluster>();

export async function closeCluster(cluster: ProductCluster): Promise<void> {
  if (!openClusters.delete(cluster)) return;
  await cluster.close();
  for (const node of cluster.machines) await removeGroup(node);
}

/** Closes the open clusters. Their daemons are detached, and would outlive an interrupted benchmark. */
export async function closeClusters(): Promise<void> {
  for (const cluster of openClusters) await closeCluster(cluster);
}

/** Returns a new cluster that is idle, and leaves the others open. */
export async function addCluster<P extends Product>(
  product: P,
  setup: Setup,
): Promise<InstanceType<(typeof PRODUCTS)[P]>> {
  interruption.signal.throwIfAborted();
  const cluster = new PRODUCTS[product](setup);
  cluster.wrapper = accounted;
  openClusters.add(cluster);
  await cluster.open().catch(async (error) => {
    await closeCluster(cluster);
    throw error;
  });
  return cluster as InstanceType<(typeof PRODUCTS)[P]>;
}

/** Closes the previous cluster, and returns a new one that is idle. */
export async function openCluster<P extends Product>(product: P, setup: Partial<Setup>) {
  await closeClusters();
  return addCluster(product, { ...USUAL_SETUP, ...setup });
}

export function meanOf(nodes: readonly Machine[], measure: (node: Machine) => number): number {
  return nodes.reduce((sum, node) => sum + measure(node), 0) / nodes.length;
}
