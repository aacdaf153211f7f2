import {
  type Configuration,
  DATA_AGENT_TYPES,
  dataDirectoriesOf,
  FILESYSTEM_AGENT_TYPES,
  findSharedData,
  findSharedDisks,
  type HoldfastError,
  hasFilesystems,
  listFindings,
} from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { changeError, type ProposedChange } from './proposed-change.ts';

/**
 * Refuses a change that gives a data directory or a disk a second writer. What is stored may stay.
 */
export function sharedDataError(
  context: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  return changeError(context, request, {
    mentions: [...DATA_AGENT_TYPES, ...FILESYSTEM_AGENT_TYPES],
    concernsAll: (present) => dataDirectoriesOf(present).size > 0 || hasFilesystems(present),
    errorOf,
  });
}

function errorOf({ present, proposed, nodes }: ProposedChange): HoldfastError | undefined {
  const find = (each: Configuration) => [...findSharedData(each, nodes), ...findSharedDisks(each)];
  const stored = new Set(find(present).map(({ problem }) => problem));
  const added = find(proposed).filter(({ level, problem }) => level === 'error' && !stored.has(problem));
  return added.length > 0 ? listFindings('CONFIG_INVALID', added) : undefined;
}
