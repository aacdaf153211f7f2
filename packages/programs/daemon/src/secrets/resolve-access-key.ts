import { resolveSecrets } from '@holdfast/executor';

/** Reading may take half of this. */
const TIMEOUT_MS = 5000;

/** Resolves the references in the access key of an object store. @throws Error if a secret is unavailable */
export async function withResolvedKey<Key extends { readonly keyId: string; readonly secret: string }>(
  key: Key,
  node: string,
): Promise<Key> {
  const given = { 'witness-object-key-id': key.keyId, 'witness-object-secret': key.secret };
  const { parameters, problem } = await resolveSecrets(given, { node, timeoutMs: TIMEOUT_MS });
  if (problem !== undefined) throw new Error(problem);
  return { ...key, keyId: parameters['witness-object-key-id'], secret: parameters['witness-object-secret'] };
}
