import { degradedInstances, instancesOf, isServing, isSteady } from '@holdfast/health';
import type { CopyReport, NodeReport, ResourceReport, StatusReport } from '@holdfast/protocol';
import {
  type CopyReport as DatabaseReport,
  isOwnDatabaseAgent,
  replicaReadProblem,
} from '@holdfast/replication';
import type { HealthCheckQuery, RequiredRole } from './health-check-query.ts';
import { type PatroniDocument, patroniDocument } from './patroni-response.ts';

/** Replication state of the local database instance, as reported by its agent. */
export interface Replication {
  /** Null if the lag is unknown. */
  readonly lagBytes: number | null;
  /** Whether commits on the primary wait for this replica. */
  readonly synchronous: boolean;
  /** The agent's report, from which the other fields are derived. */
  readonly report?: DatabaseReport;
}

/** A snapshot of the cluster state against which health checks are evaluated. */
export interface ServiceView {
  readonly status: StatusReport;
  /** Returns undefined if the resource's agent reports no replication state. */
  replicationOf(resource: string): Replication | undefined;
}

/**
 * The result of a health check. `up`: send clients here. `drain`: keep existing clients only, because the resource is
 * about to stop or move. `down`: send no clients. `unclear`: the query is invalid, ambiguous or unsupported.
 */
export interface HealthCheckResult {
  readonly state: 'up' | 'drain' | 'down' | 'unclear';
  readonly text: string;
  /** The resource that the query resolved to. */
  readonly resource?: string;
  readonly role?: CopyReport['role'];
  readonly lagBytes?: number | null;
  /** If set, sent as the HTTP response body instead of this object. */
  readonly document?: PatroniDocument;
}

/** The result for `/liveness`, which checks only that the daemon responds. */
export const ALIVE: HealthCheckResult = { state: 'up', text: 'the daemon is responding' };

/** Evaluates a load balancer's health check for the node that produced the status. */
export function evaluateHealthCheck(view: ServiceView, question: HealthCheckQuery): HealthCheckResult {
  const { status } = view;
  const { probe, unsupported, maxLagBytes } = question;
  const limit = maxLagBytes === undefined ? {} : { maxLagBytes };
  // If a resource is named like a probe path, such as `liveness`, the path refers to the resource.
  if (probe && question.resource === undefined && typeof resourcesNamed(status, probe) !== 'string')
    return evaluateHealthCheck(view, { ...limit, resource: probe });
  if (unsupported !== undefined) return { state: 'unclear', text: unsupported };
  if (probe === 'liveness') return ALIVE;
  const node = status.nodes.find(({ name }) => name === status.answeredBy);
  if (!node) return { state: 'down', text: 'this node is not in the cluster status yet' };
  if (question.resource === undefined && question.role === undefined && !probe) return checkNode(node);
  const requested =
    question.resource === undefined ? solePromotable(status) : resourcesNamed(status, question.resource);
  if (typeof requested === 'string') return { state: 'unclear', text: requested };
  if (probe === 'patroni') return patroniResult(view, requested);
  const instances = requested.map((resource) => ({
    resource,
    instance: instanceOn(resource, status.answeredBy),
  }));
  const results = instances.map(({ resource, instance }) =>
    checkInstance({ view, node, question, resource, instance }),
  );
  // A group or bundle gets the worst state of its members, because clients need all of them.
  return results.reduce((worst, each) =>
    RANK.indexOf(each.state) > RANK.indexOf(worst.state) ? each : worst,
  );
}

const RANK: readonly HealthCheckResult['state'][] = ['up', 'drain', 'down', 'unclear'];

/** Evaluates `/patroni`, which returns 200 in any state of the database, as Patroni does. */
function patroniResult(view: ServiceView, resources: readonly ResourceReport[]): HealthCheckResult {
  const resource = resources.find(({ id }) => view.replicationOf(id)) ?? resources[0]!;
  const node = view.status.answeredBy;
  const report = view.replicationOf(resource.id)?.report;
  const document = patroniDocument({ resource, node, instance: instanceOn(resource, node), report });
  return { state: 'up', text: `${resource.id} is ${document.state}`, document };
}

function checkNode(node: NodeReport): HealthCheckResult {
  const { state, maintenance } = node;
  if (isStandby(node)) return { state: 'drain', text: 'standby' };
  if (state === 'online' || maintenance) return { state: 'up', text: 'online' };
  return { state: 'down', text: state };
}

/** Whether the node is in standby, set either by an operator or by `on-fail=standby`. */
function isStandby({ standby, standbyOnFail }: NodeReport): boolean {
  return standby || standbyOnFail === true;
}

interface InstanceCheck {
  readonly view: ServiceView;
  readonly node: NodeReport;
  readonly question: HealthCheckQuery;
  readonly resource: ResourceReport;
  readonly instance: Pick<CopyReport, 'role' | 'failed' | 'removed'> | undefined;
}

