import type { ClusterInformation, CopyReport } from '@holdfast/model';
import { type DatabaseView, valueIn } from './read-databases.ts';

/**
 * A database that `ocf:heartbeat:pgsql` runs with `rep_mode`, as far as the attributes tell that it sets: roles,
 * positions, and which standby is synchronous. Undefined: it sets none for this resource.
 */
export function databaseOfPgsql(
  { configuration, status }: ClusterInformation,
  id: string,
): DatabaseView | undefined {
  const copies = status.nodes.flatMap((node): CopyReport[] => {
    const has = (name: string) => valueIn(node.transientAttributes, `${id}-${name}`);
    const state = has('status');
    if (state === undefined || state === 'STOP' || state === 'UNKNOWN') return [];
    const shown = has('xlog-loc') ?? has('master-baseline');
    const lasting = configuration.nodes.find(({ name }) => name === node.name)?.attributes ?? [];
    const data = valueIn(lasting, `${id}-data-status`);
    const isPrimary = state === 'PRI';
    const isAlone = state === 'HS:alone' || data === 'DISCONNECT';
    return [
      {
        node: node.name,
        role: isPrimary ? 'primary' : 'replica',
        atMs: 0,
        ...(shown === undefined ? {} : { shown }),
        ...(isPrimary ? {} : { sync: data === 'STREAMING|SYNC' ? 'waits' : 'follows' }),
        ...(isAlone && !isPrimary ? { trouble: 'it follows nobody' } : {}),
      },
    ];
  });
  if (copies.length === 0) return undefined;
  const primary = copies.find(({ role }) => role === 'primary');
  const others = copies.filter((each) => each !== primary).map(({ node }) => node);
  const hasHeir = copies.some(({ sync }) => sync === 'waits');
  return { id, copies, safeToLose: !primary ? [] : hasHeir ? [primary.node, ...others] : others };
}
