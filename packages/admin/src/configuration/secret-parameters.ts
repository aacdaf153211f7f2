import type { ControlClient } from '@holdfast/client';
import { knownAgents } from '@holdfast/formats';
import {
  type Configuration,
  HoldfastError,
  isSecretName,
  namedAgents,
  type SecretTest,
} from '@holdfast/model';

/**
 * Returns a predicate for secret parameter names: the well-known names, plus those that the configured agents mark
 * `private`. If the metadata is unavailable, only the well-known names match.
 */
export async function secretParameters(
  client: ControlClient,
  ...configurations: readonly Configuration[]
): Promise<SecretTest> {
  const agents = [...new Set(configurations.flatMap((each) => [...namedAgents(each).keys()]))];
  try {
    const { descriptions = [] } = await client.describeAgents(agents);
    const known = [...knownAgents(descriptions).values()];
    const names = known.flatMap((agent) => (agent?.metadata.parameters ?? []).filter((each) => each.private));
    const isPrivate = new Set(names.map(({ name }) => name));
    return (name) => isPrivate.has(name) || isSecretName(name);
  } catch (error) {
    if (error instanceof HoldfastError) return isSecretName;
    throw error;
  }
}
