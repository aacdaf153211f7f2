import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, commitEdit } from '@holdfast/formats';
import {
  type Configuration,
  type ConfigurationChange,
  changeToJson,
  entityId,
  type Finding,
  findingsError,
  HoldfastError,
  type RevisionedConfiguration,
  revisionedConfigurationFromJson,
  validateConfiguration,
  withRecordsRenamed,
} from '@holdfast/model';
import type { Plan } from '@holdfast/simulate';
import { agentFindings } from './agent-findings.ts';
import { planChange, previewChange } from './change-plan.ts';
import { concernsPlaces, lostSafety } from './lost-safety.ts';

/** Reads the configuration of the cluster with its revisions. @throws HoldfastError */
export async function fetchConfiguration(client: ControlClient): Promise<RevisionedConfiguration> {
  return revisionedConfigurationFromJson(await client.configuration());
}

/** Options for committing a change. */
export interface CommitOptions {
  /** Check and plan only; nothing is applied. @default false */
  readonly dryRun?: boolean;
  /** Apply what the agents' metadata speaks against; each point is told. @default false */
  readonly force?: boolean;
  /**
   * Called with what the change would lead to before it is applied; throws to keep it from being applied. Undefined:
   * the cluster cannot tell. Without this nothing is planned.
   */
  readonly consent?: (plan: Plan | undefined) => Promise<void>;
  /** Told before the change is applied which member could not be lost any more. Without it nobody asks. */
  readonly tell?: (sentence: string) => void;
}

/** Options for making a change. */
export interface EditOptions extends CommitOptions {
  /**
   * The configuration that the edit is based on, where a person saw it some time ago: if one of the objects was changed
   * since, the edit is refused with CONFIG_CONFLICT. @default the configuration of now
   */
  readonly base?: RevisionedConfiguration;
}

/** Result of a change. */
export interface EditResult {
  /** True when there was something to change. */
  readonly changed: boolean;
  readonly applied: boolean;
  /** One entry for each object written or removed. */
  readonly operations: readonly {
    readonly action: 'put' | 'delete';
    readonly kind: string;
    readonly id: string;
  }[];
  /** Changes beyond what was asked. */
  readonly notes: readonly string[];
  /** Things worth knowing about the result that were not so before. */
  readonly warnings: readonly string[];
  /** Plan that a dry run would have led to; absent where the cluster cannot tell. */
  readonly plan?: Plan;
}

/**
 * Changes the cluster's configuration in one transaction: reads it, edits a draft, checks the result whole, and commits
 * with the revisions read, so that nobody's change is overwritten.
 * @throws HoldfastError from the edit, CONFIG_INVALID, CONFIG_CONFLICT, or what the cluster answers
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
 * Checks a draft that was made of a state, and commits the difference in one transaction.
 * @throws HoldfastError CONFIG_INVALID, AGENT_REFUSES, CONFIG_CONFLICT, or what the cluster answers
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
  let notes: readonly string[] = [];
  let findings: Pick<EditResult, 'warnings' | 'plan'> = { warnings: [] };
  const change = await commitEdit(
    {
      read: () => base ?? fetchConfiguration(client),
      commit: async (change, before, after) => {
        findings = await checkAndSend(client, change, { before, after }, options);
      },
      shouldRetry: base && (() => false),
    },
    (before) => {
      const draft = draftOf(before);
      const after = withRecordsRenamed(before, draft.configuration());
      notes = draft.notes;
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

async function checkAndSend(
  client: ControlClient,
  change: ConfigurationChange,
  { before, after }: { readonly before: Configuration; readonly after: Configuration },
  { dryRun = false, force = false, consent, tell }: CommitOptions,
): Promise<Pick<EditResult, 'warnings' | 'plan'>> {
  const warnings = await checkResult(client, before, after);
  const agents = await agentFindings(client, after, before);
  if (agents.errors.length > 0 && !force) throw agentError(agents.errors);
  warnings.push(...agents.errors.map((each) => `forced: ${each}`), ...agents.warnings);
  const json = changeToJson(change);
  if (tell && concernsPlaces(change, before))
    for (const sentence of await lostSafety(client, () => previewChange(client, json))) tell(sentence);
  const plan = dryRun || consent ? await planChange(client, json) : undefined;
  if (!dryRun) await consent?.(plan);
  // The agents were asked above.
  await client.change({ change: json, ...(dryRun ? { dryRun, force: true } : {}) });
  return { warnings, ...(dryRun && plan ? { plan } : {}) };
}

const TOLD_ERRORS = 10;

function agentError(errors: readonly string[]): HoldfastError {
  const more = errors.length > TOLD_ERRORS ? [`and ${errors.length - TOLD_ERRORS} more`] : [];
  const problem = [...errors.slice(0, TOLD_ERRORS), ...more].join('; ');
  return new HoldfastError('AGENT_REFUSES', { problem, count: errors.length });
}

/** @throws HoldfastError CONFIG_INVALID; returns warnings that the change brought */
async function checkResult(
  client: ControlClient,
  before: Configuration,
  after: Configuration,
): Promise<string[]> {
  const nodes = namesAnotherNode(after) ? (await client.status()).nodes.map((each) => each.name) : [];
  const options = nodes.length > 0 ? { nodes } : {};
  const old = validateConfiguration(before, options);
  const isNew = (found: readonly Finding[]): ((each: Finding) => boolean) => {
    const known = new Set(found.map(({ problem }) => problem));
    return ({ problem }) => !known.has(problem);
  };
  const { errors, warnings } = validateConfiguration(after, options);
  const newErrors = errors.filter(isNew(old.errors));
  if (newErrors.length > 0) throw findingsError(newErrors);
  return warnings.filter(isNew(old.warnings)).map(({ problem }) => problem);
}

/** True if a location names a node that is not configured; members need not be, so the cluster must be asked. */
function namesAnotherNode({ constraints, nodes }: Configuration): boolean {
  const configured = new Set(nodes.flatMap((each) => [each.id, each.name]));
  return constraints.some(
    (each) => each.kind === 'location' && each.node !== undefined && !configured.has(each.node),
  );
}
