import { describe, expect, it } from 'vitest';
import {
  bootstrapState,
  Consensus,
  emptyState,
  type Message,
  makeNodes,
  type Outputs,
  voter,
} from '../src/index.ts';
import { SnapshotParts } from '../src/snapshot-parts.ts';

const members = makeNodes([voter('a'), voter('b')]);
const text = JSON.stringify(Array.from({ length: 40 }, (_, at) => `value ${at} é 🔥`));

function part(of: string, at: number, term = 2, partChars = 50): Extract<Message, { type: 'snapshot-part' }> {
  const parts = new SnapshotParts(of, partChars);
  const { text: piece, checksum } = parts.at(at);
  const position = { index: 9, snapshotTerm: 1, members };
  return { type: 'snapshot-part', term, ...position, part: at, parts: parts.count, text: piece, checksum };
}

/** A new member that receives snapshot parts and reports its reply to each. */
class Receiver {
  readonly core = new Consensus({ self: 'b' }, emptyState(), () => 0.5, 0);
  installed: string | undefined;

  take(message: Message): number | 'installed' {
    this.core.receive('a', message, 10);
    for (let next = 0; ;) {
      const outputs: Outputs = this.core.takeOutputs();
      for (const { message: reply } of outputs.messages) {
        if (reply.type === 'snapshot-part-reply') next = reply.next;
      }
      if (outputs.install) {
        this.installed = outputs.install.data;
        return 'installed';
      }
      if (!outputs.persist) return next;
      this.core.persisted(outputs.persist.token, 10);
    }
  }
}

describe('a snapshot sent in parts', () => {
  const { count } = new SnapshotParts(text, 50);

  it('is reassembled exactly', () => {
    const receiver = new Receiver();
    for (let at = 0; at < count - 1; at++) expect(receiver.take(part(text, at))).toBe(at + 1);
    expect(receiver.take(part(text, count - 1))).toBe('installed');
    expect(receiver.installed).toBe(text);
  });

  it('has a single part if it is empty', () => {
    const receiver = new Receiver();
    expect(receiver.take(part('', 0))).toBe('installed');
    expect(receiver.installed).toBe('');
  });

  it('ignores duplicate and out-of-order parts', () => {
    const receiver = new Receiver();
    expect(receiver.take(part(text, 0))).toBe(1);
    expect(receiver.take(part(text, 0))).toBe(1);
    expect(receiver.take(part(text, 3))).toBe(1);
    expect(receiver.take(part(text, 1))).toBe(2);
  });

  it('is discarded entirely if a part is corrupt', () => {
    const receiver = new Receiver();
    receiver.take(part(text, 0));
    const damaged = { ...part(text, 1), text: part(text, 1).text.replace('value', 'valve') };
    expect(receiver.take(damaged)).toBe(0);
    expect(receiver.installed).toBeUndefined();
  });

  it('is never assembled from parts of two different snapshots of equal length', () => {
    const receiver = new Receiver();
    const other = text.replace('value 0', 'value 9');
    receiver.take(part(text, 0));
    expect(receiver.take(part(other, 1))).toBe(0);
  });

  it('starts over under a newer leader', () => {
    const receiver = new Receiver();
    receiver.take(part(text, 0));
    receiver.take(part(text, 1));
    expect(receiver.take(part(text, 2, 3))).toBe(0);
    expect(receiver.take(part(text, 0, 3))).toBe(1);
  });

  it('replaces the large entries that it covers, which are not retained in the log', () => {
    const core = new Consensus({ self: 'a' }, bootstrapState(makeNodes([voter('a')])), () => 0.5, 0);
    const drainOutputs = () => {
      while (core.hasOutputs()) {
        const { persist } = core.takeOutputs();
        if (persist) core.persisted(persist.token, 10);
      }
    };
    core.tick(5000);
    drainOutputs();
    core.propose([{ payload: 'large', bytes: 3_000_000 }], 5000);
    core.propose([{ payload: 'large', bytes: 3_000_000 }], 5000);
    drainOutputs();
    core.compact(core.commitIndex, '[]');
    expect(core.lastIndex - core.firstIndex + 1).toBe(1);
  });
});
