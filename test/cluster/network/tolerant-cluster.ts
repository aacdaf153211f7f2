import { onTestFinished } from 'vitest';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import type { Setup } from '../../harness/products/product-cluster.ts';
import { productSkipReason } from '../../harness/products/products.ts';

export const reason = productSkipReason('holdfast');
if (reason) console.warn(`the silence tolerance: skipped, ${reason}`);

export async function open(setup: Setup): Promise<HoldfastCluster> {
  const cluster = new HoldfastCluster(setup);
  onTestFinished(() => cluster.close());
  await cluster.open();
  return cluster;
}
