import type { StatusView } from './status-view.ts';

/** Returns the nodes that keep the cluster below the leader's feature level. */
export function laggardsOf({ state, featureLevel }: StatusView['replica']): string[] {
  if (state.featureLevel >= featureLevel) return [];
  return [...state.members.values()]
    .filter(({ status, featureLevel: level }) => status !== 'new' && level < featureLevel)
    .map(({ name }) => name);
}
