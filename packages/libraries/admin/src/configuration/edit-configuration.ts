import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, commitEdit, containsChange, withProtectionOf } from '@holdfast/formats';
import {
  affectsPlacement,
  type Configuration,
  type ConfigurationChange,
  changeToJson,
  DELETION_PROTECTION,
  deletionsBy,
  describeHarm,
  diffConfigurations,
  entityId,
  type Finding,
  findingsError,
  HoldfastError,
  isDeletionProtected,
  MAINTENANCE_UNTIL,
  maintenanceTimers,
  type RevisionedConfiguration,
  revisionedConfigurationFromJson,
  validateConfiguration,
  withoutTimers,
  withRecordsRenamed,
} from '@holdfast/model';
import { type CostKind, inspectableDatabases } from '@holdfast/replication';
import type { TransitionPreview } from '@holdfast/what-if';
import { agentFindings } from '../check/agent-findings.ts';
import { redundancyWarnings } from '../check/redundancy-warnings.ts';
import { restartWarnings } from '../check/restart-warnings.ts';
import { tiebreakerWarnings } from '../check/tiebreaker-warnings.ts';
import { unitRiskWarnings } from '../check/unit-risks.ts';
import { acceptance, costsOfPreview, requireConsent } from '../database/change-costs.ts';
import type { DisplayReader } from '../reading/display-reader.ts';
import { planChange, previewChange } from './change-preview.ts';
import { configuredImages, neededImages } from './needed-images.ts';
import { pullImages } from './pull-images.ts';
import { resolveHostNames } from './resolve-host-names.ts';
import { sendChange } from './send-change.ts';
import { clusterTimeMs } from './timed-edit.ts';

/** Reads the configuration of the cluster with its revisions. @throws HoldfastError */
export async function fetchConfiguration(client: ControlClient): Promise<RevisionedConfiguration> {
  return revisionedConfigurationFromJson(await client.configuration());
}

/** Options for committing a change. */
export interface CommitOptions {
  /** Whether to only validate and preview the change. @default false */
  readonly dryRun?: boolean;
  /** Lets a dry run without a leader validate against the node's own copy. A real change never uses it. */
  readonly reader?: DisplayReader;
  /** Whether to apply the change despite agent metadata errors and unavailable images. @default false */
  readonly force?: boolean;
  /**
   * Callback that receives the predicted actions (undefined if the cluster cannot predict them) before the change is
   * applied, and throws to cancel it. Without it, only a dry run computes a preview.
   */
  readonly consent?: (plan: TransitionPreview | undefined) => Promise<void>;
  /** Whether the user agrees to delete running resources, the last fence device or the last alert. @default false */
  readonly allowDeletion?: boolean;
  /** Asks for that consent, in place of `consent`, and throws to cancel the change. */
  readonly confirmDeletion?: (harm: string, plan: TransitionPreview | undefined) => Promise<void>;
  /**
   * What the user agrees that the change may cost a database. Any other cost refuses the change, also in a dry run.
   * @default the costs are not checked, as for a step of a command that has already done so
   */
  readonly accept?: readonly CostKind[];
  /** Callback for warnings about lost redundancy and restarted databases, called before the commit. */
  readonly warn?: (sentence: string) => void;
  /** Callback that sees a valid change before it is applied, also in a dry run, and throws to cancel it. */
  readonly review?: (before: Configuration, after: Configuration) => Promise<void>;
  /** Callback for progress messages while container images are pulled before the commit. */
  readonly progress?: (line: string) => void;
}

/** Options for making a change. */
export interface EditOptions extends CommitOptions {
  /**
   * The configuration that the user saw and based the edit on. If an edited object has changed since, the edit fails
   * with CONFIG_CONFLICT. @default the current configuration
   */
  readonly base?: RevisionedConfiguration;
}

export interface EditResult {
  /** Whether the edit differs from the current configuration. */
  readonly changed: boolean;
  readonly applied: boolean;
  /** One entry for each object written or removed. */
  readonly operations: readonly {
    readonly action: 'put' | 'delete';
    readonly kind: string;
    readonly id: string;
  }[];
  /** Side effects of the edit that the user did not request. */
  readonly notes: readonly string[];
  /** Warnings that the change introduces. */
  readonly warnings: readonly string[];
  /** The actions predicted by a dry run; absent if the cluster cannot predict them. */
  readonly plan?: TransitionPreview;
  /** The log index of the applied change. */
  readonly index?: number;
}

/**
 * Changes the configuration in one transaction: reads it, edits a draft, validates the result, and commits with the
 * revisions it read, so that no concurrent change is overwritten.
 * @throws HoldfastError from the edit, CONFIG_INVALID, CONFIG_CONFLICT, or any error from the cluster
 */
