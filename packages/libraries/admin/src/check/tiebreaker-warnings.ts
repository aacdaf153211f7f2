import type { ControlClient } from '@holdfast/client';
import { type Configuration, ConfigurationFacts, FAILOVER_ALTERNATIVES } from '@holdfast/model';

/**
 * Warns if a change makes exclusive resources rely on watchdogs in a cluster of two voters without a tiebreaker. The
 * validation of a configuration cannot tell, because it does not know the voters.
 */
export async function tiebreakerWarnings(
  client: Pick<ControlClient, 'status'>,
  before: Configuration,
  after: Configuration,
): Promise<string[]> {
  if (!reliesOnWatchdogs(after) || reliesOnWatchdogs(before)) return [];
  const { votes, term } = await client.status();
  // The status of a file has no term, and its votes are only the number of its nodes.
  if (term === 0 || votes.total !== 2) return [];
  return [
    `watchdogs alone do not let two nodes recover exclusive resources; to fail over, ${FAILOVER_ALTERNATIVES}`,
  ];
}

function reliesOnWatchdogs(configuration: Configuration): boolean {
  const facts = new ConfigurationFacts(configuration);
  return (
    facts.value('fencing-watchdog-timeout') > 0 &&
    !facts.option('witness-object') &&
    facts.guarantees.exclusive.length > 0 &&
    ![...facts.primitives.values()].some(({ primitive }) => primitive.class === 'stonith')
  );
}
