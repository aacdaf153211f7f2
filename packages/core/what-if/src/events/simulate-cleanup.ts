import {
  type ClusterInformation,
  ConfigurationFacts,
  type NodeState,
  resourceIdOf,
  stateOfExitCode,
} from '@holdfast/model';

/** Selects the failures to clear. An absent field matches everything. */
export interface FailureFilter {
  /** Configured ids of primitives and bundles. */
  readonly resources?: readonly string[];
  readonly node?: string | undefined;
}

/** Returns the cluster as it would be after a cleanup, without the selected failed results and fail counts. */
export function simulateCleanup(
  input: ClusterInformation,
  { resources, node }: FailureFilter,
): ClusterInformation {
  const facts = new ConfigurationFacts(input.configuration);
  const isSelected = (instance: string): boolean =>
    resources === undefined ||
    resources.includes(resourceIdOf(instance)) ||
    resources.includes(facts.definitionOf(instance)?.id ?? '');
  const nodes = input.status.nodes.map((each) =>
    node === undefined || each.name === node ? withoutFailures(each, isSelected) : each,
  );
  return { ...input, status: { ...input.status, nodes } };
}

function withoutFailures(node: NodeState, isSelected: (instance: string) => boolean): NodeState {
  const resources = node.resources.map((history) =>
    isSelected(history.id)
      ? { ...history, operations: history.operations.filter(({ rcCode }) => isNonFailureCode(rcCode)) }
      : history,
  );
  const transientAttributes = node.transientAttributes.map((block) => ({
    ...block,
    pairs: block.pairs.filter(({ name = '' }) => {
      const counted = /^(?:fail-count|last-failure)-(.+?)(?:#.*)?$/.exec(name);
      return counted?.[1] === undefined || !isSelected(counted[1]);
    }),
  }));
  return { ...node, resources, transientAttributes };
}

/** Returns whether an exit code is not a failure: running, not running, promoted or degraded. */
function isNonFailureCode(rcCode: number): boolean {
  const found = stateOfExitCode(rcCode);
  return found !== undefined && found.condition !== 'failed';
}
