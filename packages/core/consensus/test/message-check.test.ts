import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  bootstrapState,
  Consensus,
  isConsensusMessage,
  type Message,
  makeNodes,
  voter,
} from '../src/index.ts';
import { World } from './support/world.ts';

fc.configureGlobal({ seed: 20_261_226 });

const state = bootstrapState(makeNodes(['a', 'b', 'c'].map((name) => voter(name))));

/** Returns every message that three members send through elections, a transfer, a crash and a snapshot. */
function realMessages(): Message[] {
  const world = new World();
  const sentMessages: Message[] = [];
  world.watcher = { sent: (_from, _to, message) => sentMessages.push(message) };
  for (const name of ['a', 'b', 'c']) world.add(name, state);
  for (let turn = 0; turn < 20; turn++) {
    world.advance(500);
    const leader = world.leader();
    leader?.core?.propose([{ payload: { turn }, bytes: 10 }], world.nowMs);
    if (turn === 5) leader?.core?.transferLeadership(leader.name === 'a' ? 'b' : 'a', world.nowMs);
    if (turn === 8) world.crash(world.machine('c'));
    if (turn === 12 && leader !== undefined)
      leader.core?.compact(leader.appliedIndex, JSON.stringify(leader.applied), 0);
    if (turn === 13) world.start(world.machine('c'));
    if (turn === 16) world.cut('a', 'b');
  }
  return sentMessages;
}

describe('consensus message validation', () => {
  const messages = realMessages();

  it('accepts every message of a real run after a JSON round trip', () => {
    const types = new Set(messages.map(({ type }) => type));
    expect(types.size).toBeGreaterThan(9);
    for (const message of messages)
      expect(isConsensusMessage(JSON.parse(JSON.stringify(message)))).toBe(true);
  });

  it('rejects values that are not messages', () => {
    for (const value of [null, 1, 'x', [], {}, { type: 'vote' }, { type: 'toString', term: 1 }]) {
      expect(isConsensusMessage(value)).toBe(false);
    }
  });

  it('rejects snapshot parts that exceed the size limits (S13)', () => {
    const part = messages.find(({ type }) => type === 'snapshot-part');
    expect(isConsensusMessage(part)).toBe(true);
    expect(isConsensusMessage({ ...part, parts: 1025 })).toBe(false);
    expect(isConsensusMessage({ ...part, part: 1, parts: 1 })).toBe(false);
    expect(isConsensusMessage({ ...part, text: 'x'.repeat(256 * 1024 + 1) })).toBe(false);
  });

  it('accepts no message that crashes a member (S13)', async () => {
    // A real message with one field replaced by junk must be either rejected or harmless.
    const junk = fc.oneof(
      fc.constant(undefined),
      fc.jsonValue(),
      fc.integer(),
      fc.constant(-1),
      fc.constant(NaN),
    );
    await fc.assert(
      fc.property(fc.constantFrom(...messages), fc.nat(), junk, (message, at, value) => {
        const names = Object.keys(message).filter((name) => name !== 'type');
        const name = names[at % names.length] ?? '';
        const changed: unknown = { ...message, [name]: value };
        if (!isConsensusMessage(changed)) return;
        const member = new Consensus({ self: 'a' }, state, () => 0.5, 0);
        member.receive('b', changed, 10);
        member.takeOutputs();
        member.tick(5000);
        member.takeOutputs();
      }),
      { numRuns: 3000 },
    );
  });
});
