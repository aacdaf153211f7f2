import { isReachable, stallOf } from '@holdfast/cluster-state';
import {
  type ChangeOperation,
  ConfigurationFacts,
  findGuaranteeErrors,
  GUARANTEE,
  HoldfastError,
  listFindings,
  mentionsGuarantee,
  roughlyApplied,
  withdrawnAvailability,
} from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { decodedOperations, mentionsAny } from './staged-requests.ts';

/** Refuses a change that rule 30 forbids. What is stored may stay, so that it can be edited. */
export function guaranteeError(
  context: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  if (request.kind !== 'change' && request.kind !== 'changeStaged') return undefined;
  const { configuration, staged, withdrawn } = context.replica.state;
  const isNamed = mentionsAny(staged, request, [GUARANTEE]);
  if (!isNamed && !withdrawn && !mentionsGuarantee(configuration.configuration)) return undefined;
  const operations = decodedOperations(staged, request);
  return operations instanceof HoldfastError ? operations : errorOf(context, operations);
}

function errorOf(context: NodeContext, operations: readonly ChangeOperation[]): HoldfastError | undefined {
  const { state, facts } = context.replica;
  const present = state.configuration.configuration;
  const proposed = roughlyApplied(present, operations);
  const found = findGuaranteeErrors(proposed);
  const stored = new Set(found.length > 0 ? findGuaranteeErrors(present).map(({ problem }) => problem) : []);
  const errors = found.filter(({ problem }) => !stored.has(problem));
  if (errors.length > 0) return listFindings('CONFIG_INVALID', errors);
  const next = new ConfigurationFacts(proposed, facts);
  const absent = absentHosts(context).join(', ');
  if (absent === '') return undefined;
  return unsupported(
    withdrawnAvailability(facts, next, state.withdrawn?.services),
    `guarantee=availability can be removed only while all nodes are online, also by adding the resource again, because ${absent} may run the resource, ` +
      'or start it after booting alone; start the daemon there, or use holdfast cluster remove',
  );
}

function unsupported(id: string | undefined, problem: string): HoldfastError | undefined {
  return id === undefined
    ? undefined
    : new HoldfastError('CONFIG_UNSUPPORTED', { problem: `${id}: ${problem}`, id });
}

/** Returns the nodes that may have a copy of the present configuration, and would not learn of a change. */
function absentHosts(context: NodeContext): string[] {
  const { replica } = context;
  return [...replica.state.members.values()]
    .filter(({ witness, status }) => !witness && status !== 'new')
    .filter(
      ({ name, status }) => status !== 'admitted' || !isReachable(context, name) || stallOf(context, name),
    )
    .map(({ name }) => name);
}
