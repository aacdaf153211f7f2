import { ownershipSubject, stateOfExitCode } from '@holdfast/model';
import { type ResourceReport, type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { LeaderView } from './leader-view.ts';

/** Warns about each instance whose last monitor has exited with 190 or 191. The cluster does nothing about it. */
export function degradedAgentWarnings(
  reports: LeaderView['reports'],
  resources: readonly ResourceReport[],
): StatusWarning[] {
  // The policy engine's summary lacks the result of a first monitor, which causes no transition.
  const nodesOf = new Map(resources.map(({ id, nodes }) => [id, nodes]));
  const warnings: StatusWarning[] = [];
  for (const node of new Set([...nodesOf.values()].flat()))
    for (const { id: instance, operations } of reports.get(node)?.histories.values() ?? []) {
      const found = operations.findLast(({ rcCode }) => stateOfExitCode(rcCode)?.condition === 'degraded');
      if (!found || operations.some(({ callId }) => callId > found.callId)) continue;
      const id = ownershipSubject(instance).resource;
      if (!nodesOf.get(id)?.includes(node)) continue;
      const fact = `${id} is degraded on ${node}${found.exitReason ? `: ${found.exitReason}` : ''}.`;
      const about = { resources: [id], nodes: [node], key: `${instance} ${node}` };
      warnings.push(
        statusWarning('AGENT_DEGRADED', fact, { ...about, advice: 'The cluster leaves it running.' }),
      );
    }
  return warnings;
}
