import type { ControlClient, FailureReport, StatusReport } from '@holdfast/client';
import { degradedInstances, isUnheard } from '@holdfast/health';
import { type ClusterInformation, resourceIdOf, resourceValues } from '@holdfast/model';
import { noLeaderError } from '@holdfast/protocol';
import { type CopyReport, catchUpProblem, type ReplicationRecord } from '@holdfast/replication';
import { awaitReports } from '../configuration/change-preview.ts';
import { instancesOf, nodesOf, reportsOf } from '../status/resource-state.ts';
import { nodesIn, parametersOf, readDatabases, valueIn } from './read-databases.ts';

/** One replicated database at one moment, as its agents and the policy engine see it. */
export class DatabaseState {
  readonly id: string;
  readonly information: ClusterInformation;
  readonly status: StatusReport;
  readonly record: ReplicationRecord | undefined;
  readonly reports: readonly CopyReport[];

  constructor(id: string, information: ClusterInformation, status: StatusReport) {
    const view = readDatabases(information, Date.now()).find((each) => each.id === id);
    this.id = id;
    this.information = information;
    this.status = status;
    this.record = view?.record;
    this.reports = view?.copies ?? [];
  }

  /** The names of the nodes that run an instance, sorted. */
  get nodes(): string[] {
    return nodesOf(this.status, this.id).sort();
  }

  /** The primary's node, if the replication record, the agent and the cluster status agree on it. */
  get primary(): string | undefined {
    const node = this.record?.primary;
    if (node === undefined || this.reportOf(node)?.role !== 'primary') return undefined;
    return this.#roleOn(node) === 'Promoted' ? node : undefined;
  }

  /** The nodes that run an instance other than the primary. */
  get replicas(): string[] {
    return this.nodes.filter((node) => node !== this.record?.primary);
  }

  /** The nodes that are meant to run an instance, as far as that is known, sorted. */
  get hosts(): string[] {
    const configured = nodesIn(parametersOf(this.information, this.id)('hosts')) ?? [];
    const members = configured.filter((node) => this.status.nodes.some(({ name }) => name === node));
    const { primary = [], acknowledgement } = this.record ?? {};
    const recorded = configured.length > 0 ? [] : [primary, acknowledgement?.among ?? []].flat();
    return [...new Set([...members, ...recorded, ...this.nodes])].sort();
  }

  /** The virtual IP that `db create` has added, unless it has been renamed. */
  get address(): string | undefined {
    return resourceValues(this.information.configuration, 'params')(`${this.id}-address`, 'ip')?.split(
      '/',
    )[0];
  }

  reportOf(node: string): CopyReport | undefined {
    return this.reports.find((each) => each.node === node);
  }

  /** Returns the value of a transient node attribute. */
  attribute(node: string, name: string): string | undefined {
    return valueIn(
      this.information.status.nodes.find((each) => each.name === node)?.transientAttributes ?? [],
      name,
    );
  }

  /** Returns the promotion score that the agent has set for a node, or 0 if there is none. */
  promotionScore(node: string): number {
    return Number(this.attribute(node, `master-${this.id}`) ?? 0);
  }

  /** The reason why no `db` command can act on the database; undefined if one can. */
  get obstacle(): string | undefined {
    return (
      this.maintenanceProblem ?? (this.primary === undefined ? 'the database has no primary' : undefined)
    );
  }

  /** The reason why the cluster would not act on an instance; undefined if it manages all. */
  get maintenanceProblem(): string | undefined {
    const resources = reportsOf(this.status, this.id);
    if (resources.some(({ managed, maintenance }) => !managed || maintenance))
      return 'the database is in maintenance mode or unmanaged';
    const unmanaged = resources.flatMap(instancesOf).find((each) => each.unmanaged || each.blocked);
    return unmanaged && `the instance on ${unmanaged.node} is in maintenance mode or blocked`;
  }

