import type { Machine } from '../../harness/namespaces/machine.ts';
import type { ProductCluster, Setup } from '../../harness/products/product-cluster.ts';
import { PRODUCTS, type Product } from '../../harness/products/products.ts';
import { SHIPPED_TIMING } from '../../harness/timing.ts';
import { accounted, removeGroup } from './usage.ts';

/** The shortest detection timeout that Holdfast supports. */
export const SUBSECOND_MS = 300;

const USUAL_SETUP: Setup = {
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
  readonly minutes: number;
  /** How long a cluster is idle before its cost is measured. */
  readonly settleMs: number;
  /** Adds one value to each of these figures. Times are milliseconds. */
  record(figures: Readonly<Record<string, number>>, prefix?: string): void;
}

const openClusters = new Set<ProductCluster>();

/** Closes the open clusters. Their daemons are detached, and would outlive an interrupted benchmark. */
export async function closeClusters(): Promise<void> {
  for (const cluster of openClusters) {
    openClusters.delete(cluster);
    await cluster.close();
    for (const node of cluster.machines) await removeGroup(node);
  }
}

/** Closes the previous cluster, and returns a new one that is idle. */
export async function openCluster<P extends Product>(
  product: P,
  setup: Partial<Setup>,
): Promise<InstanceType<(typeof PRODUCTS)[P]>> {
  await closeClusters();
  const cluster = new PRODUCTS[product]({ ...USUAL_SETUP, ...setup });
  cluster.wrapper = accounted;
  openClusters.add(cluster);
  await cluster.open();
  return cluster as InstanceType<(typeof PRODUCTS)[P]>;
}

export function meanOf(nodes: readonly Machine[], measure: (node: Machine) => number): number {
  return nodes.reduce((sum, node) => sum + measure(node), 0) / nodes.length;
}
