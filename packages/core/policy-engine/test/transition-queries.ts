import type { ClusterInformation, GraphAction } from '@holdfast/model';
import { type ComputeOptions, computeTransition } from '../src/index.ts';

export const HOLDFAST: ComputeOptions = { pacemakerCompatible: false };
export const PACEMAKER: ComputeOptions = { pacemakerCompatible: true };

/** Returns the decisions of the next transition as `VERB SUBJECT`. */
export function decided(input: ClusterInformation, options?: ComputeOptions): string[] {
  return computeTransition(input, options).decisions.map(({ verb, subject }) => `${verb} ${subject}`);
}

export function scheduledActions(input: ClusterInformation, options?: ComputeOptions): GraphAction[] {
  return computeTransition(input, options).graph.synapses.map(({ action }) => action);
}

/** Returns the keys of the actions that the action `key` waits for. */
export function inputsOf(input: ClusterInformation, key: string): string[] {
  const { synapses } = computeTransition(input).graph;
  const keys = new Map(synapses.map(({ action }) => [action.id, action.operationKey]));
  const found = synapses.find(({ action }) => action.operationKey === key);
  return (found?.inputs ?? []).map((id) => keys.get(id) ?? '');
}
