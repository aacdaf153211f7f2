import { type Configuration, HoldfastError, roughlyApplied } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { decodedOperations, mentionsAny } from './staged-requests.ts';

/** A change of the configuration that the leader has not proposed yet. */
export interface ProposedChange {
  readonly present: Configuration;
  /** The configuration after the change. It has not been validated. */
  readonly proposed: Configuration;
  /** The nodes that can run resources. */
  readonly nodes: readonly string[];
}

/** A reason to refuse a change. Decoding a large change blocks the leader, so a check says which ones concern it. */
export interface ChangeCheck {
  /** A change that has one of these strings concerns the check. */
  readonly mentions: readonly string[];
  /** Whether every change of this configuration concerns the check. */
  readonly concernsAll?: (present: Configuration) => boolean;
  readonly errorOf: (change: ProposedChange) => HoldfastError | undefined;
}

/** Applies a check to a request, if that is a change that concerns it. */
export function changeError(
  { replica }: NodeContext,
  request: ApiRequest | ReadIndexRequest,
  { mentions, concernsAll, errorOf }: ChangeCheck,
): HoldfastError | undefined {
  if (request.kind !== 'change' && request.kind !== 'changeStaged') return undefined;
  const { configuration, staged, members } = replica.state;
  const present = configuration.configuration;
  // A resource can take its agent from a template, which the change then does not mention.
  if (present.templates.length === 0 && !concernsAll?.(present) && !mentionsAny(staged, request, mentions))
    return undefined;
  const operations = decodedOperations(staged, request);
  if (operations instanceof HoldfastError) return operations;
  const nodes = [...members.values()].flatMap(({ name, witness }) => (witness ? [] : name));
  return errorOf({ present, proposed: roughlyApplied(present, operations), nodes });
}
