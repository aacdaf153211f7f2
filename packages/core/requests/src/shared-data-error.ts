import {
  type Configuration,
  DATA_AGENT_TYPES,
  dataDirectoriesOf,
  FILESYSTEM_AGENT_TYPES,
  findingsError,
  findSharedData,
  findSharedDisks,
  HoldfastError,
  hasFilesystems,
  roughlyApplied,
} from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { decodedOperations, mentionsAny } from './staged-requests.ts';

/**
 * Refuses a change that gives a data directory or a disk a second writer. What an earlier version has stored may stay.
 */
export function sharedDataError(
  { replica }: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  if (request.kind !== 'change' && request.kind !== 'changeStaged') return undefined;
  const { configuration, staged, members } = replica.state;
  const present = configuration.configuration;
  const isUnconcerned =
    present.templates.length === 0 &&
    dataDirectoriesOf(present).size === 0 &&
    !hasFilesystems(present) &&
    !mentionsAny(staged, request, [...DATA_AGENT_TYPES, ...FILESYSTEM_AGENT_TYPES]);
  if (isUnconcerned) return undefined;
  const operations = decodedOperations(staged, request);
  if (operations instanceof HoldfastError) return operations;
  const nodes = [...members.values()].flatMap(({ name, witness }) => (witness ? [] : name));
  const find = (each: Configuration) => [...findSharedData(each, nodes), ...findSharedDisks(each)];
  const stored = new Set(find(present).map(({ problem }) => problem));
  const added = find(roughlyApplied(present, operations)).filter(
    ({ level, problem }) => level === 'error' && !stored.has(problem),
  );
  return added.length > 0 ? findingsError(added) : undefined;
}
