import { resourceIdOf } from '@holdfast/model';
import {
  FINDINGS,
  findingRow,
  type IncidentCode,
  isHarmful,
  lacksMajority,
  type NodeReport,
  reportedId,
  type StatusReport,
  type StatusWarning,
  warningKey,
  warningsOf,
} from '@holdfast/protocol';
import { assess } from '../assess.ts';
import { headlineOf } from '../headline.ts';
import { lossSentence } from '../loss-sentence.ts';
import { awaitsFencing, nodeProblems } from '../node-problems.ts';
import { coded, command, type Problem, warningProblem } from '../problem.ts';
import type { ResourceHealth } from '../resource-health.ts';
import { resourceProblems } from '../resource-problems.ts';
import type { Condition, Wait } from './condition.ts';
import { withPlannedWork } from './planned-work.ts';

/** What is known beyond the latest status report. */
export interface ConditionContext {
  /** The nodes whose present absence an incident has already reported. */
  readonly reportedNodes: ReadonlySet<string>;
  /** Whether an incident about a loss of quorum is still open. @default false */
  readonly followsQuorumLoss?: boolean;
  /** The resources that keep failing and being restarted. */
  readonly unstable: ReadonlySet<string>;
  /** Returns the id under which an open incident knows a resource that was renamed, or else the id itself. */
  readonly formerId: (id: string) => string;
}

/** Failure times have a resolution of one second, and precede the status report that shows the outage. */
const FAILURE_SLACK_MS = 3000;

/** Returns the conditions in a status report of a leader that has quorum. */
export function conditionsOf(status: StatusReport, context: ConditionContext): Condition[] {
  const problems = Map.groupBy(resourceProblems(status), ({ subjects }) => resourceIdOf(subjects[0] ?? ''));
  const problemsOf = (id: string) => problems.get(resourceIdOf(id)) ?? [];
  const { wanted } = assess(status);
  const down = wanted.filter(({ service }) => service === 'down').map(({ report }) => report);
  const failing = failingResources(status);
  const isFencingDue = status.nodes.some((node) => awaitsFencing(node, status));
  const blocked = isFencingDue
    ? down.filter(({ id, guarantee }) => !failing.has(id) && guarantee !== 'availability')
    : [];
  // A drain moves a primary in two steps, and gives up by itself if the second does not follow.
  const isDraining =
    warningsOf(status).some(({ code }) => code === 'NODE_DRAINING') &&
    status.nodes.every(({ state }) => state === 'online') &&
    down.some(({ id, lacksPromoted }) => lacksPromoted && !failing.has(id));
  const blockedIds = new Set(blocked.map(({ id }) => id));
  const failed = new Set(status.failures.map(({ resource }) => reportedId(status.resources, resource)));
  // The resource that has failed, or on which an action runs, explains why those that depend on it are stopped.
  const rankOf = ({ report, state }: ResourceHealth) =>
    failing.has(report.id) ? 0 : state === 'stopped' ? 2 : 1;
  const resources = wanted
    .toSorted((one, other) => rankOf(one) - rankOf(other))
    .flatMap((each) => {
      const { id } = each.report;
      const own = problemsOf(id).filter(
        ({ code }) => code === 'RESOURCE_DOWN' || code === 'RESOURCE_DEGRADED',
      );
      const wait = blockedIds.has(id)
        ? 'never'
        : outageWait(each, own, { isFailing: failing.has(id), isDraining }, context);
      const outage = wait && outageCondition(each, own[0] ?? problemsOf(id)[0], wait, context);
      return [
        ...(outage ? [{ ...outage, isBystander: wait !== 'none' && !failing.has(id) }] : []),
        ...degradedConditions(each, failed.has(id) || each.report.overlapping ? own[0] : undefined, context),
      ].map((condition) => ({ ...condition, isUnknown: each.service === 'unknown' && !isFencingDue }));
    });
  const affected = new Set(resources.flatMap((each) => (each.problems.length > 0 ? each.resources : [])));
  for (const { id } of down) affected.add(id);
  const blockedProblems = blocked.flatMap(({ id }) => problemsOf(id).slice(0, 1));
  const conditions = [
    ...status.nodes.flatMap((node) =>
      awaitsFencing(node, status)
        ? unfencedConditions(node, status, [...blockedIds], blockedProblems)
        : nodeConditions(node, status, context),
    ),
    ...resources,
    ...redundancyConditions(status, down.length > 0),
    ...maintenanceConditions(status, problemsOf),
    ...warningsOf(status).flatMap((warning) => warningConditions(warning, status, affected)),
  ];
  return withPlannedWork(conditions, status);
}

