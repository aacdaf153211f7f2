import { OPERATIONS_PER_SLICE } from '@holdfast/model';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

/** Strings longer than this leave the cache once hashed. Shorter ones stay, although the log may hold many. */
const KEPT_CHARS = 4 * 1024;

const texts = new WeakMap<readonly ReplicatedCommand[], string>();

/** Returns an entry's commands as JSON. Cached, because the leader needs it for the proposal size and the hash. */
export function commandText(commands: readonly ReplicatedCommand[]): string {
  let text = texts.get(commands);
  if (text === undefined) {
    text = JSON.stringify(commands);
    texts.set(commands, text);
  }
  return text;
}

/** Evicts the cached JSON of an applied entry, unless it is short. */
export function evictLargeText(commands: readonly ReplicatedCommand[]): void {
  if ((texts.get(commands)?.length ?? 0) > KEPT_CHARS) texts.delete(commands);
}

const EMPTY_CHANGE = '"change":{"operations":[]}';

/** Serializes one large change in slices and caches the result for `commandText`. */
export function* writeInSlices(commands: readonly ReplicatedCommand[]): Generator<void, void> {
  const [command] = commands;
  if (commands.length !== 1 || command?.kind !== 'configure' || texts.has(commands)) return;
  const { operations } = command.change as { readonly operations: readonly unknown[] };
  // Splitting on `EMPTY_CHANGE` is safe: inside a JSON string its quotes would be escaped, so only the change matches.
  const [head, tail] = JSON.stringify([{ ...command, change: { operations: [] } }]).split(EMPTY_CHANGE);
  const pieces: string[] = [];
  for (const [at, operation] of operations.entries()) {
    if (at % OPERATIONS_PER_SLICE === 0 && at > 0) yield;
    pieces.push(JSON.stringify(operation));
  }
  texts.set(commands, `${head}"change":{"operations":[${pieces.join()}]}${tail}`);
}
