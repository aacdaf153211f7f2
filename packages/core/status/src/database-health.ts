import type { ReportRegistry } from '@holdfast/cluster-state';
import { privateAttribute, replicationRecordName, resourceValues } from '@holdfast/model';
import {
  type LossForecast,
  type LostService,
  type ResourceReport,
  type StatusWarning,
  statusWarning,
  type WarningCode,
} from '@holdfast/protocol';
import {
  acceptedLoss,
  blocksCommits,
  type CopyReport,
  choiceWithoutPrimary,
  isUnreadableRecord,
  lastingObstacles,
  obstacleText,
  oneDiskCommand,
  replicaProblem,
  replicaReportFromText,
  replicaSetState,
  replicationRecordFromText,
  replicaWarnings,
} from '@holdfast/replication';
import type { StatusView } from './status-view.ts';

/** The state of replicated databases that the policy engine cannot see in their promotion scores. */
export interface DatabaseHealth {
  /** One warning for each broken, paused or unproven instance. */
  readonly warnings: readonly StatusWarning[];
  /** Per node, the databases that could not fail over if that node were lost. */
  readonly losses: ReadonlyMap<string, readonly LostService[]>;
  /** The databases that elect their own primary and have none. */
  readonly withoutPrimary: ReadonlySet<string>;
}

const TOO_FEW = 'too few healthy replicas remain, and with synchronous=strict commits wait for them';
const ONE_COPY = 'it has one copy, and commits do not wait until its first replica follows';

/** Derives the state of the databases from their agents' replication records and reports (rule 23). */
export function databaseHealth(
  { replica, maintenanceScope, wallMs }: StatusView,
  registry: Pick<ReportRegistry, 'current'>,
  resources: readonly ResourceReport[],
): DatabaseHealth {
  const { facts, state } = replica;
  const warnings: StatusWarning[] = [];
  const warn = (id: string, problem: string, node?: string, code: WarningCode = 'DATABASE_DEGRADED') => {
    const text = `Database ${id}${node ? ` on ${node}` : ''}: ${problem}.`;
    const remedy = { purpose: 'See', arguments: ['db', 'status'] };
    warnings.push(statusWarning(code, text, { resources: [id], nodes: node ? [node] : [], remedy }));
  };
  const losses = new Map<string, LostService[]>();
  const withoutPrimary = new Set<string>();
  const addLoss = (
    node: string,
    resource: string,
    reason: string,
    how?: Pick<LostService, 'blocksWrites'>,
  ) => {
    const known = losses.get(node) ?? [];
    if (known.every((each) => each.resource !== resource))
      losses.set(node, [...known, { resource, unpromoted: true, reason, ...how }]);
  };
  for (const { id, maintenance: isPartly, copies = [] } of resources) {
    // The resource counts as in maintenance if any one of its nodes is.
    const maintenance = isPartly && copies.every(({ unmanaged }) => unmanaged);
    const name = replicationRecordName(id);
    const reports = instanceReportsOf(state, registry, id);
    // No monitor runs in maintenance, so reports age without any fault. Passing time 0 keeps the last ones in use.
    const replicaSet = replicaSetState(reports, isPartly ? 0 : wallMs);
    for (const node of replicaSet?.needed ?? []) addLoss(node, id, 'the replica set would have no majority');
    const text = facts.option(name);
    const record = text === undefined ? undefined : replicationRecordFromText(text);
    if (isUnreadableRecord(text)) {
      const problem = `the cluster option ${name} is malformed, so no replica can be promoted`;
      warn(id, `${problem}. Correct it with crm_attribute`);
      for (const { node, role } of reports) if (role === 'primary') addLoss(node, id, problem);
    }
    for (const [node] of reportTextsOf(state, registry, id))
      if (!reports.some((each) => each.node === node))
        warn(id, `its state is unknown, because the attribute ${name} is malformed`, node);
    const obstacles = lastingObstacles(reports);
    for (const report of reports) {
      const found = obstacles.filter(({ node }) => node === report.node).map(obstacleText);
      const problem = [replicaProblem(report, wallMs) ?? [], found].flat().join('; ').replace(/\.$/, '');
      const isMonitored = !maintenance && !maintenanceScope.coversNode(report.node);
      // A drain waits for the end of `DATABASE_DEGRADED`, but not of `REPLICA_WARNING`.
      const isRelied = problem !== '' && !report.neverPromoted;
      const minor = [...(isRelied || problem === '' ? [] : [problem]), ...replicaWarnings(report, reports)];
      if (report.hasLostCommits) warn(id, problem, report.node, 'DATABASE_LOST_COMMITS');
      else if (isRelied && isMonitored) warn(id, problem, report.node);
      else if (minor.length > 0 && isMonitored) warn(id, minor.join('; '), report.node, 'REPLICA_WARNING');
    }
    if (maintenance) continue;
    if (replicaSet?.hasPrimary === false) withoutPrimary.add(id);
    for (const problem of replicaSet?.problems ?? []) warn(id, problem);
    if (!record) continue;
    const parameterOf = resourceValues(state.configuration.configuration, 'params');
    const parameter = (each: string) => parameterOf(id, each);
    const loss = acceptedLoss(parameter('synchronous'), parameter('maximum_lag_on_failover'));
    // Skip replicas in maintenance. They are not monitored, so the server may be down and no position is reported.
    const monitored = reports.filter(
      ({ node }) => node === record.primary || !maintenanceScope.coversNode(node),
    );
    const choice = choiceWithoutPrimary(record, monitored, wallMs, loss);
    const why = choice?.kind === 'refused' ? choice.why : undefined;
    if (why === 'never-promoted' || (why === 'stalled' && obstacles.length > 0))
      addLoss(record.primary, id, 'no replica could be promoted');
    // No warning for asynchronous replication: the operator has chosen to fail over at the cost of the newest commits.
    else if (loss !== true && choice?.kind === 'refused') {
      const reason = loss
        ? 'no replica within maximum_lag_on_failover can take over'
        : 'no replica can take over with every acknowledged commit';
      addLoss(record.primary, id, reason);
    }
    if (record.hasHadReplica === false && (parameter('synchronous') || 'strict') === 'strict')
      warn(id, ONE_COPY);
    if (blocksCommits(parameter, record, reports, wallMs)) {
      const remedy = { purpose: 'To continue on one disk, run', arguments: oneDiskCommand(id) };
      warnings.push(
        statusWarning('DATABASE_DEGRADED', `Database ${id}: ${TOO_FEW}.`, { resources: [id], remedy }),
      );
    }
    for (const { node } of reports)
      if (blocksCommits(parameter, record, monitored, wallMs, [node]))
        addLoss(node, id, TOO_FEW, { blocksWrites: true });
  }
  return { warnings, losses, withoutPrimary };
}