/** Returns the condition of a node that has no leader. */
export function quorumCondition(status: StatusReport, wait: Wait): Condition {
  const codes: readonly string[] = ['NO_QUORUM', 'NO_LEADER', 'FENCING_UNCONFIRMED'];
  const warnings = warningsOf(status).filter(({ code }) => codes.includes(code));
  const details = warnings.map(warningProblem);
  const cause = details.map(({ text }) => text).join(' ');
  // The summary lasts, so it must not promise an election that may never succeed.
  const text = lacksMajority(status)
    ? headlineOf(status)
    : `NO QUORUM: ${status.answeredBy} has no leader${status.fencing.unneeded ? '' : ' and cannot start resources'}.`;
  const advised = details.findLast(({ remedy }) => remedy !== undefined) ?? details.at(-1);
  const problem: Problem = {
    ...advised,
    ...coded('NO_QUORUM'),
    subjects: [],
    text,
  };
  return {
    ...subjectless('NO_QUORUM', wait, [cause === '' ? problem : { ...problem, cause }]),
    key: `NO_QUORUM ${status.answeredBy}`,
    nodes: [...new Set(warnings.flatMap(({ nodes }) => nodes))],
  };
}

/** Returns the key of the condition that a resource is down. */
export function resourceKey(id: string): string {
  return `RESOURCE_DOWN ${id}`;
}

/** Returns the resources whose present outage includes a failed operation. */
function failingResources({ resources, failures }: StatusReport): Set<string> {
  const byResource = Map.groupBy(failures, ({ resource }) => reportedId(resources, resource));
  const failing = resources.filter(
    ({ id, sinceMs }) =>
      sinceMs !== undefined && byResource.get(id)?.some(({ atMs }) => atMs >= sinceMs - FAILURE_SLACK_MS),
  );
  return new Set(failing.map(({ id }) => id));
}

/** Returns the wait of a resource's outage, or undefined if the resource is known to serve. */
function outageWait(
  { report: { id, maintenance, awaitsResource, isNew }, service }: ResourceHealth,
  problems: readonly Problem[],
  { isFailing, isDraining }: { readonly isFailing: boolean; readonly isDraining: boolean },
  { unstable, followsQuorumLoss }: ConditionContext,
): Wait | undefined {
  // A resource in maintenance mode is not monitored, so nothing shows that it has recovered.
  if (maintenance || service === 'unknown') return 'never';
  if (unstable.has(id)) return 'none';
  if (service === 'up') return undefined;
  // A warning reports suspended I/O, and a cluster that is kept stopped.
  if (problems.length === 0 || awaitsResource !== undefined) return 'never';
  const { delay } = FINDINGS.RESOURCE_DOWN;
  if (isFailing) return delay;
  // The resource is on its way up, as in a planned move or while a new database chooses its primary.
  if (isNew || (isDraining && !followsQuorumLoss) || problems.every(({ level }) => level !== 'critical'))
    return 'warning';
  // A new leader waits for the absent nodes before it starts anything, and the open incident covers that time.
  return followsQuorumLoss ? 'recovery' : delay;
}

