import { durationOf, numberIn } from './block-reader.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import type { Parameters } from './node-parameters.ts';
import type { VrrpInstance } from './vrrp-instance.ts';
import type { Track } from './vrrp-tracks.ts';

/** What one host contributes to a service. */
export interface Candidate {
  readonly host: string;
  readonly instances: readonly VrrpInstance[];
  readonly priority: number;
  readonly tracks: readonly Track[];
}

const MAX_DELAY_S = 1000;

/**
 * Translates `nopreempt` and `preempt_delay`, and reports where Holdfast chooses differently from VRRP.
 * @returns whether the service never fails back, and the tracker parameters of each host otherwise
 */
export function translatePreemption(
  candidates: readonly Candidate[],
  report: ReportOutcome,
): { readonly stays: boolean; readonly byHost: ReadonlyMap<string, Parameters> } {
  const reachable = new Map(candidates.map((each) => [each, reachablePriorities(each)]));
  const compare = (one: Candidate, holds: (own: number, other: number) => boolean) =>
    [...reachable].some(
      ([other, theirs]) =>
        other !== one && reachable.get(one)?.some((own) => theirs.some((each) => holds(own, each))),
    );
  const isPatient = ({ instances }: Candidate) =>
    instances.some(({ settings, startsAsMaster }) => !startsAsMaster && settings.all('nopreempt').length > 0);
  // Stickiness applies to all nodes, so it fits only if no node would ever preempt another.
  const stays =
    candidates.some(isPatient) &&
    candidates.every((each) => isPatient(each) || !compare(each, (a, b) => a > b));
  const byHost = new Map<string, Parameters>();
  for (const candidate of candidates) {
    const delayS = Math.max(...candidate.instances.map((each) => reportSettings(each, stays, report)));
    byHost.set(candidate.host, {
      nopreempt: !stays && isPatient(candidate) ? 'true' : undefined,
      preempt_delay: !stays && delayS > 0 ? durationOf(delayS) : undefined,
    });
    const mayTie = compare(candidate, (a, b) => a === b);
    for (const { settings, statement, priority } of candidate.instances) {
      const change = (reason: string) => report(settings.one('priority') ?? statement, ['changed', reason]);
      if (mayTie)
        change('another node can have the same priority, and Holdfast may then choose either of them');
      if (priority !== candidate.priority)
        change(`the whole sync group has the score ${candidate.priority} here`);
    }
  }
  return { stays, byHost };
}

/** Reports the preemption settings of an instance. @returns its effective `preempt_delay` in seconds */
function reportSettings(
  { settings, startsAsMaster }: VrrpInstance,
  stays: boolean,
  report: ReportOutcome,
): number {
  const noPreempt = settings.all('nopreempt');
  for (const line of noPreempt)
    if (startsAsMaster) report(line, ['dropped', 'keepalived ignores it with state MASTER']);
    else if (stays)
      report(line, ['kept', 'no failback (resource-stickiness=INFINITY, which also blocks a manual move)']);
    else
      report(line, [
        'changed',
        'another node preempts, so this one takes over only if no other can, even at startup',
      ]);
  settings.take(
    'preempt',
    noPreempt.length > 0
      ? ['dropped', 'contradicts nopreempt']
      : ['kept', 'the virtual IPs fail back to the node with the highest priority'],
  );
  const line = settings.one('preempt_delay');
  const delayS = startsAsMaster || noPreempt.length > 0 ? 0 : (numberIn(line?.words[1], 0, MAX_DELAY_S) ?? 0);
  if (line !== undefined)
    report(
      line,
      delayS > 0
        ? [
            'changed',
            'counts from the start or recovery of this node, not from a drop in the priority of the master',
          ]
        : ['dropped', 'has no effect with state MASTER, with nopreempt, or unless it is from 0 to 1000'],
    );
  return delayS;
}

/** Returns the priorities that a host can have. A tracked file is assumed to contain 0 or 1. */
function reachablePriorities({ priority, tracks }: Candidate): number[] {
  let sums = [0];
  for (const { weight, isReverse } of tracks)
    sums = [...new Set(sums.flatMap((sum) => [sum, sum + (isReverse ? -weight : weight)]))];
  return [...new Set(sums.map((sum) => (sum === 0 ? priority : Math.min(254, Math.max(1, priority + sum)))))];
}
