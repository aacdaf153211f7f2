import { parseSkippedEntries, skippedEntriesText } from '@holdfast/model';
import { type ResourceReport, type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

const SHOWN_ENTRIES = 3;

/** Warns about each set of addresses that runs without some of its entries. */
export function skippedEntryWarnings(
  { replica }: StatusView,
  resources: readonly ResourceReport[],
): StatusWarning[] {
  const { configuration } = replica.state.configuration;
  return resources.flatMap(({ id, agent, nodes }) => {
    if (agent !== 'ocf:holdfast:addresses' || nodes.length === 0) return [];
    const entries = Object.entries(parseSkippedEntries(skippedEntriesText(configuration, id)));
    if (entries.length === 0) return [];
    const shown = entries.slice(0, SHOWN_ENTRIES).map(([entry, reason]) => `${entry} (${reason})`);
    const fact = `${id} runs without ${shown.join(', ')}${entries.length > shown.length ? ' and more' : ''}.`;
    const advice = 'Correct or remove the entry. It is added when it becomes usable.';
    return statusWarning('ADDRESS_SET_INCOMPLETE', fact, { resources: [id], key: id, advice });
  });
}