function checkInstance({ view, node, question, resource, instance }: InstanceCheck): HealthCheckResult {
  const { id: name } = resource;
  if (!instance || !isSteady(instance)) {
    const text = instance
      ? `${name} is ${instance.role.toLowerCase()}`
      : `${name} is not running on this node`;
    return { state: 'down', text, resource: name, ...(instance && { role: instance.role }) };
  }
  const replication = view.replicationOf(name);
  const known = {
    resource: name,
    role: instance.role,
    ...(replication && { lagBytes: replication.lagBytes }),
  };
  if (!isServing(instance, resource))
    return {
      ...known,
      state: 'down',
      text: instance.failed ? `${name} has failed` : `I/O is suspended on ${name}`,
    };
  const closed = closedPort(view.status, resource);
  if (closed !== undefined) return { ...known, state: 'down', text: closed };
  const refusal = mismatchReason(instance.role, question, replication, resource);
  if (refusal) return { ...known, state: 'down', text: `${name} ${refusal}` };
  // In maintenance the cluster moves nothing, so `target-role` and standby do not drain the instance.
  const isUnwanted = resource.disabled || resource.removed === true || instance.removed === true;
  // A guest serves here until it has migrated, and no other node could take its clients meanwhile.
  const isEvicted = isStandby(node) && resource.liveMigration === undefined;
  const leaves = resource.managed && !resource.maintenance && (isUnwanted || isEvicted);
  if (leaves) return { ...known, state: 'drain', text: `${name} is about to stop on this node` };
  return { ...known, state: 'up', text: `${name} is ${instance.role.toLowerCase()}` };
}

/** `ocf:holdfast:drain` is degraded while its server does not listen. Other degraded resources may still serve. */
function closedPort(status: StatusReport, { id, agent }: ResourceReport): string | undefined {
  if (agent !== 'ocf:holdfast:drain') return undefined;
  return degradedInstances(status).find(
    ({ resource, node }) => resource.id === id && node === status.answeredBy,
  )?.problem;
}

/** Returns why the instance does not match the query, as a phrase to follow the resource name. */
function mismatchReason(
  role: CopyReport['role'],
  { role: requested, probe, maxLagBytes }: HealthCheckQuery,
  replication: Replication | undefined,
  resource: ResourceReport,
): string | undefined {
  const promoted = role === 'Promoted';
  const synchronous = !promoted && replication?.synchronous === true;
  const fits: Readonly<Record<RequiredRole, boolean>> = {
    running: true,
    any: true,
    primary: promoted,
    replica: role === 'Unpromoted',
    synchronous,
    'primary-or-synchronous': promoted || synchronous,
    asynchronous: role === 'Unpromoted' && replication?.synchronous === false,
  };
  if (requested !== undefined && !fits[requested]) return `is ${role.toLowerCase()}`;
  const isForReads = probe === 'readiness' || (requested !== undefined && requested !== 'running');
  const problem = isForReads && !promoted ? readProblem(resource, replication?.report) : undefined;
  if (problem !== undefined) return problem;
  if (maxLagBytes === undefined || promoted) return undefined;
  if (replication === undefined || replication.lagBytes === null)
    return 'does not report its replication lag';
  return replication.lagBytes > maxLagBytes ? `is ${replication.lagBytes} bytes behind` : undefined;
}

/** Returns why an unpromoted instance should get no queries. Its start succeeds long before its server answers. */
function readProblem({ agent }: ResourceReport, report: DatabaseReport | undefined): string | undefined {
  if (!report) {
    const [standard, provider, type] = agent.split(':');
    return isOwnDatabaseAgent({ class: standard, provider, type }) ? 'has not reported its state' : undefined;
  }
  // A database that elects its own primary has no promoted instance.
  if (report.replicaSet && report.role === 'primary') return undefined;
  return replicaReadProblem(report);
}

/** Returns the only promotable resource, for a query that names none, or else an error message. */
function solePromotable({ resources }: StatusReport): ResourceReport[] | string {
  const found = resources.filter((each) =>
    each.copies?.some(({ role }) => role === 'Promoted' || role === 'Unpromoted'),
  );
  if (found.length === 1) return found;
  if (found.length === 0) return 'no resource has a promoted role';
  return `specify the resource: ${found.map(({ id }) => `/${id}/primary`).join(', ')}`;
}

/** Returns the named resource or the members of the named group, clone or bundle, or an error message. */
function resourcesNamed({ resources }: StatusReport, name: string): ResourceReport[] | string {
  const found = resources.filter(({ id, parents }) => id === name || parents.includes(name));
  return found.length > 0 ? found : `unknown resource ${name}`;
}

/** Returns the instance on a node, preferring a promoted and then a serving one if there are several. */
function instanceOn(resource: ResourceReport, node: string): InstanceCheck['instance'] {
  const all = instancesOf(resource);
  const here = all
    .filter((each) => each.node === node)
    .map((each): CopyReport => (hasMigratingGuest(each, all) ? { ...each, role: 'Started' } : each));
  return here.find((each) => each.role === 'Promoted') ?? here.find(isSteady) ?? here[0];
}

/** The status lists only the source during `migrate_to`, and afterwards the target before the source. */
function hasMigratingGuest(instance: CopyReport, all: readonly CopyReport[]): boolean {
  return instance.role === 'Migrating' && all.find(({ id }) => id === instance.id) === instance;
}
