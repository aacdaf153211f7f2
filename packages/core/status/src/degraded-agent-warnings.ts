import { ownershipSubject, stateOfExitCode } from '@holdfast/model';
import { type ResourceReport, type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { LeaderView } from './leader-view.ts';

/** Warns about each instance whose last monitor has exited with 190 or 191. The cluster does nothing about it. */
export function degradedAgentWarnings(
  reports: LeaderView['reports'],
  resources: readonly ResourceReport[],
): StatusWarning[] {
  return resources.flatMap(({ id, copies = [] }) =>
    copies
      .filter(({ degraded, failed }) => degraded && !failed)
      .map(({ node }) => {
        const reason = [...(reports.get(node)?.histories.values() ?? [])]
          .filter((history) => ownershipSubject(history.id).resource === id)
          .flatMap(({ operations }) => operations)
          .findLast(({ rcCode }) => stateOfExitCode(rcCode)?.condition === 'degraded')?.exitReason;
        const fact = `${id} is degraded on ${node}${reason ? `: ${reason}` : ''}.`;
        const advice = 'The cluster leaves it running.';
        return statusWarning('AGENT_DEGRADED', fact, {
          resources: [id],
          nodes: [node],
          key: `${id} ${node}`,
          advice,
        });
      }),
  );
}