function outageCondition(
  { report: { id, sinceMs, parents, reasonParts } }: ResourceHealth,
  problem: Problem | undefined,
  wait: Wait,
  { formerId }: ConditionContext,
): Condition {
  const repeated = { subjects: [id], text: 'fails repeatedly', manyText: 'fail repeatedly' };
  const shown: Problem | undefined =
    wait === 'none' ? { ...coded('RESOURCE_DOWN'), ...problem, ...repeated } : problem;
  return {
    ...subjectless('RESOURCE_DOWN', wait, shown && wait !== 'never' ? [shown] : []),
    key: resourceKey(formerId(id)),
    resources: [id],
    sinceMs,
    family: parents[0],
    isWaiting: reasonParts?.waiting === true,
  };
}

/**
 * Returns the condition that a resource serves with fewer instances than it should. Only a complete resource ends it.
 * @param problem the resource's present problem, if a failure has preceded it
 */
function degradedConditions(
  { report: { id, parents, maintenance }, state, service }: ResourceHealth,
  problem: Problem | undefined,
  { formerId, unstable }: ConditionContext,
): Condition[] {
  if (state === 'running' && !maintenance) return [];
  const isNews = problem !== undefined && service === 'up' && !maintenance && !unstable.has(id);
  const wait = state === 'degraded' ? FINDINGS.RESOURCE_DEGRADED.delay : 'warning';
  return [
    {
      ...subjectless('RESOURCE_DEGRADED', isNews ? wait : 'never', isNews ? [problem] : []),
      key: `RESOURCE_DEGRADED ${formerId(id)}`,
      resources: [id],
      family: parents[0],
    },
  ];
}

function unfencedConditions(
  node: NodeReport,
  status: StatusReport,
  resources: readonly string[],
  blocked: readonly Problem[],
): Condition[] {
  const { name, incarnation, sinceMs } = node;
  const { pending, history } = status.fencing;
  const attempts = [...pending, ...history].filter(
    (each) => each.target === name && each.targetIncarnation === incarnation,
  );
  const isUnderWay = attempts.length > 0 && attempts.every(({ error }) => error === undefined);
  const problems = [...nodeProblems(node, status).slice(0, 1), ...blocked];
  return [
    {
      ...ofNode('FENCING_FAILED', name, isUnderWay ? 'recovery' : FINDINGS.FENCING_FAILED.delay, problems),
      resources,
      sinceMs,
    },
    ...absence(name),
  ];
}

/** Keeps open the incidents about a node that is neither online nor known to be off. */
function absence(name: string): Condition[] {
  return [ofNode('NODE_DOWN', name, 'never', []), ofNode('NO_QUORUM', name, 'never', [])];
}

function nodeConditions(node: NodeReport, status: StatusReport, context: ConditionContext): Condition[] {
  const { name, state, sinceMs } = node;
  if (state === 'online') return linkConditions(node, status);
  const hasFailed = state === 'fenced' || node.watchdogExpired || (state === 'unclean' && !node.witness);
  const isNews = hasFailed && !context.reportedNodes.has(name);
  const problems = nodeProblems(node, status)
    .slice(0, 1)
    .map((each) => ({ ...command('history', '--node', name), ...each }));
  // A node that is joining for the first time has not been up yet.
  const wait = isNews ? 'none' : node.incarnation === 0 ? 'never' : FINDINGS.NODE_DOWN.delay;
  const down = { ...ofNode('NODE_DOWN', name, wait, problems), sinceMs };
  // The state of its links is unknown until the node is back.
  const link = ofNode('LINK_DOWN', name, 'never', []);
  return state === 'pending' ? [down, link, ofNode('NO_QUORUM', name, 'never', [])] : [down, link];
}

/** The status has the leader's view of the links, so a fault on the leader's side appears on the other nodes. */
function linkConditions(node: NodeReport, status: StatusReport): Condition[] {
  const isLeader = node.name === status.leader;
  const nodes = isLeader ? status.nodes.filter(({ state }) => state === 'online') : [node];
  const down = nodes.flatMap(({ links }) => links).find(({ up }) => !up);
  if (down === undefined) return [];
  const condition = ofNode(
    'LINK_DOWN',
    node.name,
    FINDINGS.LINK_DOWN.delay,
    nodeProblems(node, status).slice(-1),
  );
  return [{ ...condition, family: `link ${down.link}`, ...(isLeader ? { wait: 'never' } : {}) }];
}

