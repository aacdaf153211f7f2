import type { ControlClient } from '@holdfast/client';
import {
  type Configuration,
  HoldfastError,
  revisionedConfigurationFromJson,
  secretValuesOf,
} from '@holdfast/model';
import { secretParameters } from '../configuration/secret-parameters.ts';
import { withSecretsOf } from './present-secrets.ts';

/** Maximum number of requests. Each returns a whole configuration and the changes that followed it. */
const MAX_REQUESTS = 50;

/** Returns the secrets in the configuration versions up to `newest`, as far back as the history has them. */
export async function earlierSecrets(client: ControlClient, newest: number): Promise<Set<string>> {
  const secrets = new Set<string>();
  let version = newest;
  for (let requests = 0; requests < MAX_REQUESTS && version > 0; requests++) {
    try {
      const archived = await client.historyVersion(version);
      for (const each of secretValuesOf(archived, await secretParameters(client, archived)))
        secrets.add(each);
      version = revisionedConfigurationFromJson(archived.base).counter - 1;
    } catch (error) {
      if (error instanceof HoldfastError) break;
      throw error;
    }
  }
  return secrets;
}

/** Refuses a change that would undo a rotation, as far as the history shows. @throws HoldfastError SECRET_REPLACED */
export async function refuseReplacedSecrets(
  client: ControlClient,
  before: Configuration,
  after: Configuration,
): Promise<void> {
  const isSecret = await secretParameters(client, before);
  const { configuration, kept } = withSecretsOf(before, after, isSecret);
  if (kept.length === 0) return;
  const staying = secretValuesOf(configuration, isSecret);
  const arriving = [...secretValuesOf(after, isSecret)].filter((each) => !staying.has(each));
  const earlier = await earlierSecrets(client, (await client.configuration()).counter);
  if (arriving.some((each) => earlier.has(each)))
    throw new HoldfastError('SECRET_REPLACED', { names: kept.join(', ') });
}
