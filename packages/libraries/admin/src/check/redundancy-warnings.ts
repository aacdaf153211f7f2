import type { ControlClient } from '@holdfast/client';
import { degradedInstances, lossOf } from '@holdfast/health';
import { drbdStandbyRisks } from '../check/drbd-standby-risks.ts';
import type { Preview } from '../configuration/change-preview.ts';
import { standbyRisks } from '../database/standby-risks.ts';

/** Time budget of the check. Nodes left unchecked appear in the cluster's own forecast after the change. */
const BUDGET_MS = 3000;
const REPLICATING_AGENTS = /^ocf:(holdfast:(postgres|mariadb|mysql|mongodb)|linbit:drbd)$/;

/**
 * Returns a warning for each node whose loss would stop more resources after a change than it does now. Simulates no
 * node loss if the cluster has no forecast or cannot survive the loss of any node anyway.
 */
export async function redundancyWarnings(
  client: Pick<ControlClient, 'status'>,
  preview: () => Promise<Preview | undefined>,
): Promise<string[]> {
  const startMs = performance.now();
  const status = await client.status();
  const { forecast = [], resources, readiness = [] } = status;
  const survivable = forecast.filter(({ quorum }) => quorum);
  // Standby stops a replica even though the node keeps its vote, so replicated data is checked in any case.
  const hasReplicas = resources.some(({ agent }) => REPLICATING_AGENTS.test(agent));
  const unready = readiness.filter(({ state }) => state === 'unready');
  const degraded = degradedInstances(status);
  const hasFindings = unready.length + degraded.length > 0;
  const isNeeded = survivable.length > 0 || hasReplicas || hasFindings;
  const { now, after } = (isNeeded ? await preview() : undefined) ?? {};
  if (now === undefined || after === undefined) return [];
  const online = new Set(after.status.nodes.filter(({ crmd }) => crmd === 'online').map(({ name }) => name));
  const { computePreview, nodeLossForecast: lossesIn } = await import('@holdfast/what-if');
  const losses = lossesIn(after);
  const found = [...standbyRisks(now, after, Date.now()), ...drbdStandbyRisks(resources, { now, after })];
  for (const { kind, subject, to = '' } of hasFindings ? computePreview(now, after).steps : []) {
    const problem = degraded.find(({ resource }) => resource.id === subject)?.problem;
    if (problem && kind === 'move')
      found.push(`clients may not follow the move to ${to}, because ${problem}`);
    const finding = unready.find(({ resource, nodes }) => resource === subject && nodes.includes(to));
    if (finding && ['move', 'migrate', 'start'].includes(kind))
      found.push(`${subject} will be started on ${to}, which is not ready for it: ${finding.reason}`);
  }
  for (const loss of survivable) {
    if (!online.has(loss.member) || performance.now() - startMs > BUDGET_MS) continue;
    const known = new Set(loss.stops.map(({ resource }) => resource));
    const stops = losses(loss.member).filter(({ resource }) => !known.has(resource));
    if (stops.length > 0)
      found.push(`after this change, ${lossOf({ ...loss, proof: true, stops }).replace(/^A /, 'a ')}`);
  }
  return found;
}
