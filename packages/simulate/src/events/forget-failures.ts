import { type ClusterInformation, foundBy, type NodeState } from '@holdfast/model';

/** Selects the failures to clear. An absent field matches everything. */
export interface ForgottenFailures {
  /** Configured ids of primitives. */
  readonly resources?: readonly string[];
  readonly node?: string;
}

/** Returns the cluster as it would be after a cleanup, without the selected failed results and fail counts. */
export function forgetFailures(
  input: ClusterInformation,
  { resources, node }: ForgottenFailures,
): ClusterInformation {
  const isMeant = (instance: string): boolean =>
    resources === undefined || resources.includes(instance.replace(/:\d+$/, ''));
  const nodes = input.status.nodes.map((each) =>
    node === undefined || each.name === node ? withoutFailures(each, isMeant) : each,
  );
  return { ...input, status: { ...input.status, nodes } };
}

function withoutFailures(node: NodeState, isMeant: (instance: string) => boolean): NodeState {
  const resources = node.resources.map((history) =>
    isMeant(history.id)
      ? { ...history, operations: history.operations.filter(({ rcCode }) => saysHowItIs(rcCode)) }
      : history,
  );
  const transientAttributes = node.transientAttributes.map((block) => ({
    ...block,
    pairs: block.pairs.filter(({ name = '' }) => {
      const counted = /^(?:fail-count|last-failure)-(.+?)(?:#.*)?$/.exec(name);
      return counted?.[1] === undefined || !isMeant(counted[1]);
    }),
  }));
  return { ...node, resources, transientAttributes };
}

/** Returns whether an exit code is not a failure: running, not running, promoted or degraded. */
function saysHowItIs(rcCode: number): boolean {
  const found = foundBy(rcCode);
  return found !== undefined && found.condition !== 'failed';
}
