import type { ControlClient } from '@holdfast/client';
import {
  affectsPlacement,
  type Configuration,
  type ConfigurationChange,
  changeFromJson,
  deletionsBy,
  describeHarm,
  type Entity,
  type Finding,
  findLongValues,
  listFindings,
  roughlyApplied,
  validateConfiguration,
} from '@holdfast/model';
import type { ChangeVerdict, CheckLevel } from '@holdfast/protocol';
import { COST_KINDS, type CostKind, inspectableDatabases } from '@holdfast/replication';
import { awaitReports, type PartialPreview, planBetween } from '../configuration/change-preview.ts';
import { agentFindings } from './agent-findings.ts';
import { checkCosts } from './check-costs.ts';
import { redundancyWarnings } from './redundancy-warnings.ts';
import { restartWarnings } from './restart-warnings.ts';
import { tiebreakerWarnings } from './tiebreaker-warnings.ts';
import { unitRiskWarnings } from './unit-risks.ts';

/** What the check reads of a cluster. */
export type CheckSource = Pick<
  ControlClient,
  'status' | 'preview' | 'describeAgents' | 'machines' | 'databaseSetup'
>;

export interface CheckOptions {
  readonly level: CheckLevel;
  /** The costs for a database that the user accepts. */
  readonly accept: readonly CostKind[];
  readonly wantsPlan: boolean;
  /** Whether to report the effects on the hosts and on the placement. That needs a leader and full read access. */
  readonly showsEffects: boolean;
}

/**
 * Checks a change (a ConfigurationChange as JSON). The daemon calls this for every interface. A client calls it only
 * for a CIB file, and for a dry run without a leader.
 * @throws HoldfastError CONFIG_INVALID, AGENT_REFUSES, CONSENT_REQUIRED, STATE_INCOMPLETE, or an error of the leader
 */
export async function checkChange(
  source: CheckSource,
  before: Configuration,
  json: unknown,
  { level, accept, wantsPlan, showsEffects }: CheckOptions,
): Promise<ChangeVerdict> {
  const change = decodeChange(json);
  if (change.operations.length === 0) return {};
  const after = roughlyApplied(before, change.operations);
  const warnings = level === 'none' ? [] : await checkConfiguration(source, before, after, level);
  let fetched: Promise<PartialPreview | undefined> | undefined;
  const partial = () => {
    fetched ??= awaitReports(source, json);
    return fetched;
  };
  const complete = async () => ((await partial())?.unreported.length === 0 ? partial() : undefined);
  const movesResources = affectsPlacement(change, before);
  const isAllAccepted = COST_KINDS.every((each) => accept.includes(each));
  const costly =
    movesResources &&
    !isAllAccepted &&
    inspectableDatabases(before).length > 0 &&
    ((await partial()) ?? (await roughPreview(source, change)));
  const costs = costly ? await checkCosts(source, costly, accept) : [];
  if (level === 'none') return {};
  const deletes = await harmOf(source, before, change);
  if (!showsEffects) return { warnings, ...(deletes && { deletes }) };
  const plan = async () => {
    const preview = await complete();
    return preview && planBetween(preview);
  };
  const predicted = wantsPlan ? await plan() : undefined;
  warnings.push(
    ...(await unitRiskWarnings(source, before, after)),
    ...new Set([...costs, ...(movesResources ? await redundancyWarnings(source, complete) : [])]),
    ...(await restartWarnings(before, after, wantsPlan ? async () => predicted : plan)),
  );
  const { unreported = [] } = (await fetched) ?? {};
  return {
    warnings,
    ...(deletes && { deletes }),
    ...(predicted && { plan: predicted }),
    ...(unreported.length > 0 && { unreported }),
  };
}

/** Stands in for the leader's preview of a change that is too large to be sent to it. */
async function roughPreview(
  source: CheckSource,
  { operations }: ConfigurationChange,
): Promise<PartialPreview | undefined> {
  const present = await awaitReports(source);
  if (!present) return undefined;
  const { now } = present;
  return { ...present, after: { ...now, configuration: roughlyApplied(now.configuration, operations) } };
}

/** The codec knows only the path of a value that is too long, and the user needs its name. */
function decodeChange(json: unknown): ConfigurationChange {
  try {
    return changeFromJson(json);
  } catch (error) {
    const { operations } = (json ?? {}) as { readonly operations?: unknown };
    const written: readonly ({ readonly entity?: Entity } | null)[] = Array.isArray(operations)
      ? operations
      : [];
    const long = findLongValues(
      written.flatMap((each) => (each?.entity?.value instanceof Object ? each.entity : [])),
    );
    throw long.length > 0 ? listFindings('CONFIG_INVALID', long) : error;
  }
}

/** Returns the warnings that the new configuration has and the old one has not. */
async function checkConfiguration(
  source: CheckSource,
  before: Configuration,
  after: Configuration,
  level: CheckLevel,
): Promise<string[]> {
  const nodes = namesUnconfiguredNode(after) ? (await source.status()).nodes.map((each) => each.name) : [];
  const options = nodes.length > 0 ? { nodes } : {};
  const old = validateConfiguration(before, options);
  const found = validateConfiguration(after, options);
  const errors = without(found.errors, old.errors);
  if (errors.length > 0) throw listFindings('CONFIG_INVALID', errors);
  const agents = await agentFindings(source, after, before);
  if (agents.errors.length > 0 && level === 'all') throw listFindings('AGENT_REFUSES', agents.errors);
  return [
    ...without(found.warnings, old.warnings).map(({ problem }) => problem),
    ...(await tiebreakerWarnings(source, before, after)),
    ...agents.errors.map(({ problem }) => `forced: ${problem}`),
    ...agents.warnings,
  ];
}

function without(found: readonly Finding[], old: readonly Finding[]): Finding[] {
  const known = new Set(old.map(({ problem }) => problem));
  return found.filter(({ problem }) => !known.has(problem));
}

/** Returns true if a location constraint names an unconfigured node, which may still be a cluster member. */
function namesUnconfiguredNode({ constraints, nodes }: Configuration): boolean {
  const configured = new Set(nodes.flatMap((each) => [each.id, each.name]));
  return constraints.some(
    (each) => each.kind === 'location' && each.node !== undefined && !configured.has(each.node),
  );
}

async function harmOf(
  source: CheckSource,
  before: Configuration,
  { operations }: ConfigurationChange,
): Promise<string | undefined> {
  const deletions = deletionsBy(before, operations);
  return describeHarm(deletions, deletions.services.length > 0 ? (await source.status()).resources : []);
}
