import { diffConfigurations, keptRecordNotes, runtimeRecords, withRecordsOf } from '@holdfast/model';
import { withNodeSwitchesOf } from '../apply/operational-state.ts';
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

/** Adds and replaces the objects of a file. A node stays in standby or maintenance unless its statement ends that. */
export function loadUpdate(
  draft: ConfigurationDraft,
  statements: Parameters<ConfigurationDraft['update']>[0],
): void {
  const present = draft.configuration();
  draft.update(statements);
  const wanted = draft.configuration();
  const merged = withNodeSwitchesOf(present, wanted);
  if (diffConfigurations(wanted, merged).operations.length > 0) draft.resetTo(merged);
}
