import type { Configuration } from './configuration.ts';
import { plainValue } from './unconditional-blocks.ts';

/*
 * A set of addresses runs without the entries that a change has added but that it cannot use. Its agent stores them in
 * a runtime record, from which the status reports them and the next holder learns that it may do without them too.
 */

/** The reason for each entry that a set runs without. */
export type SkippedEntries = Readonly<Record<string, string>>;

/** The meta attribute in which the agent receives the record. */
export const SKIPPED_ENTRIES_META = 'skipped_entries';

/** Returns the name of the cluster option that holds the record of a resource. */
export function skippedEntriesOption(resource: string): string {
  return `skipped-entries-${resource}`;
}

/** Returns the text of a resource's record, if it has one. */
export function skippedEntriesText({ options }: Configuration, resource: string): string | undefined {
  return plainValue(options, skippedEntriesOption(resource));
}

/** Returns the attribute that passes the record to the agent, which must not need a leader to read it. */
export function skippedEntriesMeta(configuration: Configuration, resource: string): Record<string, string> {
  const text = skippedEntriesText(configuration, resource);
  return text === undefined ? {} : { [`CRM_meta_${SKIPPED_ENTRIES_META}`]: text };
}

/** Parses a record. A damaged one excuses no entry, and the next monitor replaces it. */
export function parseSkippedEntries(text = '{}'): SkippedEntries {
  try {
    return Object.fromEntries(Object.entries(JSON.parse(text)).map(([id, reason]) => [id, String(reason)]));
  } catch {
    return {};
  }
}
