import { createHash } from 'node:crypto';
import { ApplyQueue, ReplicatedState } from '@holdfast/cluster-state';
import type { Entry, PersistentState } from '@holdfast/consensus';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { openStore } from '@holdfast/store';
import { readConsensus } from '../../../packages/core/node/src/replicated/stored-consensus.ts';
import { sortKeys } from '../../../packages/testing/simulator/src/checkers/s5-state.ts';

/** The state of a node at one position of its log. */
export interface Replayed {
  readonly index: number;
  readonly term: number;
  /** A digest of each top-level field of `snapshotText()`. */
  readonly fields: Readonly<Record<string, string>>;
}

/** Reads the snapshot and the log of a store. */
export async function readLog(path: string): Promise<PersistentState> {
  const store = await openStore({ path, reserveBytes: 64 * 1024 });
  try {
    return readConsensus(await store.load())!;
  } finally {
    await store.close();
  }
}

/** Returns the state at the snapshot and after each later entry, including those not known to be committed. */
export function replay({ snapshot, entries }: Pick<PersistentState, 'snapshot' | 'entries'>): Replayed[] {
  const state = new ReplicatedState();
  const queue = new ApplyQueue(state);
  const states: Replayed[] = [];
  const note = ({ index, term }: Pick<Entry, 'index' | 'term'>) =>
    states.push({ index, term, fields: fieldDigests(state.snapshotText()) });
  if (snapshot) queue.install(snapshot);
  const later = entries.filter(({ index }) => index > (snapshot?.index ?? 0));
  queue.add(later.map((entry) => ({ ...entry, bytes: 0 }) as Entry));
  while (queue.isBehind) {
    queue.prepare();
    const installed = queue.takeSnapshot();
    if (installed) {
      state.restore(installed.read);
      note(installed.snapshot);
    }
    const next = queue.take();
    if (!next) continue;
    const { entry, prepared } = next;
    if (entry.kind === 'command')
      state.apply(entry.index, (entry.payload as { commands: ReplicatedCommand[] }).commands, prepared);
    note(entry);
  }
  return states;
}

/** Condenses a replay to its last state, and one digest of all states, which shows a difference that does not last. */
export function summarize(states: readonly Replayed[]): unknown {
  const { index, fields } = states.at(-1)!;
  return { from: states[0]!.index, to: index, allStates: digestOf(states), lastState: fields };
}

function fieldDigests(snapshotText: string): Record<string, string> {
  const fields = Object.entries(JSON.parse(snapshotText) as Record<string, unknown>);
  return Object.fromEntries(fields.map(([name, value]) => [name, digestOf(value)]));
}

function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value, sortKeys)).digest('hex').slice(0, 12);
}