function redundancyConditions({ forecast, nodes }: StatusReport, isAnyDown: boolean): Condition[] {
  if (forecast === undefined || nodes.length < 2) return [];
  // The forecast omits the resources that are already down.
  if (!forecast.some(isHarmful)) return isAnyDown ? [subjectless('NO_REDUNDANCY', 'never', [])] : [];
  const harmful = forecast.filter(isHarmful);
  const text = lossSentence(forecast);
  const wait = nodes.every(({ state }) => state === 'online') ? FINDINGS.NO_REDUNDANCY.delay : 'never';
  return [
    {
      ...subjectless('NO_REDUNDANCY', wait, [{ ...coded('QUORUM_AT_RISK'), subjects: [], text }]),
      nodes: harmful.map(({ member }) => member),
    },
  ];
}

function maintenanceConditions(
  status: StatusReport,
  problemsOf: (resource: string) => readonly Problem[],
): Condition[] {
  const code = 'MAINTENANCE_LEFT_ON';
  const { delay } = FINDINGS[code];
  const ofCluster = warningsOf(status).filter((each) => each.code === 'CLUSTER_MAINTENANCE');
  return [
    ...ofCluster.map((each) => subjectless(code, delay, [warningProblem(each)])),
    ...status.nodes
      .filter(({ maintenance }) => maintenance)
      .map((node) =>
        ofNode(
          code,
          node.name,
          delay,
          nodeProblems(node, status).filter((each) => each.code === 'NODE_MAINTENANCE'),
        ),
      ),
    ...status.resources
      .filter(({ maintenance }) => maintenance)
      .map(({ id }) => {
        // The status has no note for a resource whose node or cluster is in maintenance.
        const notes = problemsOf(id).filter((each) => each.code === 'RESOURCE_MAINTENANCE');
        const condition = subjectless(code, notes.length > 0 ? delay : 'never', notes);
        return { ...condition, key: `${code} resource ${id}`, resources: [id] };
      }),
  ];
}

function warningConditions(
  warning: StatusWarning,
  status: StatusReport,
  affected: ReadonlySet<string>,
): Condition[] {
  const { code, nodes, resources } = warning;
  const wait = findingRow(code)?.delay;
  // `quorumCondition` reports the loss of quorum.
  if (wait === undefined || code === 'NO_QUORUM') return [];
  // NODE_DOWN does not say that the node's locks block the others, whereas FENCING_FAILED is already critical.
  const explains = (node: NodeReport) =>
    code === 'DLM_MEMBER_OFFLINE' ? awaitsFencing(node, status) : node.state !== 'online';
  const isAboutAbsent = status.nodes.some((node) => nodes.includes(node.name) && explains(node));
  const isExplained =
    (resources.length > 0 && status.nodes.some((node) => awaitsFencing(node, status))) ||
    (wait === 'warning' && (isAboutAbsent || resources.some((id) => affected.has(id))));
  return [
    {
      ...subjectless(code, isExplained ? 'never' : wait, [warningProblem(warning)]),
      key: warningKey(warning),
      nodes,
      resources,
    },
  ];
}

function subjectless(code: IncidentCode, wait: Wait, problems: readonly Problem[]): Condition {
  const severity = FINDINGS[code].level === 'critical' ? 'critical' : 'warning';
  return { key: code, code, severity, wait, problems, nodes: [], resources: [] };
}

function ofNode(code: IncidentCode, name: string, wait: Wait, problems: readonly Problem[]): Condition {
  return { ...subjectless(code, wait, problems), key: `${code} ${name}`, nodes: [name] };
}
