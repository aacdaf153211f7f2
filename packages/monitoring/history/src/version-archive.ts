import { setImmediate } from 'node:timers/promises';
import {
  type Configuration,
  changeToJson,
  diffConfigurations,
  type RevisionedConfiguration,
  recordMarks,
  revisionedConfigurationPieces,
  withoutRecords,
} from '@holdfast/model';
import type { CommittedChange } from '@holdfast/node';
import { encodeAuditAction } from '@holdfast/protocol';
import type { Journal } from '@holdfast/store';
import { eventLine, KIND } from './history-line.ts';

/** A new base is written once the changes since the last base exceed both this size and twice that base's size. */
const MIN_CHANGE_CHARS = 64 * 1024;
/** A larger configuration is not archived, because writing it as one line would block the main loop. */
const MAX_CHARS = 4 * 1024 * 1024;
/** Delay before checking again whether an oversized configuration has shrunk. */
const PAUSE_MS = 60_000;

/** An archived version: a complete base configuration and the changes to apply to it in order. */
export interface ArchivedVersion {
  readonly base: string;
  readonly changes: readonly string[];
}

/**
 * Archives each committed configuration as a numbered version, using occasional complete bases and diffs in between.
 * Passwords are included, as in the store, because a version could not be restored without them.
 */
export class VersionArchive {
  readonly #self: string;
  readonly #journal: Journal;
  readonly #onProblem: (problem: string) => void;
  #work: Promise<void> = Promise.resolve();
  /** The latest version written by this incarnation of the daemon, if any. */
  #newest: number | undefined;
  #baseChars = 0;
  #charsSince = 0;
  #notBeforeMs = 0;

  constructor(self: string, journal: Journal, onProblem: (problem: string) => void) {
    this.#self = self;
    this.#journal = journal;
    this.#onProblem = onProblem;
  }

  /** Archives a committed change in the background, in commit order. */
  add(change: CommittedChange): void {
    this.#work = this.#work
      .then(() => this.#write(change))
      .catch((error: unknown) => {
        this.#newest = undefined;
        this.#onProblem(error instanceof Error ? error.message : String(error));
      });
  }

  /** Returns the given version, or undefined if this node does not have it. */
  async read(version: number): Promise<ArchivedVersion | undefined> {
    await this.#work;
    const changes: string[] = [];
    let wanted = version;
    for await (const lines of this.#journal.read()) {
      for (const { kind, id, text } of lines.toReversed()) {
        if (kind === KIND.base && Number(id) === wanted) return { base: text, changes: changes.reverse() };
        const [from, to] = id.split('>').map(Number);
        if (kind !== KIND.change || to !== wanted || from === undefined) continue;
        changes.push(text);
        wanted = from;
      }
      await setImmediate();
    }
    return undefined;
  }

  async #write(committed: CommittedChange): Promise<void> {
    const { before, after, isLarge } = committed;
    this.#appendAuditEvent(committed);
    if (performance.now() < this.#notBeforeMs) return;
    const isDue = this.#charsSince > Math.max(MIN_CHANGE_CHARS, 2 * this.#baseChars);
    if ((this.#newest !== before.counter || isDue) && !(await this.#writeBase(before))) return;
    if (isLarge) {
      await this.#writeBase(after);
      return;
    }
    const change =
      committed.change ?? changeToJson(diffConfigurations(before.configuration, after.configuration));
    const text = JSON.stringify(change);
    this.#charsSince += text.length;
    this.#newest = after.counter;
    const id = `${before.counter}>${after.counter}`;
    this.#journal.append({ kind: KIND.change, atMs: Date.now(), id, text });
  }

  /** Writes a complete configuration, yielding to the event loop. Returns false if it is too large. */
  async #writeBase(state: RevisionedConfiguration): Promise<boolean> {
    const pieces: string[] = [];
    let chars = 0;
    for (const piece of revisionedConfigurationPieces(state)) {
      // Removing newlines is safe: those in strings are escaped, so they occur only between JSON values.
      pieces.push(piece.replaceAll('\n', ''));
      chars += piece.length;
      if (chars > MAX_CHARS) {
        this.#newest = undefined;
        this.#notBeforeMs = performance.now() + PAUSE_MS;
        return false;
      }
      if (pieces.length % 4 === 0) await setImmediate();
    }
    const text = pieces.join('');
    this.#journal.append({ kind: KIND.base, atMs: Date.now(), id: String(state.counter), text });
    this.#newest = state.counter;
    this.#baseChars = text.length;
    this.#charsSince = 0;
    return true;
  }

  #appendAuditEvent({ index, before, after, records }: CommittedChange): void {
    const version = after.counter;
    const record = records[0] ?? { action: 'configure', who: 'the cluster', reason: '', atMs: Date.now() };
    const { who, action, atMs } = record;
    const isVersion = !changesOnlyRecords(before.configuration, after.configuration);
    const fields = isVersion
      ? { index, version, ...record }
      : { index, ...record, action: encodeAuditAction({ kind: 'runtimeRecord' }) };
    const event = { level: 'info', event: 'audit', message: `${who}: ${action}`, fields } as const;
    this.#journal.append(eventLine({ ...event, id: `v${version}`, from: this.#self, atMs }));
  }
}

/** True for a change of nothing but runtime records, which is not listed as a version. */
function changesOnlyRecords(before: Configuration, after: Configuration): boolean {
  const lists = Object.keys(after) as (keyof Configuration)[];
  if (lists.some((list) => list !== 'options' && list !== 'nodes' && before[list] !== after[list]))
    return false;
  const differs = (one: Configuration, other: Configuration) =>
    diffConfigurations(one, other).operations.length > 0;
  const marks = recordMarks(before, after);
  return differs(before, after) && !differs(withoutRecords(before, marks), withoutRecords(after, marks));
}