/** Returns what the instances of a database on the admitted nodes have last reported about themselves. */
export function instanceReportsOf(
  state: StatusView['replica']['state'],
  registry: Pick<ReportRegistry, 'current'>,
  id: string,
): CopyReport[] {
  return reportTextsOf(state, registry, id).flatMap(
    ([node, text]) => replicaReportFromText(node, text) ?? [],
  );
}

function reportTextsOf(
  { members }: StatusView['replica']['state'],
  registry: Pick<ReportRegistry, 'current'>,
  id: string,
): (readonly [node: string, text: string])[] {
  const attribute = privateAttribute(replicationRecordName(id));
  return [...members.values()].flatMap(({ name: node, status, incarnation }) => {
    const reportText = status === 'admitted' && registry.current(node, incarnation)?.attributes[attribute];
    return reportText ? [[node, reportText] as const] : [];
  });
}

/** Flags a resource report if it is a replica set without a primary, which the policy engine cannot see. */
export function withMissingPrimary(
  report: ResourceReport,
  health: DatabaseHealth | undefined,
): ResourceReport {
  return health?.withoutPrimary.has(report.id) ? { ...report, lacksPromoted: true } : report;
}

/** Adds to the policy engine's forecast the failovers that the state of the replicas rules out. */
export function withLosses(
  forecast: readonly LossForecast[],
  ...sources: readonly Pick<DatabaseHealth, 'losses'>[]
): readonly LossForecast[] {
  return forecast.map((loss) => {
    const isNew = ({ resource }: LostService) => !loss.stops.some((each) => each.resource === resource);
    const more = sources
      .toReversed()
      .flatMap(({ losses }) => losses.get(loss.member) ?? [])
      .filter(isNew);
    return more.length === 0 ? loss : { ...loss, stops: [...more, ...loss.stops] };
  });
}
