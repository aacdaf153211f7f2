import { type ConfigurationDraft, readStatements } from '@holdfast/formats';
import { type Configuration, replicationRecordName } from '@holdfast/model';
import {
  type ReplicationRecord,
  replicationRecordFromText,
  replicationRecordToText,
} from '@holdfast/replication';
import { valueIn } from './read-databases.ts';

/*
 * An agent writes the replication record before its server accepts a write. An edit that is based on the record
 * therefore either precedes a promotion or sees it, because a transaction fails if what it writes has changed.
 */

export function recordIn({ options }: Configuration, id: string): ReplicationRecord | undefined {
  return replicationRecordFromText(valueIn(options, replicationRecordName(id)) ?? '');
}

/** Replaces a database's record with its next revision. */
export function putRecord(draft: ConfigurationDraft, id: string, record: ReplicationRecord): void {
  const name = replicationRecordName(id);
  const revision = (recordIn(draft.configuration(), id)?.revision ?? record.revision) + 1;
  const text = replicationRecordToText({ ...record, revision });
  draft.update(readStatements(`property ${name}: ${name}="${text}"`, { source: id }));
}