export function editConfiguration(
  client: ControlClient,
  edit: (draft: ConfigurationDraft) => void,
  options: EditOptions = {},
): Promise<EditResult> {
  return commitChecked(client, options, (before) => {
    const draft = new ConfigurationDraft(before);
    edit(draft);
    return draft;
  });
}

/**
 * Validates a draft of `base` and commits the difference in one transaction.
 * @throws HoldfastError CONFIG_INVALID, AGENT_REFUSES, CONFIG_CONFLICT, or any error from the cluster
 */
export function commitDraft(
  client: ControlClient,
  base: RevisionedConfiguration,
  draft: ConfigurationDraft,
  options: CommitOptions = {},
): Promise<EditResult> {
  return commitChecked(client, { ...options, base }, () => draft);
}

async function commitChecked(
  client: ControlClient,
  { base, ...options }: EditOptions,
  draftOf: (before: Configuration) => ConfigurationDraft,
): Promise<EditResult> {
  const nowMs = await clusterTimeMs(client);
  const reader = options.dryRun ? options.reader : undefined;
  let notes: readonly string[] = [];
  let findings: Pick<EditResult, 'warnings' | 'plan' | 'index'> = { warnings: [] };
  const change = await commitEdit(
    {
      read: async () => {
        // Even with a base, this read finds out whether there is a leader.
        const shown = await reader?.configuration();
        return base ?? shown ?? fetchConfiguration(client);
      },
      commit: async (change, before, after) => {
        findings = await checkAndSend(client, change, { before, after }, options);
      },
      shouldRetry: base && (() => false),
    },
    async (before) => {
      const draft = draftOf(before);
      const named = await resolveHostNames(client, before, draft.result(before));
      const edited = withRecordsRenamed(before, named.configuration);
      const current = withoutExpiredTimers(before, edited, nowMs);
      const after = withProtectionOf(before, current);
      notes = [
        ...draft.notes,
        ...named.notes,
        ...(current === edited ? [] : [TIMER_DROPPED]),
        ...(after === current ? [] : [PROTECTION_KEPT]),
      ];
      return after;
    },
  );
  const operations = change.operations.map((each) =>
    each.kind === 'put'
      ? { action: each.kind, kind: each.entity.kind, id: entityId(each.entity) }
      : { action: each.kind, kind: each.entityKind, id: each.id },
  );
  const changed = operations.length > 0;
  return { operations, notes, changed, applied: changed && !options.dryRun, ...findings };
}

const PROTECTION_KEPT = `${DELETION_PROTECTION} stays on until it is set to false`;
const TIMER_DROPPED = `${MAINTENANCE_UNTIL} lies in the past and was left out, so that maintenance mode stays on`;

/** Drops timers that return with a backup or an old version. They would end a maintenance that the preview keeps. */
function withoutExpiredTimers(before: Configuration, after: Configuration, nowMs: number): Configuration {
  const known = maintenanceTimers(before);
  return withoutTimers(
    after,
    ({ kind, id, untilMs, isOn }) =>
      isOn &&
      untilMs <= nowMs &&
      !known.some((each) => each.kind === kind && each.id === id && each.untilMs === untilMs),
  );
}

async function checkAndSend(
  client: ControlClient,
  change: ConfigurationChange,
  { before, after }: { readonly before: Configuration; readonly after: Configuration },
  options: CommitOptions,
): Promise<Pick<EditResult, 'warnings' | 'plan' | 'index'>> {
  const { dryRun = false, force = false, consent, confirmDeletion, warn, progress } = options;
  const warnings = await checkResult(client, before, after);
  const agents = await agentFindings(client, after, before);
  if (agents.errors.length > 0 && !force) throw agentError(agents.errors);
  warnings.push(...agents.errors.map((each) => `forced: ${each}`), ...agents.warnings);
  warnings.push(...(await unitRiskWarnings(client, before, after)));
  await options.review?.(before, after);
  const json = changeToJson(change);
  const isLocal = dryRun && options.reader?.staleness !== undefined;
  if (!isLocal && affectsPlacement(change, before)) await checkPlacement(client, json, before, options);
  if (warn && !dryRun)
    for (const sentence of await restartWarnings(before, after, () => planChange(client, json)))
      warn(sentence);
  const harm = options.allowDeletion ? undefined : await harmOf(client, before, change);
  const isAsked = harm !== undefined && confirmDeletion !== undefined && !dryRun;
  if (harm !== undefined && !isAsked) {
    // A leader refuses such a change too, but only after the questions and image pulls. A CIB file has no leader.
    if (!dryRun && isDeletionProtected(before))
      throw new HoldfastError('CONFIG_PROTECTED', { problem: harm });
    warnings.push(`the change deletes ${harm}`);
  }
  // The effects depend on what runs on the other nodes, which only a leader knows.
  if (isLocal) return { warnings };
  const plan = dryRun || consent ? await planChange(client, json) : undefined;
  if (isAsked) await confirmDeletion(harm, plan);
  else if (!dryRun) await consent?.(plan);
  if (!dryRun && configuredImages(after).size > 0) {
    const preview = await previewChange(client, json);
    const images = await pullImages(client, preview ? await neededImages(preview) : [], progress);
    if (images.errors.length > 0 && !force) throw agentError(images.errors);
    warnings.push(...images.errors.map((each) => `forced: ${each}`), ...images.warnings);
    const known = configuredImages(before);
    if (!preview && [...configuredImages(after)].some((each) => !known.has(each))) warnings.push(NOT_PULLED);
  }
  const body = {
    change: json,
    ...(dryRun ? { dryRun } : {}),
    // A dry run has been checked above, and a step of a procedure by its command.
    ...(dryRun || !options.accept ? { force: true } : acceptance(options.accept)),
    ...(dryRun || isAsked || options.allowDeletion ? { allowDeletion: true } : {}),
  };
  const answer = await sendChange(client, body, (present) => containsChange(present, change, after));
  return {
    warnings,
    ...(dryRun && plan ? { plan } : {}),
    ...(answer && 'index' in answer ? { index: answer.index } : {}),
  };
}

