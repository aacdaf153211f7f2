import { diffConfigurations, keptRecordNotes, runtimeRecords, withRecordsOf } from '@holdfast/model';
import type { ConfigurationDraft } from './configuration-draft.ts';

/**
 * Runs a bulk edit, such as loading a file, while preserving the runtime records. Adds a note to the draft for each
 * record that the edit would have changed.
 */
export function preserveRuntimeRecords(draft: ConfigurationDraft, edit: () => void): void {
  const present = draft.configuration();
  edit();
  const wanted = draft.configuration();
  const merged = withRecordsOf(present, wanted);
  if (diffConfigurations(wanted, merged).operations.length === 0) return;
  draft.resetTo(merged);
  const kept = runtimeRecords(merged);
  for (const [name, value] of runtimeRecords(wanted))
    if (kept.get(name) !== value) draft.note(`${name} is a runtime record and is not loaded`);
  for (const note of keptRecordNotes(wanted, merged)) draft.note(note);
}
