import { OPERATIONS_PER_SLICE } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import type { ReplicatedCommand } from '../../../shared/protocol/src/log/command.ts';
import { commandText, evictLargeText, writeInSlices } from '../src/replicated/command-text.ts';
import { EMPTY_HASH, rollHash } from '../src/replicated/state-hash.ts';

describe('the serialized commands of a log entry', () => {
  test('are the same when written in slices, even if another field resembles the change', () => {
    const operations = Array.from({ length: 3 * OPERATIONS_PER_SLICE }, (_, at) => ({
      kind: 'delete',
      entityKind: 'tag',
      id: `"change":{"operations":[]} ${at}`,
    }));
    const origin = 'a "change":{"operations":[]} \\"change":{"operations":[]}';
    const commands: ReplicatedCommand[] = [{ kind: 'configure', origin, change: { operations }, atMs: 7 }];
    const slices = [...writeInSlices(commands)].length + 1;
    expect(slices).toBe(3);
    expect(commandText(commands)).toBe(JSON.stringify(commands));
    evictLargeText(commands);
    expect(commandText(commands)).toBe(JSON.stringify(commands));
  });

  test('have the same hash whether hashed in pieces or as a whole', () => {
    expect(rollHash(EMPTY_HASH, '17+,', '[{"kind":"x"}]')).toBe(rollHash(EMPTY_HASH, '17+,[{"kind":"x"}]'));
  });
});
