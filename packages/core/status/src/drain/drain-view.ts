import { isReachable } from '@holdfast/cluster-state';
import { isMajority } from '@holdfast/consensus';
import { replicationRecordName, resourceValues } from '@holdfast/model';
import type { ResourceReport, StatusReport } from '@holdfast/protocol';
import {
  catchUpProblem,
  isUnreadableRecord,
  type PlannedCost,
  plannedCosts,
  replicationRecordFromText,
} from '@holdfast/replication';
import { instanceReportsOf } from '../database-health.ts';
import type { LeaderView } from '../leader-view.ts';
import { afterLeave } from '../quorum-scenario.ts';
import type { StatusView } from '../status-view.ts';
import type { DrainView } from './drain-obstacles.ts';

/** Collects what decides whether the drain of a node may go on. */
export function drainView(
  context: StatusView,
  leader: LeaderView,
  status: StatusReport,
  node: string,
): DrainView {
  const { replica } = context;
  const members = [...replica.state.members.values()];
  const isReached = (name: string) => isReachable(context, name);
  const { voters, present } = afterLeave(
    {
      voters: replica.consensus.members.members.voters,
      present: new Set(
        status.nodes
          .filter(({ name, state }) => state === 'online' && isReached(name))
          .map(({ name }) => name),
      ),
      claimants: undefined,
      nextClaimants: undefined,
      isFenceable: () => false,
    },
    node,
  );
  return {
    status,
    leaving: members.filter((each) => each.status === 'admitted' && each.leaving).map(({ name }) => name),
    keepsQuorum: isMajority(voters, (name) => present.has(name)),
    lagging: status.resources.flatMap((each) => laggingReplicas(context, leader, each, node)),
    costs: status.resources.flatMap((each) => costsOfDrain(context, leader, each, node)),
  };
}

function costsOfDrain(
  { replica: { state, facts }, wallMs }: StatusView,
  leader: LeaderView,
  { id, nodes }: ResourceReport,
  drained: string,
): PlannedCost[] {
  if (!nodes.includes(drained)) return [];
  const reports = instanceReportsOf(state, leader.reports, id).filter(({ node }) => nodes.includes(node));
  const parameter = (name: string) => resourceValues(state.configuration.configuration, 'params')(id, name);
  const demotes = reports.some(({ node, role }) => node === drained && role === 'primary');
  const record = replicationRecordFromText(facts.option(replicationRecordName(id)) ?? '');
  return plannedCosts({ id, parameter, record, reports }, { absent: [drained], demotes }, wallMs);
}

function laggingReplicas(
  { replica, wallMs }: StatusView,
  leader: LeaderView,
  { id, nodes, maintenance, promotionAwaitsTicket }: ResourceReport,
  drained: string,
): string[] {
  const text = replica.facts.option(replicationRecordName(id));
  const record = text === undefined ? undefined : replicationRecordFromText(text);
  if (isUnreadableRecord(text) && !maintenance) return [`the replication record of ${id} is malformed`];
  // Nothing is monitored in maintenance. Such a database holds up only the nodes on which it runs.
  if (!record || maintenance) return [];
  // A standby site has no primary that its replicas could follow.
  if (promotionAwaitsTicket !== undefined) return [];
  const reports = instanceReportsOf(replica.state, leader.reports, id);
  // The promotion follows the stop of the drained primary, so the clients would wait for the archive.
  if (reports.some(({ node, archiving }) => node === drained && archiving))
    return [`the primary of ${id} on ${drained} is archiving a backlog`];
  return nodes
    .filter((node) => node !== record.primary)
    .flatMap((node) => {
      const report = reports.find((each) => each.node === node);
      if (report?.neverPromoted) return [];
      const problem = report ? catchUpProblem(report, record.primary, wallMs) : 'is not ready';
      return problem === undefined ? [] : [`the replica of ${id} on ${node} ${problem}`];
    });
}
