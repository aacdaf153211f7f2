import type { ReplicatedState } from '@holdfast/cluster-state';
import { type ChangeOperation, changeFromJson, HoldfastError, LIMITS } from '@holdfast/model';
import type { Authorship } from '@holdfast/node';
import type { ApiRequest } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

const MAX_ID_CHARS = 64;

/** Returns the log command for a staged-change request, or undefined if the (untrusted) request is malformed. */
export function stagedCommand(
  request: Extract<ApiRequest, { kind: 'stage' | 'changeStaged' }>,
  author: Authorship,
): ReplicatedCommand | undefined {
  const { id } = request;
  if (typeof id !== 'string' || id === '' || id.length > MAX_ID_CHARS) return undefined;
  if (request.kind === 'changeStaged') {
    const { parts, dryRun, origin } = request;
    if (!isCount(parts)) return undefined;
    return { kind: 'configureStaged', id, parts, dryRun: dryRun === true, origin: String(origin), ...author };
  }
  const { part, operations } = request;
  if (!isCount(part) || !Array.isArray(operations) || operations.length > LIMITS.operationsPerChange)
    return undefined;
  return { kind: 'stage', id, part, operations };
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Returns true if a change has one of these strings. Decoding a large change to find out would block the leader. */
export function mentionsAny(
  staged: ReplicatedState['staged'],
  request: Extract<ApiRequest, { kind: 'change' | 'changeStaged' }>,
  strings: readonly string[],
): boolean {
  const json = request.kind === 'change' ? JSON.stringify(request.change ?? null) : '';
  return strings.some((each) =>
    request.kind === 'change' ? json.includes(`"${each}"`) : staged.includes(request.id, `"${each}"`),
  );
}

/** Decodes all operations of a change, whether it is sent whole or in parts. This is slow for a large change. */
export function decodedOperations(
  staged: ReplicatedState['staged'],
  request: Extract<ApiRequest, { kind: 'change' | 'changeStaged' }>,
): readonly ChangeOperation[] | HoldfastError {
  try {
    const json =
      request.kind === 'change' ? request.change : resultOf(staged.read(request.id, request.parts));
    return changeFromJson(json).operations;
  } catch (error) {
    if (error instanceof HoldfastError) return error;
    throw error;
  }
}

function resultOf<T>(slices: Generator<void, T>): T {
  for (;;) {
    const step = slices.next();
    if (step.done) return step.value;
  }
}
