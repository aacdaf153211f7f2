/** @holdfast/pool: the servers and the state of a load-balanced pool. See README.md. */

export * from './pool-server.ts';
export * from './pool-state.ts';
export type * from './pool-state-types.ts';
export * from './validate-pool.ts';
