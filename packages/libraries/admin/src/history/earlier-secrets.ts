import type { ControlClient } from '@holdfast/client';
import { HoldfastError, revisionedConfigurationFromJson, secretValuesOf } from '@holdfast/model';
import { secretParameters } from '../configuration/secret-parameters.ts';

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
