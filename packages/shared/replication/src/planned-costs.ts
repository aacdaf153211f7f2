import {
  type ClusterInformation,
  HoldfastError,
  privateAttribute,
  replicationRecordName,
  resourceValues,
} from '@holdfast/model';
import { unfitReasons } from './fitness.ts';
import { inspectableDatabases } from './inspectable-databases.ts';
import { dataLeftBehind, disposableKinds, LOCAL_DATA_KINDS } from './local-data.ts';
import { type CopyReport, replicaReportFromText } from './replica-report.ts';
import { type ReplicationRecord, replicationRecordFromText } from './replication-record.ts';
import { blocksCommits } from './safe-to-lose.ts';
import { oneDiskCommand } from './synchronous-mode.ts';

/** What planned work can cost a database. An operator consents to each kind by its name. */
export const COST_KINDS = [...LOCAL_DATA_KINDS, 'waiting-writes', 'unfit-primary'] as const;
export type CostKind = (typeof COST_KINDS)[number];

export interface PlannedCost {
  readonly database: string;
  readonly kind: CostKind;
  /** The tables, slots or settings concerned, or the reasons why the next primary is unfit. */
  readonly names: readonly string[];
  /** The kinds that the resource declares disposable already. */
  readonly disposable?: readonly CostKind[];
}

/** A replicated database before a planned change. */
export interface ReportedDatabase {
  readonly id: string;
  readonly parameter: (name: string) => string | undefined;
  readonly record?: ReplicationRecord | undefined;
  readonly reports: readonly CopyReport[];
}

/** What a planned change does to the instances of one database. */
export interface PlannedChange {
  /** The nodes that have no instance afterwards, or for a part of the time. */
  readonly absent?: readonly string[];
  /** Whether the primary loses its role. */
  readonly demotes?: boolean;
  /** The next primary. @default any of the replicas that remain */
  readonly successor?: string | undefined;
  /** The next primary by the present scores. It is an unfit replica only if the change leaves no other choice. */
  readonly likelySuccessor?: string | undefined;
}

/**
 * Returns what a planned change would cost a database, apart from the data that its resource declares disposable. Every
 * command that moves a primary or stops a replica asks this. A failover never does.
 */
export function plannedCosts(
  { id: database, parameter, record, reports }: ReportedDatabase,
  { absent = [], demotes = false, successor, likelySuccessor }: PlannedChange,
  nowMs: number,
): PlannedCost[] {
  const primary = reports.find(({ role }) => role === 'primary');
  const remaining = reports.filter(({ node }) => !absent.includes(node));
  // A database that stops altogether has no writes that could wait, and its primary resumes with all its data.
  if (!primary || remaining.length === 0) return [];
  const successors = remaining.filter((each) =>
    successor === undefined ? each !== primary && !each.neverPromoted : each.node === successor,
  );
  const lost = (successors.length > 0 ? successors : [undefined]).flatMap((each) =>
    demotes ? dataLeftBehind(primary.localData, each?.localData) : [],
  );
  const disposable = disposableKinds(parameter('disposable'));
  const costs = LOCAL_DATA_KINDS.flatMap((kind): PlannedCost[] => {
    const names = new Set(lost.filter((each) => each.kind === kind).map(({ name }) => name));
    if (names.size === 0 || disposable.includes(kind)) return [];
    return [{ database, kind, names: [...names], disposable }];
  });
  const waits =
    blocksCommits(parameter, record, reports, nowMs, absent) &&
    !blocksCommits(parameter, record, reports, nowMs);
  if (waits) costs.push({ database, kind: 'waiting-writes', names: [] });
  const likely = successors.filter(({ node }) => node === (likelySuccessor ?? node));
  const reasons = likely.map((each) => unfitReasons(each).map((reason) => `${each.node}: ${reason}`));
  if (demotes && reasons.length > 0 && reasons.every((each) => each.length > 0))
    costs.push({ database, kind: 'unfit-primary', names: reasons.flat() });
  return costs;
}

/** Returns the databases of the shipped agents, with the reports of the nodes that are online. */
export function reportedDatabases({ configuration, status }: ClusterInformation): ReportedDatabase[] {
  const online = status.nodes.filter(({ crmd }) => crmd === 'online');
  return inspectableDatabases(configuration).map(({ id }) => {
    const option = replicationRecordName(id);
    const text = configuration.options
      .flatMap(({ pairs }) => pairs)
      .find(({ name }) => name === option)?.value;
    const record = replicationRecordFromText(text ?? '');
    const attribute = privateAttribute(option);
    const reports = online.flatMap(({ name: node, transientAttributes }) => {
      const pair = transientAttributes.flatMap(({ pairs }) => pairs).find(({ name }) => name === attribute);
      return replicaReportFromText(node, pair?.value ?? '') ?? [];
    });
    return { id, parameter: (name) => resourceValues(configuration, 'params')(id, name), record, reports };
  });
}

/** Describes a cost as a clause. */
export function describeCost({ database, kind, names }: PlannedCost): string {
  const list = names.join(', ');
  switch (kind) {
    case 'unlogged-tables':
      return `${database} would lose the rows of its unlogged tables (${list})`;
    case 'replication-slots':
      return `${database} would lose its replication slots (${list})`;
    case 'settings':
      return `${database} would lose its settings from ALTER SYSTEM or SET PERSIST (${list})`;
    case 'waiting-writes':
      return `the writes to ${database} would wait, because too few replicas would remain for synchronous=strict`;
    case 'unfit-primary':
      return `the next primary of ${database} could not serve it (${list})`;
  }
}

/** Returns the refusal of a change whose costs are not all accepted, or undefined if they are. */
export function consentError(
  costs: readonly PlannedCost[],
  accepted: readonly CostKind[] = [],
): HoldfastError | undefined {
  const open = costs.filter(({ kind }) => !accepted.includes(kind));
  if (open.length === 0) return undefined;
  return new HoldfastError('CONSENT_REQUIRED', {
    problem: open.map(describeCost).join('; '),
    kinds: COST_KINDS.filter((each) => costs.some(({ kind }) => kind === each)).join(','),
    alternative: [...new Set(open.map((each) => alternativeTo(each, open)))].join('; '),
  });
}

function alternativeTo(
  { database, kind, disposable = [] }: PlannedCost,
  all: readonly PlannedCost[],
): string {
  if (kind === 'waiting-writes')
    return `continue on one disk with: holdfast ${oneDiskCommand(database).join(' ')}`;
  if (kind === 'unfit-primary') return 'repair that replica first';
  if (kind === 'settings') return 'give every node the same settings';
  // The command replaces the whole list.
  const added = all.filter((each) => each.database === database && each.kind !== 'settings');
  const kinds = LOCAL_DATA_KINDS.filter(
    (each) => disposable.includes(each) || added.some((cost) => cost.kind === each),
  );
  return `declare the data disposable with: holdfast resource param ${database} set disposable ${kinds.join()}`;
}
