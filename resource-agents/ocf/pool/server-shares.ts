import type { PoolServer } from '@holdfast/pool';
import type { ServerHealth } from './server-health.ts';

/** A server and its share of the new connections. */
export interface Share {
  readonly server: PoolServer;
  /** Weight relative to the sum of all shares. At least 1. */
  readonly parts: number;
}

export interface ShareOptions {
  readonly servers: readonly { readonly server: PoolServer; readonly health: ServerHealth | undefined }[];
  /** Fallback server that gets all clients while the healthy servers' total weight is below `leastWeight`. */
  readonly sorryServer?: PoolServer;
  /** Total weight of healthy servers below which the fallback server takes over. Ignored without one. */
  readonly leastWeight: number;
  /** Time over which a recovered server ramps up to its full share. 0 disables slow start. */
  readonly slowStartMs: number;
  readonly nowMs: number;
}

const STEPS = 10;

/** Distributes new connections among the healthy servers by weight, or else to the fallback server. */
export function computeShares(options: ShareOptions): readonly Share[] {
  const { servers, sorryServer, leastWeight } = options;
  const eligible = servers.filter(({ server, health }) => health?.up && server.weight > 0);
  const weight = eligible.reduce((sum, { server }) => sum + server.weight, 0);
  if (sorryServer && weight < Math.max(1, leastWeight)) return [{ server: sorryServer, parts: 1 }];
  const steps = eligible.map(({ server, health }) => ({ server, step: stepOf(health!, options) }));
  // Slow start applies only if another server is at full weight and can take the remaining clients.
  const isGrowing = steps.some(({ step }) => step < STEPS) && steps.some(({ step }) => step === STEPS);
  return steps.map(({ server, step }) => ({ server, parts: server.weight * (isGrowing ? step : 1) }));
}

/** Returns true while a server is in slow start, so that the shares must be recomputed. */
export function isInSlowStart(options: ShareOptions): boolean {
  return options.servers.some(({ health }) => health?.up && stepOf(health, options) < STEPS);
}

function stepOf({ sinceMs }: ServerHealth, { slowStartMs, nowMs }: ShareOptions): number {
  if (slowStartMs <= 0) return STEPS;
  return Math.min(STEPS, 1 + Math.floor(((nowMs - sinceMs) / slowStartMs) * STEPS));
}
