import { type ClusterInformation, formatAge, privateAttribute } from '@holdfast/model';
import { type PoolState, poolStateFromText, poolStateName } from '@holdfast/pool';
import { formatTable } from '@holdfast/text';
import type { Paint } from './terminal-colours.ts';

/** A server pool as reported by the load balancer on one node. */
export interface PoolView extends PoolState {
  /** Name of the resource. */
  readonly id: string;
  /** The node that runs the load balancer. */
  readonly node: string;
}

const TOO_FEW = 'the total weight of the healthy servers is below minimum_weight';

/** Returns all pools for which a load balancer has published state. */
export function readPools({ status }: ClusterInformation): PoolView[] {
  const prefix = privateAttribute(poolStateName(''));
  return status.nodes.flatMap(({ name: node, transientAttributes }) =>
    transientAttributes
      .flatMap(({ pairs }) => pairs)
      .flatMap(({ name = '', value = '' }) => {
        const state = name.startsWith(prefix) ? poolStateFromText(value) : undefined;
        return state ? [{ id: name.slice(prefix.length), node, ...state }] : [];
      }),
  );
}

/** Formats a pool with one line per server: its state, the time in that state, and the reason. */
export function formatPool(pool: PoolView, nowMs: number, paint: Paint): string[] {
  const { id, node, service, backend, servers } = pool;
  const isSorry = servers.some(({ state }) => state === 'sorry');
  const rows = servers.map(({ name, place, weight, state, sinceMs, connections, problem }) => ({
    state,
    cells: [
      name === place ? '' : name,
      place,
      `weight ${weight}`,
      `${state} for ${formatAge(nowMs - sinceMs)}`,
      connections === undefined ? '' : `${connections} connection${connections === 1 ? '' : 's'}`,
    ],
    problem: problem ?? (isSorry && state === 'off' && weight > 0 ? TOO_FEW : undefined),
  }));
  const table = formatTable(rows.map(({ cells }) => cells));
  const lines = rows.map(({ state, problem }, at) => {
    const line = `  ${table[at]}${problem === undefined ? '' : `: ${problem}`}`;
    return state === 'down' ? paint.bad(line) : line;
  });
  const serving = servers.filter(({ state }) => state === 'up').length;
  const own = servers.filter(({ state }) => state !== 'sorry').length;
  const by = backend === undefined ? '' : ` via ${backend}`;
  const head = `${paint.bold(id)} on ${node}: ${service}, ${serving} of ${own} servers receiving traffic${by}`;
  return [isSorry ? `${head}: traffic goes to the sorry server` : head, ...lines];
}
