import type { Entry, Snapshot } from '@holdfast/consensus';
import {
  applyChangeInSlices,
  HoldfastError,
  OPERATIONS_PER_SLICE,
  prepareChange,
  type RevisionedConfiguration,
  runToCompletion,
} from '@holdfast/model';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { writeInSlices } from './command-text.ts';
import { type ReadSnapshot, readSnapshot } from './snapshot-data.ts';
import type { StagedChanges } from './staged-changes.ts';

/** Snapshots up to this size are parsed in one step, which takes a few milliseconds. */
export const AT_ONCE_CHARS = 64 * 1024;

/** The result of a change: the previous configuration, and either the new one or the error. */
export interface AppliedChange {
  readonly before: RevisionedConfiguration;
  readonly outcome: RevisionedConfiguration | HoldfastError;
}

/** A change that was parsed and applied in slices, or its parse error; undefined if it was not prepared. */
export type PreparedChange = AppliedChange | HoldfastError | undefined;

/** The part of the replicated state that configuration changes affect. */
export interface ChangedState {
  readonly configuration: RevisionedConfiguration;
  readonly staged: StagedChanges;
}

/**
 * The queue of committed entries that are waiting to be applied. A large configuration change is processed in slices,
 * one per step, so that it never delays heartbeats and votes: it is parsed, applied to a copy, and
 * serialized for the hash. Other entries are applied at once, but wait behind a large change to preserve log order. The
 * configuration is unchanged until the last slice.
 */
export class ApplyQueue {
  readonly #entries: Entry[] = [];
  #preparing: Generator<void, AppliedChange> | undefined;
  #prepared: PreparedChange;
  /** A snapshot that must replace the state before any entry is applied. */
  #snapshot: Snapshot | undefined;
  #reading: Generator<void, ReadSnapshot> | undefined;
  #read: ReadSnapshot | undefined;
  readonly #state: ChangedState;

  /** @param state the state that the next entry is applied to */
  constructor(state: ChangedState) {
    this.#state = state;
  }

  add(entries: readonly Entry[]): void {
    for (const entry of entries) this.#entries.push(entry);
  }

  /** Whether a committed entry or snapshot has not been applied yet. */
  get isBehind(): boolean {
    return this.#entries.length > 0 || this.#snapshot !== undefined;
  }

  /** Processes the next slice of the snapshot or large change being prepared. */
  prepare(): void {
    if (this.#reading) {
      const { done, value } = this.#reading.next();
      if (!done) return;
      this.#read = value;
      this.#reading = undefined;
    }
    if (!this.#preparing) return;
    try {
      const { done, value } = this.#preparing.next();
      if (!done) return;
      this.#prepared = value;
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      this.#prepared = error;
    }
    this.#preparing = undefined;
  }

  /** Removes and returns the next entry, if it is ready to be applied. */
  take(): { readonly entry: Entry; readonly prepared: PreparedChange } | undefined {
    const entry = this.#entries[0];
    if (entry === undefined || this.#preparing || this.#snapshot) return undefined;
    const prepared = this.#prepared;
    if (prepared === undefined && isLarge(entry)) {
      this.#preparing = prepare(commandsOf(entry), this.#state);
      return undefined;
    }
    this.#entries.shift();
    this.#prepared = undefined;
    return { entry, prepared };
  }

  /** Replaces all queued entries with a snapshot, which is applied once it has been parsed. */
  install(snapshot: Snapshot): void {
    this.#entries.length = 0;
    this.#preparing = undefined;
    this.#prepared = undefined;
    this.#snapshot = snapshot;
    this.#reading = readSnapshot(snapshot.data);
    this.#read = undefined;
    // A small snapshot is parsed at once, because slicing would cost more than the work.
    if (snapshot.data.length > AT_ONCE_CHARS) return;
    this.#read = runToCompletion(this.#reading);
    this.#reading = undefined;
  }

  /** Removes and returns the pending snapshot once it has been parsed. */
  takeSnapshot(): { readonly snapshot: Snapshot; readonly read: ReadSnapshot } | undefined {
    const snapshot = this.#snapshot;
    const read = this.#read;
    if (!snapshot || !read) return undefined;
    this.#snapshot = undefined;
    this.#read = undefined;
    return { snapshot, read };
  }
}

function* prepare(
  commands: readonly ReplicatedCommand[],
  { configuration: before, staged }: ChangedState,
): Generator<void, AppliedChange> {
  const whole = stagedOf(commands);
  const change = yield* prepareChange(whole ? yield* staged.read(whole.id, whole.parts) : changeOf(commands));
  yield;
  const outcome = yield* applyChangeInSlices(before, change);
  yield;
  yield* writeInSlices(commands);
  return { before, outcome };
}

function isLarge(entry: Entry): boolean {
  if (entry.kind !== 'command') return false;
  if (stagedOf(commandsOf(entry))) return true;
  const change = changeOf(commandsOf(entry)) as { readonly operations?: unknown } | null | undefined;
  return Array.isArray(change?.operations) && change.operations.length > OPERATIONS_PER_SLICE;
}

function commandsOf(entry: Entry): readonly ReplicatedCommand[] {
  return (entry.payload as { readonly commands: readonly ReplicatedCommand[] }).commands;
}

function stagedOf(
  commands: readonly ReplicatedCommand[],
): Extract<ReplicatedCommand, { kind: 'configureStaged' }> | undefined {
  const only = commands[0];
  return commands.length === 1 && only?.kind === 'configureStaged' ? only : undefined;
}

function changeOf(commands: readonly ReplicatedCommand[]): unknown {
  const only = commands[0];
  return commands.length === 1 && only?.kind === 'configure' ? only.change : undefined;
}
