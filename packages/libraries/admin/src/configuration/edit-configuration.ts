import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, commitEdit, containsChange, withProtectionOf } from '@holdfast/formats';
import {
  type Configuration,
  type ConfigurationChange,
  changeToJson,
  DELETION_PROTECTION,
  diffConfigurations,
  entitiesOf,
  entityId,
  entityKey,
  HoldfastError,
  isDeletionProtected,
  listFindings,
  MAINTENANCE_UNTIL,
  maintenanceTimers,
  type RevisionedConfiguration,
  revisionedConfigurationFromJson,
  withoutTimers,
  withRecordsRenamed,
} from '@holdfast/model';
import type { ChangeOptions, CheckLevel, TransitionPreview } from '@holdfast/protocol';
import { COST_KINDS, type CostKind } from '@holdfast/replication';
import { checkChange } from '../check/check-change.ts';
import { acceptance } from '../database/change-costs.ts';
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
   * @param unreported the nodes whose missing reports have prevented a prediction
   */
  readonly consent?: (plan: TransitionPreview | undefined, unreported?: readonly string[]) => Promise<void>;
  /** Whether the user agrees to delete running resources, the last fence device or the last alert. @default false */
  readonly allowDeletion?: boolean;
  /** Asks for that consent, in place of `consent`, and throws to cancel the change. */
  readonly confirmDeletion?: (harm: string, plan: TransitionPreview | undefined) => Promise<void>;
  /**
   * What the user agrees that the change may cost a database. Any other cost refuses the change, also in a dry run.
   * @default the costs are not checked, as for a step of a command that has already done so
   */
  readonly accept?: readonly CostKind[];
  /** Whether the daemon checks the change. False for a step of a procedure that has checked it. @default true */
  readonly isChecked?: boolean;
  /** Callback for each warning, as soon as it is known and before any question. */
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
  /** The nodes whose missing reports have prevented that prediction. */
  readonly unreported?: readonly string[];
  /** The log index of the applied change. */
  readonly index?: number;
}

type Findings = Pick<EditResult, 'warnings' | 'plan' | 'unreported' | 'index'>;

/**
 * Changes the configuration in one transaction: reads it, edits a draft, and commits with the revisions it read, so
 * that no concurrent change is overwritten. The daemon checks the change.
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
  let findings: Findings = { warnings: [] };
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
      refuseRepeatedIds(after);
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

/** A change cannot express two objects with one id, so the daemon would see only the second. */
function refuseRepeatedIds(configuration: Configuration): void {
  const seen = new Set<string>();
  for (const each of entitiesOf(configuration)) {
    const [entity, id] = [entityKey(each), entityId(each)];
    if (seen.has(entity))
      throw listFindings('CONFIG_INVALID', [{ id, entity, problem: `the id ${id} is used twice` }]);
    seen.add(entity);
  }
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
): Promise<Findings> {
  const {
    dryRun = false,
    force = false,
    isChecked = true,
    accept,
    consent,
    confirmDeletion,
    review,
  } = options;
  const json = changeToJson(change);
  const level = isChecked ? (force ? 'warn' : 'all') : 'none';
  const send = (body: Pick<ChangeOptions, 'dryRun' | 'allowDeletion'> & { readonly check: CheckLevel }) =>
    sendChange(
      client,
      { change: json, ...(accept ? acceptance(accept) : { force: true }), ...body },
      (present) => containsChange(present, change, after),
    );
  const warnings: string[] = [];
  const warn = (sentences: readonly string[] = []) => {
    warnings.push(...sentences);
    for (const each of sentences) options.warn?.(each);
  };
  const hasImages = configuredImages(after).size > 0;
  const needsVerdict = dryRun || hasImages || [consent, confirmDeletion, review].some(Boolean);
  // Without a leader, the daemon takes no dry run.
  const isLocal = dryRun && options.reader?.staleness !== undefined;
  const verdict = isLocal
    ? await checkChange(client, before, json, {
        level,
        accept: COST_KINDS,
        wantsPlan: false,
        showsEffects: false,
      })
    : needsVerdict && (await send({ check: level, dryRun: true, allowDeletion: true }));
  const { plan: given, unreported, deletes } = verdict || {};
  // A daemon of 0.13.0 sends no plan.
  const lacksPlan = !given && !unreported && !isLocal && isChecked && (dryRun || consent !== undefined);
  const plan = lacksPlan ? await planChange(client, json) : given;
  const harm = options.allowDeletion ? undefined : deletes;
  const isAsked = harm !== undefined && confirmDeletion !== undefined && !dryRun;
  if (verdict) {
    warn(verdict.warnings);
    await review?.(before, after);
    // The leader refuses such a change too, but only after the questions and image pulls.
    if (harm !== undefined && !isAsked && !dryRun && isDeletionProtected(before))
      throw new HoldfastError('CONFIG_PROTECTED', { problem: harm });
    if (harm !== undefined && !isAsked) warn([`the change deletes ${harm}`]);
  }
  if (dryRun) return { warnings, ...(plan && { plan }), ...(unreported && { unreported }) };
  await (isAsked ? confirmDeletion(harm, plan) : consent?.(plan, unreported));
  if (hasImages) warn(await pullNewImages(client, json, { before, after }, options));
  const answer = await send({
    check: verdict ? 'none' : level,
    ...((isAsked || options.allowDeletion) && { allowDeletion: true }),
  });
  warn(answer?.warnings);
  if (answer?.deletes !== undefined && !options.allowDeletion) warn([`the change deletes ${answer.deletes}`]);
  return { warnings, ...(answer?.index !== undefined && { index: answer.index }) };
}

/** Pulls the images that a change needs, and returns warnings. @throws HoldfastError AGENT_REFUSES */
async function pullNewImages(
  client: ControlClient,
  change: unknown,
  { before, after }: { readonly before: Configuration; readonly after: Configuration },
  { force, progress }: CommitOptions,
): Promise<string[]> {
  const preview = await previewChange(client, change);
  const { errors, warnings } = await pullImages(client, preview ? await neededImages(preview) : [], progress);
  if (errors.length > 0 && !force) throw imageError(errors);
  const isSkipped = !preview && !configuredImages(after).isSubsetOf(configuredImages(before));
  return [...errors.map((each) => `forced: ${each}`), ...warnings, ...(isSkipped ? [NOT_PULLED] : [])];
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
  if (errors.length > 0) throw imageError(errors);
  return warnings;
}

const NOT_PULLED = 'the new container image was not pulled in advance, because no preview is available';

function imageError(errors: readonly string[]): HoldfastError {
  return listFindings(
    'AGENT_REFUSES',
    errors.map((problem) => ({ id: '', entity: '', problem })),
  );
}
