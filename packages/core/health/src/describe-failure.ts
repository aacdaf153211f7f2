import { INFINITY_SCORE, OCF, unexpectedCodeText } from '@holdfast/model';
import type { FailureReport } from '@holdfast/protocol';
import { listed } from './listed.ts';

/** Describes a failure: the agent's exit reason, the operation, and whether it is retried. */
export function describeFailed(failure: FailureReport): string {
  const retry = retryAfter(failure);
  return `${describeFailures([failure])}${retry === undefined ? '' : `; ${retry}`}`;
}

/** Describes the newest of a resource's failures, and names every node on which that operation has failed. */
export function describeFailures(failures: readonly FailureReport[]): string | undefined {
  const alike = sameAsNewest(failures);
  const [last] = alike;
  if (last === undefined) return undefined;
  const { operation, rcCode, exitReason, failCount } = last;
  const nodesOf = (found: readonly FailureReport[]) => [...new Set(found.map(({ node }) => node))].sort();
  const same = nodesOf(alike.filter((each) => each.rcCode === rcCode && each.exitReason === exitReason));
  // Error lines often differ only in a time or a path. `resource why` shows them all.
  const others = nodesOf(alike).filter((node) => !same.includes(node));
  const also = others.length === 0 ? '' : `, and also on ${listed(others)}`;
  const where = `${operation} failed on ${listed(same)}${also}`;
  const count = failCount > 1 && failCount < INFINITY_SCORE ? `fail count ${failCount}` : undefined;
  if (exitReason) return `${exitReason.replace(/\.$/, '')} (${count ? `${where}, ${count}` : where})`;
  // Compare with `promoted`, because "running" counts as a failure only if a promoted instance was expected.
  const code =
    rcCode === OCF.unknown ? '' : `: ${unexpectedCodeText(rcCode, OCF.promoted) ?? `exit code ${rcCode}`}`;
  return `${where}${code}${count ? ` (${count})` : ''}`;
}

/** Returns the newest failure, followed by those of the same operation. */
export function sameAsNewest(failures: readonly FailureReport[]): FailureReport[] {
  // A fail count that has outlived its record says the least.
  const [last, ...others] = failures.toSorted(
    (a, b) => b.atMs - a.atMs || Number(a.rcCode === OCF.unknown) - Number(b.rcCode === OCF.unknown),
  );
  if (last === undefined) return [];
  return [last, ...others.filter(({ operation }) => operation === last.operation)];
}

/** States when the resource is tried again on the node of a failure. Undefined if nothing keeps it from running. */
export function retryAfter({ node, failCount, retryInMs, isAvoided }: FailureReport): string | undefined {
  if (retryInMs !== undefined) return `next retry on ${node} in ${Math.ceil(retryInMs / 1000)} s`;
  if (failCount >= INFINITY_SCORE) return `no retry on ${node}`;
  return isAvoided ? `${node} is used again only if no other node can run it` : undefined;
}
