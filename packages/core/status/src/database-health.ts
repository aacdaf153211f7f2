import type { ReportRegistry } from '@holdfast/cluster-state';
import { assessDatabase } from '@holdfast/health';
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
  type CopyReport,
  choiceWithoutPrimary,
  lastingObstacles,
  obstacleText,
  oneDiskCommand,
  type ReplicationRecord,
  replicaProblem,
  replicaReportFromText,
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

/** Derives warnings and failover risks from the state of each database (rule 23). */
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
  for (const resource of resources) {
    const { id } = resource;
    const name = replicationRecordName(id);
    const parameter = (each: string) => resourceValues(state.configuration.configuration, 'params')(id, each);
    const database = assessDatabase({
      recordText: facts.option(name),
      reportTexts: reportTextsOf(state, registry, id),
      resources: [resource],
      parameter,
      // Only admitted nodes have reports here.
      isOnline: () => true,
      isNodeInMaintenance: (node) => maintenanceScope.coversNode(node),
      nowMs: wallMs,
    });
    if (!database) continue;
    const { record, reports, replicaSet } = database;
    for (const node of replicaSet?.needed ?? []) addLoss(node, id, 'the replica set would have no majority');
    if (database.isRecordMalformed) {
      const problem = `the cluster option ${name} is malformed, so no replica can be promoted`;
      warn(id, `${problem}. Correct it with crm_attribute`);
      for (const { node, role } of reports) if (role === 'primary') addLoss(node, id, problem);
    }
    for (const node of database.malformed)
      warn(id, `its state is unknown, because the attribute ${name} is malformed`, node);
    const obstacles = lastingObstacles(reports);
    for (const report of reports) {
      const own = obstacles.filter(({ node }) => node === report.node);
      // A drain may be what repairs an unfit host. The forecast keeps it from making that host the primary.
      const unfit = own.filter(({ prevents }) => prevents === 'service');
      const found = own.filter((each) => !unfit.includes(each)).map(obstacleText);
      const problem = [replicaProblem(report, wallMs) ?? [], found].flat().join('; ').replace(/\.$/, '');
      const isMonitored = !database.unmonitored.includes(report.node);
      // A drain waits for the end of `DATABASE_DEGRADED`, but not of `REPLICA_WARNING`.
      const isRelied = problem !== '' && !report.neverPromoted;
      const minor = [
        ...(isRelied || problem === '' ? [] : [problem]),
        ...unfit.map(obstacleText),
        ...replicaWarnings(report, reports),
      ];
      if (report.hasLostCommits) warn(id, problem, report.node, 'DATABASE_LOST_COMMITS');
      else if (isRelied && isMonitored) warn(id, problem, report.node);
      else if (minor.length > 0 && isMonitored) warn(id, minor.join('; '), report.node, 'REPLICA_WARNING');
    }
    if (database.isInMaintenance) continue;
    if (replicaSet?.hasPrimary === false) withoutPrimary.add(id);
    for (const problem of replicaSet?.problems ?? []) warn(id, problem);
    if (!record) continue;
    const loss = acceptedLoss(parameter('synchronous'), parameter('maximum_lag_on_failover'));
    // A standby site has no primary that its instances could follow.
    for (const node of reports.some(({ role }) => role === 'primary') ? resource.nodes : []) {
      const isMonitored =
        state.members.get(node)?.status === 'admitted' && !maintenanceScope.coversNode(node);
      const isExplained = warnings.some((each) => each.resources.includes(id) && each.nodes.includes(node));
      const report = reports.find((each) => each.node === node) ?? { node, role: 'stopped' };
      const progress = isMonitored && !isExplained ? joiningText(report, record, !loss) : undefined;
      if (progress !== undefined) warn(id, progress, node, 'REPLICA_JOINING');
    }
    const choice = choiceWithoutPrimary(record, database.reliable, wallMs, loss);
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
    if (database.isBlocked) {
      const remedy = { purpose: 'To continue on one disk, run', arguments: oneDiskCommand(id) };
      warnings.push(
        statusWarning('DATABASE_DEGRADED', `Database ${id}: ${TOO_FEW}.`, { resources: [id], remedy }),
      );
    }
    for (const node of database.neededForCommits) addLoss(node, id, TOO_FEW, { blocksWrites: true });
  }
  return { warnings, losses, withoutPrimary };
}

/** Describes an instance that counts as running, but protects nothing yet. */
function joiningText(
  { node, role, neverPromoted }: Pick<CopyReport, 'node' | 'role' | 'neverPromoted'>,
  { primary, acknowledgement }: ReplicationRecord,
  isSynchronous: boolean,
): string | undefined {
  if (node === primary) return undefined;
  if (role !== 'replica') return 'it is not replicating yet';
  const isAwaited = acknowledgement.count > 0 && acknowledgement.among.includes(node);
  return isSynchronous && !neverPromoted && !isAwaited ? 'commits do not wait for it yet' : undefined;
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
