import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { type CostKind, inspectableDatabases } from '@holdfast/replication';
import type { PartialPreview } from '../configuration/change-preview.ts';
import { costsOfPreview, requireConsent } from '../database/change-costs.ts';

/**
 * Returns a warning for each cost that planned work has for a database, provided that all are accepted.
 * @throws HoldfastError CONSENT_REQUIRED, or STATE_INCOMPLETE if an instance may be missing from the preview
 */
export async function checkCosts(
  source: Pick<ControlClient, 'status' | 'databaseSetup'>,
  preview: PartialPreview,
  accept: readonly CostKind[],
): Promise<string[]> {
  const { now, unreported } = preview;
  const databases = inspectableDatabases(now.configuration).map(({ id }) => id);
  const resources = unreported.length > 0 ? (await source.status({ leader: true })).resources : [];
  const hosts = resources.flatMap(({ id, mayRunOn = [] }) => (databases.includes(id) ? mayRunOn : []));
  const nodes = unreported.filter((node) => hosts.includes(node));
  if (nodes.length > 0) throw new HoldfastError('STATE_INCOMPLETE', { nodes: nodes.join(', ') });
  return requireConsent(await costsOfPreview(source, preview), accept);
}