  /** The reason why the clients might not follow a new primary; undefined if the resources beside it are well. */
  get dependentProblem(): string | undefined {
    const own = reportsOf(this.status, this.id).flatMap(({ id, parents }) => [id, ...parents]);
    const names = new Set(
      this.information.configuration.constraints.flatMap((each) =>
        each.kind === 'colocation' && own.includes(each.withResource ?? '') ? (each.resource ?? []) : [],
      ),
    );
    const dependents = this.status.resources.filter(
      ({ id, parents, nodes }) =>
        nodes.join() === this.record?.primary && [id, ...parents].some((each) => names.has(each)),
    );
    const pinned = dependents.find(({ managed, maintenance }) => !managed || maintenance);
    if (pinned) return `${pinned.id} would not follow the primary: it is unmanaged or in maintenance mode`;
    const degraded = degradedInstances(this.status).find(({ resource }) => dependents.includes(resource));
    return degraded && `${degraded.problem}; repair ${degraded.resource.id}, or stop it`;
  }

  /** Returns why a node has no healthy, caught-up replica of the primary, or undefined if it has one. */
  replicaProblem(node: string): string | undefined {
    const report = this.reportOf(node);
    if (!this.nodes.includes(node)) return `${this.id} is not running on ${node}`;
    if (report === undefined || this.#roleOn(node) !== 'Unpromoted')
      return `the replica on ${node} is not ready`;
    const problem = catchUpProblem(report, this.record?.primary, Date.now());
    return problem === undefined ? undefined : `the replica on ${node} ${problem}`;
  }

  /** Returns true if the replica on a node is synchronous, or is not meant to be. */
  isCounted(node: string): boolean {
    const synchronous = resourceValues(this.information.configuration, 'params')(this.id, 'synchronous');
    const { count = 0, among = [] } = this.record?.acknowledgement ?? {};
    if (this.reportOf(node)?.neverPromoted) return true;
    return synchronous === 'off' || (count > 0 && among.includes(node));
  }

  failuresOn(node: string): FailureReport[] {
    return this.status.failures.filter(
      (each) => each.node === node && resourceIdOf(each.resource) === this.id,
    );
  }

  /** Whether a server is the primary, or is becoming or ceasing to be it, whatever the record says. */
  get hasWriter(): boolean {
    const instances = reportsOf(this.status, this.id).flatMap(instancesOf);
    return (
      this.reports.some(({ node, role }) => role === 'primary' && this.nodes.includes(node)) ||
      instances.some(({ role }) => ['Promoted', 'Promoting', 'Demoting'].includes(role))
    );
  }

  offlineProblem(node: string): string | undefined {
    const isOnline = this.status.nodes.some(({ name, state }) => name === node && state === 'online');
    return isOnline ? undefined : `${node} is not online`;
  }

  /** Returns why a node cannot run resources, or undefined if it can. */
  nodeProblem(node: string): string | undefined {
    const found = this.status.nodes.find(({ name }) => name === node);
    if (found?.state !== 'online') return `node ${node} is ${found?.state ?? 'not in the cluster'}`;
    if (found.maintenance) return `node ${node} is in maintenance mode`;
    return found.standby ? `node ${node} is in standby` : undefined;
  }

  /** Describes a failure on a node since an earlier state; undefined if there is none. */
  failureSince(before: DatabaseState, node: string): string | undefined {
    const known = new Set(before.failuresOn(node).map(({ atMs }) => atMs));
    const failure = this.failuresOn(node).find(({ atMs }) => !known.has(atMs));
    if (failure === undefined) return this.nodeProblem(node);
    return `${failure.operation} failed on ${node}: ${failure.exitReason ?? `exit code ${failure.rcCode}`}`;
  }

  #roleOn(node: string): string | undefined {
    const instances = reportsOf(this.status, this.id).flatMap(instancesOf);
    return instances.find((each) => each.node === node && !each.failed)?.role;
  }
}

/** Reads the cluster's state from its leader. @throws HoldfastError NO_LEADER, ACCESS_DENIED */
export async function readCluster(
  client: ControlClient,
): Promise<{ readonly information: ClusterInformation; readonly status: StatusReport }> {
  const preview = await awaitReports(client);
  // `awaitReports` hides some errors, so repeat the request directly to throw the cluster's own error.
  if (preview === undefined) await client.preview();
  const status = await client.status();
  if (preview === undefined || !status.quorate || isUnheard(status)) throw noLeaderError(status);
  return { information: preview.now, status };
}
