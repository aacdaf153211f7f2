import { MAINTENANCE_UNTIL } from '@holdfast/model';
import { parseStatement } from '../crm-syntax/parse-statements.ts';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { findPair } from './edit-attributes.ts';

/**
 * Turns the maintenance mode of the cluster on or off, and replaces its timer.
 * @param until when the cluster ends the maintenance, in ISO 8601 format
 */
export function setClusterMaintenance(draft: ConfigurationDraft, on: boolean, until?: string): void {
  for (const each of [...draft.objects()]) {
    if (each.kind !== 'options' || !findPair([each.block], MAINTENANCE_UNTIL)) continue;
    const pairs = each.block.pairs.filter(({ name }) => name !== MAINTENANCE_UNTIL);
    draft.replace({ ...each, block: { ...each.block, pairs } });
  }
  const timer = until === undefined ? '' : ` ${MAINTENANCE_UNTIL}="${until}"`;
  draft.put(parseStatement(`property maintenance-mode=${on}${timer}`));
}
