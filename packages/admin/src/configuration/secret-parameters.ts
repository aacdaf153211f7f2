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
 * The secrets of some configurations: the usual names, and what the agents in them say is `private`. Where no daemon can tell
 * what they say, the usual names.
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
