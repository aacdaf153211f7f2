import { type PoolServer, readServer } from '@holdfast/pool';
import type { DesiredService } from '../ocf/pool/balancer.ts';

const server = (text: string) => readServer(text) as PoolServer;

/** Builds the desired state of a pool with two weighted servers and one with weight 0. */
export const desiredService = (more: Partial<DesiredService> = {}): DesiredService => ({
  pool: 'test',
  backend: 'ipvs',
  address: '10.0.0.100',
  protocol: 'tcp',
  ports: [80],
  servers: [],
  method: 'round-robin',
  mode: 'tcp',
  stickyMs: 0,
  ipvs: { forwarding: 'nat', syncId: 1 },
  masquerade: true,
  forwardsOnlyPools: false,
  check: { kind: 'tcp', ask: '/', statuses: '200', timeoutMs: 1000 },
  intervalMs: 1000,
  limits: { rise: 1, fall: 1 },
  leastWeight: 1,
  slowStartMs: 0,
  shares: [
    { server: server('10.0.0.2:8000'), parts: 3 },
    { server: server('10.0.0.3'), parts: 1 },
  ],
  resting: [server('10.0.0.4*0')],
  displaced: [],
  ...more,
});
