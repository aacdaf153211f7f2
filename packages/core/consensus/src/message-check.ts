import { codec } from '@holdfast/model';
import type { Message } from './message.ts';

const { accepts, byField, count, flag, lenient, list, number, oneOf, optional, string, where } = codec;

const maxMembers = 10_000;
/** Limits a received snapshot to 256 Mi characters, which is below the maximum string length. */
const maxSnapshotParts = 1024;
const maxSnapshotPartChars = 256 * 1024;

const term = count;
const positive = where(count, (value) => value > 0);
const name = string(1, 255);

const members = where(
  lenient({
    voters: list(lenient({ name, weight: positive, witness: flag }), maxMembers),
    learners: list(name, maxMembers),
    object: optional(lenient({ name, store: string(0, 2048), voters: optional(list(name, 2)) })),
  }),
  ({ voters, learners }) => {
    const names = [...voters.map((each) => each.name), ...learners];
    return names.length <= maxMembers && new Set(names).size === names.length;
  },
);

const entryWith = (payload: codec.Codec<unknown>) =>
  lenient({ index: number, term: positive, bytes: count, payload });

const entry = byField('kind', {
  noop: entryWith(oneOf(null)),
  command: entryWith(codec.anything),
  voters: entryWith(lenient({ members, note: lenient({ reason: string(0, Infinity) }) })),
}) as ReturnType<typeof entryWith>;

/** Entries must follow `previousIndex` without a gap, and their terms must neither decrease nor exceed the leader's. */
const append = where(
  lenient({
    term: positive,
    previousIndex: count,
    previousTerm: count,
    commitIndex: count,
    entries: list(entry, Infinity),
  }),
  ({ term, previousIndex, previousTerm, entries }) =>
    entries.every(
      (each, at) =>
        each.index === previousIndex + at + 1 && each.term >= (entries[at - 1]?.term ?? previousTerm),
    ) && (entries.at(-1)?.term ?? previousTerm) <= term,
);

const snapshotPart = where(
  lenient({
    term,
    index: positive,
    snapshotTerm: positive,
    members,
    part: count,
    parts: count,
    text: string(0, maxSnapshotPartChars),
    checksum: count,
  }),
  ({ term, snapshotTerm, part, parts }) => snapshotTerm <= term && part < parts && parts <= maxSnapshotParts,
);

const message = byField('type', {
  'pre-vote': lenient({ term, lastIndex: count, lastTerm: count, witness: flag }),
  'pre-vote-reply': lenient({
    term,
    granted: flag,
    waitMs: number,
    committed: optional(lenient({ index: count, term })),
  }),
  vote: lenient({ term, lastIndex: count, lastTerm: count, transfer: flag }),
  'vote-reply': lenient({ term, granted: flag, early: optional(oneOf(true)) }),
  append,
  'append-reply': lenient({ term, matchIndex: count }),
  'append-refusal': lenient({ term, previousIndex: count, hintIndex: count, hintTerm: count }),
  heartbeat: lenient({ term, round: count, sentAtMs: number, commitIndex: count, commitTerm: count }),
  'heartbeat-reply': lenient({
    term,
    round: count,
    sentAtMs: number,
    lastIndex: count,
    isDiskSlow: optional(flag),
  }),
  commit: lenient({ term, commitIndex: count, commitTerm: count }),
  'snapshot-part': snapshotPart,
  'snapshot-part-reply': lenient({ term, index: count, next: count }),
  'timeout-now': lenient({ term }),
  'stale-term': lenient({ term }),
} satisfies Record<Message['type'], unknown>);

/** Returns whether a value is a well-formed Raft message. The caller must validate payloads and snapshot data. */
export function isConsensusMessage(value: unknown): value is Message {
  return accepts(message, value);
}
