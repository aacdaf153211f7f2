import { existsSync } from 'node:fs';
import { namespacesSkipReason } from '../namespaces/skip-reason.ts';
import { HoldfastCluster } from './holdfast-cluster.ts';
import { KeepalivedCluster } from './keepalived-cluster.ts';
import { PacemakerCluster } from './pacemaker-cluster.ts';

export const PRODUCTS = {
  holdfast: HoldfastCluster,
  pacemaker: PacemakerCluster,
  keepalived: KeepalivedCluster,
};
export type Product = keyof typeof PRODUCTS;

const DAEMONS = { holdfast: [], pacemaker: ['corosync', 'pacemakerd'], keepalived: ['keepalived'] };

/** Returns the reason why a product cannot run here, or undefined. */
export function productSkipReason(product: Product): string | undefined {
  const missing = DAEMONS[product].find((name) => !existsSync(`/usr/sbin/${name}`));
  return missing ? `${missing} is not installed` : namespacesSkipReason();
}
