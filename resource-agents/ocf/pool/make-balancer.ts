import type { Balancer, PoolIdentity } from './balancer.ts';
import { HaproxyBalancer } from './haproxy-balancer.ts';
import { IpvsBalancer } from './ipvs-balancer.ts';
import { NftBalancer } from './nft-balancer.ts';
import { BACKENDS, type Backend } from './pool-settings.ts';

const KINDS = { nftables: NftBalancer, haproxy: HaproxyBalancer, ipvs: IpvsBalancer } as const;

export function makeBalancer(backend: Backend, identity: PoolIdentity): Balancer {
  return new KINDS[backend](identity);
}

/** Creates one balancer per backend, because a pool may have switched backends while running. */
export function everyBalancer(identity: PoolIdentity): Balancer[] {
  return BACKENDS.map((each) => makeBalancer(each, identity));
}
