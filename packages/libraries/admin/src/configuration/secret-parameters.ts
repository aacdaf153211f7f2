import type { ControlClient } from '@holdfast/client';
import { privateParameterNames } from '@holdfast/formats';
import { agentsIn, HoldfastError, isSecretName, type SecretTest, secretTest } from '@holdfast/model';

/**
 * Returns a predicate for secret parameter names: the well-known names, plus those that the agents of the given
 * configurations or changes mark `private`. If the metadata is unavailable, only the well-known names match.
 */
export async function secretParameters(
  client: ControlClient,
  ...configurations: readonly unknown[]
): Promise<SecretTest> {
  try {
    const { descriptions = [] } = await client.describeAgents(agentsIn(configurations));
    return secretTest(privateParameterNames(descriptions));
  } catch (error) {
    if (error instanceof HoldfastError) return isSecretName;
    throw error;
  }
}
