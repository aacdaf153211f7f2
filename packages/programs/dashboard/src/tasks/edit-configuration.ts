import { createHash } from 'node:crypto';
import {
  type CommitOptions,
  commitDraft,
  configurationDifference,
  selectedIds,
  showConfiguration,
} from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import {
  ConfigurationDraft,
  locateError,
  preserveRuntimeRecords,
  privateParameterNames,
  readStatements,
} from '@holdfast/formats';
import {
  agentsIn,
  type Configuration,
  HoldfastError,
  harmlessData,
  revisionedConfigurationFromJson,
  secretsToSearchFor,
  secretTest,
  textRedactor,
  withoutRecords,
} from '@holdfast/model';
import { previewLines, type TransitionPreview } from '@holdfast/what-if';
import type { EditPreview } from '../view/configuration-edit.ts';
import { SecretPlaceholders, stringsIn } from './secret-placeholders.ts';

/** The configuration from which an edit starts. It contains secrets, and must not be sent to the browser. */
export interface EditBase {
  /** The JSON of a RevisionedConfiguration, with the parts that the user may read. */
  readonly json: unknown;
  /** The parameters that the agents mark as private. */
  readonly privateNames: readonly string[];
}

export interface Edit {
  readonly base: EditBase;
  readonly session: string;
  readonly text: string;
}

/** Reads the configuration and prints it for the editor. @throws HoldfastError from the cluster */
export async function openConfiguration(client: ControlClient): Promise<{ base: EditBase; text: string }> {
  const json = await client.configuration();
  const { configuration } = revisionedConfigurationFromJson(json);
  // Unlike `secretParameters`, this fails without the metadata, because private parameters would be displayed.
  const { descriptions = [] } = await client.describeAgents(agentsIn([configuration]));
  const base = { json, privateNames: [...privateParameterNames(descriptions)] };
  return { base, text: showConfiguration(placeholdersOf(configuration, base).hidden, { words: [] }) };
}

/** Validates an edit, and returns its diff and its transition. @throws HoldfastError as `commitDraft` */
export async function previewEdit(client: ControlClient, edit: Edit): Promise<EditPreview> {
  const { result, before, after, redact } = await commit(client, edit, { dryRun: true });
  const { changed, plan, notes, warnings } = result;
  return {
    changed,
    difference: configurationDifference(before, after, secretTest(edit.base.privateNames), harmlessData),
    steps: plan ? previewLines(plan) : null,
    isDisruptive: plan?.steps.some(({ hurts }) => hurts) ?? true,
    warnings: [...warnings, ...notes].map(redact),
    digest: digestOf(edit, plan),
  };
}

/** Commits an edit if its text and transition are those of the preview. @throws HoldfastError as `commitDraft` */
export async function applyEdit(
  client: ControlClient,
  edit: Edit & { readonly digest: string },
): Promise<{ readonly applied: boolean }> {
  const { result } = await commit(client, edit, {
    consent: async (plan) => {
      if (digestOf(edit, plan) === edit.digest) return;
      const problem = 'the effects differ from the preview, so nothing was applied. Preview the change again';
      throw new HoldfastError('REQUEST_INVALID', { problem });
    },
  });
  return { applied: result.applied };
}

async function commit(client: ControlClient, { base, text }: Edit, options: CommitOptions) {
  const revisioned = revisionedConfigurationFromJson(base.json);
  const before = revisioned.configuration;
  const placeholders = placeholdersOf(before, base);
  const typed = readStatements(text);
  // Masking a word that the user has typed would confirm that it is a secret.
  const words = stringsIn(typed).join('\n');
  const secrets = secretsToSearchFor(before, secretTest(base.privateNames));
  const redact = textRedactor(secrets.filter((each) => !words.includes(each)));
  try {
    const draft = new ConfigurationDraft(before);
    const restored = placeholders.restore(typed);
    preserveRuntimeRecords(draft, () => draft.replaceSelection(selectedIds(before, []), restored));
    const result = await commitDraft(client, revisioned, draft, { ...options, accept: [] });
    return { result, before, after: draft.result(before), redact };
  } catch (thrown) {
    if (!(thrown instanceof HoldfastError)) throw thrown;
    const error = locateError(thrown, [{ text }]);
    // Validation quotes values, which include the restored secrets.
    const details = Object.entries(error.details).map(([key, value]) => [
      key,
      typeof value === 'string' ? redact(value) : value,
    ]);
    throw new HoldfastError(error.code, Object.fromEntries(details), error.position);
  }
}

function placeholdersOf(configuration: Configuration, { privateNames }: EditBase): SecretPlaceholders {
  return new SecretPlaceholders(withoutRecords(configuration), secretTest(privateNames));
}

/** The reasons of the steps are left out, because they can contain times. */
function digestOf({ session, text }: Edit, plan: TransitionPreview | undefined): string {
  const steps = plan?.steps.map(({ kind, subject, from, to }) => [kind, subject, from, to]);
  return createHash('sha256')
    .update(JSON.stringify([session, text, steps]))
    .digest('base64url');
}
