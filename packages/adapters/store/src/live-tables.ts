import { ByteReader, maskedCrc32c } from './byte-reader.ts';
import { StoreDamage } from './record-codec.ts';

const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
const TYPE = { full: 1, first: 2, last: 4 } as const;

/** Field tags in a LevelDB version edit. The lists below hold the tags of string and number fields. */
const TAG = { compactPointer: 5, deletedFile: 6, newFile: 7 } as const;
const TEXT_TAGS = [1];
const NUMBER_TAGS = [2, 3, 4, 9];

/**
 * Returns the numbers of the live table files, by parsing the manifest (LevelDB's log and version edit formats).
 * Parsing stops at a corrupt or incomplete record, because LevelDB itself verifies the manifest and reports errors.
 */
export function liveTables(manifest: Buffer): Set<number> {
  const live = new Set<number>();
  for (const record of logRecords(manifest)) applyEdit(new ByteReader(record), live);
  return live;
}

function* logRecords(log: Buffer): Generator<Buffer> {
  let parts: Buffer[] = [];
  for (let at = 0; at + HEADER_BYTES <= log.length;) {
    const leftInBlock = BLOCK_BYTES - (at % BLOCK_BYTES);
    if (leftInBlock < HEADER_BYTES) {
      at += leftInBlock;
      continue;
    }
    const end = at + HEADER_BYTES + log.readUInt16LE(at + 4);
    const type = log[at + 6]!;
    if (end > log.length || maskedCrc32c(log.subarray(at + 6, end)) !== log.readUInt32LE(at)) return;
    if (type === TYPE.full || type === TYPE.first) parts = [];
    parts.push(log.subarray(at + HEADER_BYTES, end));
    if (type === TYPE.full || type === TYPE.last) yield Buffer.concat(parts);
    at = end;
  }
}

/** Applies a version edit to the live set. @throws StoreDamage if it is malformed despite its checksum */
function applyEdit(edit: ByteReader, live: Set<number>): void {
  while (!edit.atEnd) {
    const tag = edit.varint();
    if (TEXT_TAGS.includes(tag)) edit.slice();
    else if (NUMBER_TAGS.includes(tag)) edit.varint();
    else if (tag === TAG.compactPointer) {
      edit.varint();
      edit.slice();
    } else if (tag === TAG.deletedFile) {
      edit.varint();
      live.delete(edit.varint());
    } else if (tag === TAG.newFile) {
      edit.varint();
      live.add(edit.varint());
      edit.varint();
      edit.slice();
      edit.slice();
    } else throw new StoreDamage(`the manifest contains an unknown field ${tag}`);
  }
}
