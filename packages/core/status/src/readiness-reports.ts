import { isFenceAgent, resourceIdOf } from '@holdfast/model';
import {
  findingsFromText,
  type LostService,
  type ReadinessReport,
  type ResourceReport,
  type StatusWarning,
  statusWarning,
  UNCHECKED_ATTRIBUTE,
} from '@holdfast/protocol';
import { lastingObstacles, obstacleText } from '@holdfast/replication';
import { instanceReportsOf } from './database-health.ts';
import type { LeaderView } from './leader-view.ts';
import type { StatusView } from './status-view.ts';

type Finding = Omit<ReadinessReport, 'nodes'> & { readonly node: string };

/** Older daemons would show the list to users who may not read it. */
const READINESS_LEVEL = 10;
const MAX_NAMED = 3;
/** The promotable agents whose replication the status reads, or that have no data. */
const READABLE_AGENT = /^ocf:(holdfast:|linbit:drbd$|(heartbeat|pacemaker):Stateful$)/;

/** Returns what the nodes have found in their rehearsals of a takeover, and the warnings about it. */
export function readinessOf(
  { replica: { state, facts } }: StatusView,
  { planner, reports }: LeaderView,
  resources: readonly ResourceReport[],
): {
  readonly reports: readonly ReadinessReport[];
  readonly warnings: readonly StatusWarning[];
  /** For each node, its resources that could fail over only to nodes whose files differ. */
  readonly losses: ReadonlyMap<string, readonly LostService[]>;
} {
  const nodesOf = new Map(resources.map(({ id, nodes }) => [id, nodes]));
  const isStandby = ({ resource, node }: Finding) => nodesOf.get(resource)?.includes(node) === false;
  // Only the policy engine knows which nodes could take over at all.
  const found = planner.kept[0]?.answer.unready ?? [];
  const unready = found
    .map(
      ({ node, resource, obstacle, isAhead }): Finding => ({
        node,
        resource,
        state: isAhead ? 'ahead' : 'unready',
        reason: obstacle,
      }),
    )
    .filter(isStandby);
  const unchecked = [...state.members.values()].flatMap(({ name: node, status, incarnation }) => {
    const text =
      status === 'admitted' ? reports.current(node, incarnation)?.attributes[UNCHECKED_ATTRIBUTE] : undefined;
    return findingsFromText(text).map((each): Finding => ({ ...each, state: 'unchecked', node }));
  });
  // The instances of a database are rehearsed by their agent, and have warnings of their own.
  const replicas = resources.flatMap(({ id, copies = [] }) =>
    copies.length < 2
      ? []
      : lastingObstacles(instanceReportsOf(state, reports, id)).map(
          (each): Finding => ({
            resource: id,
            node: each.node,
            state: 'unready',
            reason: obstacleText(each),
          }),
        ),
  );
  // A promotion score does not show that a replica has the data.
  const unread = resources.flatMap(({ id, agent, copies = [] }) =>
    facts.promotedRole(id) === undefined ||
    READABLE_AGENT.test(agent) ||
    instanceReportsOf(state, reports, id).length > 0
      ? []
      : copies.flatMap(({ node, role }): Finding[] =>
          role === 'Unpromoted'
            ? [{ resource: id, node, state: 'unchecked', reason: 'the cluster cannot read its replication' }]
            : [],
        ),
  );
  const hosts = [...state.members.values()].filter(
    ({ status, witness }) => status === 'admitted' && !witness,
  );
  const unexamined = resources.flatMap((report) =>
    isMovingClone(report, facts)
      ? hosts.map(
          ({ name: node }): Finding => ({
            resource: report.id,
            node,
            state: 'unchecked',
            reason: 'clones and bundles are not checked',
          }),
        )
      : [],
  );
  const all = [...unready, ...replicas, ...unread, ...[...unexamined, ...unchecked].filter(isStandby)];
  const losses = new Map<string, LostService[]>();
  const doubted = new Map(found.flatMap((each) => (each.isLastChoice ? [[each.resource, each]] : [])));
  for (const { resource, node, obstacle } of doubted.values())
    for (const active of nodesOf.get(resource) ?? [])
      losses.set(active, [
        ...(losses.get(active) ?? []),
        { resource, lacksReadyNode: true, isUncertain: true, reason: `on ${node}, ${obstacle}` },
      ]);
  return {
    losses,
    reports: state.featureLevel < READINESS_LEVEL ? [] : byResource(all),
    warnings: warningsFor(unready),
  };
}

/** Returns true for a clone or bundle that outlasts the loss of a node only by a start elsewhere. */
function isMovingClone(report: ResourceReport, facts: StatusView['replica']['facts']): boolean {
  const { id, agent, nodes, copies = [], parts, unique, managed } = report;
  const isCloned = parts !== undefined || copies.some((each) => each.id !== resourceIdOf(each.id));
  if (!isCloned || !managed || isFenceAgent(agent) || facts.promotedRole(id) !== undefined) return false;
  return unique === true || (nodes.length === 1 && !facts.runsEverywhere(id));
}

function byResource(findings: readonly Finding[]): ReadinessReport[] {
  const groups = Map.groupBy(findings, ({ resource, state, reason }) => `${resource} ${state} ${reason}`);
  return [...groups.values()].map((group) => {
    const { resource, state, reason } = group[0] as Finding;
    return { resource, nodes: group.map(({ node }) => node), state, reason };
  });
}

/** The members of a group inherit `same-files`, so one file may concern several resources. */
function warningsFor(findings: readonly Finding[]): StatusWarning[] {
  const groups = Map.groupBy(findings, ({ node, state, reason }) => `${node} ${state} ${reason}`);
  return [...groups.values()].map((group) => {
    const { node, resource, state, reason } = group[0] as Finding;
    const resources = group.map((each) => each.resource);
    const more = resources.length > MAX_NAMED ? ` and ${resources.length - MAX_NAMED} more` : '';
    const names = `${resources.slice(0, MAX_NAMED).join(', ')}${more}`;
    const about = { nodes: [node], resources, key: `${node} ${resource}` };
    if (state === 'unready')
      return statusWarning('NODE_NOT_READY', `${node} is not ready to run ${names}: ${reason}.`, about);
    const advice = 'Finish the deployment, or undo it.';
    return statusWarning('FILES_DIFFER', `A takeover of ${names} by ${node} would change it: ${reason}.`, {
      ...about,
      advice,
    });
  });
}