/** Warns of lost redundancy and of accepted costs. @throws HoldfastError CONSENT_REQUIRED */
async function checkPlacement(
  client: ControlClient,
  change: unknown,
  before: Configuration,
  { accept, warn }: CommitOptions,
): Promise<void> {
  const isChecked = accept !== undefined && inspectableDatabases(before).length > 0;
  const preview = isChecked ? await previewChange(client, change) : undefined;
  const costs = accept && preview ? requireConsent(await costsOfPreview(client, preview), accept) : [];
  if (!warn) return;
  const risks = await redundancyWarnings(client, async () => preview ?? previewChange(client, change));
  for (const sentence of new Set([...costs, ...risks])) warn(sentence);
}

async function harmOf(
  client: ControlClient,
  before: Configuration,
  { operations }: ConfigurationChange,
): Promise<string | undefined> {
  const deletions = deletionsBy(before, operations);
  return describeHarm(deletions, deletions.services.length > 0 ? (await client.status()).resources : []);
}

/**
 * Pulls the images of the containers that an edit would move, without applying it. Returns warnings.
 * @throws HoldfastError AGENT_REFUSES if a running container could not start where it would move to
 */
export async function pullImagesFor(
  client: ControlClient,
  edit: (draft: ConfigurationDraft) => void,
  progress: (line: string) => void,
): Promise<readonly string[]> {
  const { configuration } = await fetchConfiguration(client);
  if (configuredImages(configuration).size === 0) return [];
  const draft = new ConfigurationDraft(configuration);
  edit(draft);
  const preview = await previewChange(
    client,
    changeToJson(diffConfigurations(configuration, draft.configuration())),
  );
  const { errors, warnings } = await pullImages(client, preview ? await neededImages(preview) : [], progress);
  if (errors.length > 0) throw agentError(errors);
  return warnings;
}

const NOT_PULLED = 'the new container image was not pulled in advance, because no preview is available';
const MAX_LISTED_ERRORS = 10;

function agentError(errors: readonly string[]): HoldfastError {
  const more = errors.length > MAX_LISTED_ERRORS ? [`and ${errors.length - MAX_LISTED_ERRORS} more`] : [];
  const problem = [...errors.slice(0, MAX_LISTED_ERRORS), ...more].join('; ');
  return new HoldfastError('AGENT_REFUSES', { problem, count: errors.length });
}

/** Validates the new configuration and returns its new warnings. @throws HoldfastError CONFIG_INVALID */
async function checkResult(
  client: ControlClient,
  before: Configuration,
  after: Configuration,
): Promise<string[]> {
  const nodes = namesUnconfiguredNode(after) ? (await client.status()).nodes.map((each) => each.name) : [];
  const options = nodes.length > 0 ? { nodes } : {};
  const old = validateConfiguration(before, options);
  const isNew = (found: readonly Finding[]): ((each: Finding) => boolean) => {
    const known = new Set(found.map(({ problem }) => problem));
    return ({ problem }) => !known.has(problem);
  };
  const { errors, warnings } = validateConfiguration(after, options);
  const newErrors = errors.filter(isNew(old.errors));
  if (newErrors.length > 0) throw findingsError(newErrors);
  const added = warnings.filter(isNew(old.warnings)).map(({ problem }) => problem);
  return [...added, ...(await tiebreakerWarnings(client, before, after))];
}

/** Returns true if a location constraint names an unconfigured node, which may still be a cluster member. */
function namesUnconfiguredNode({ constraints, nodes }: Configuration): boolean {
  const configured = new Set(nodes.flatMap((each) => [each.id, each.name]));
  return constraints.some(
    (each) => each.kind === 'location' && each.node !== undefined && !configured.has(each.node),
  );
}
