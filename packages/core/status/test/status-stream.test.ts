import type { StatusReport, WholeStatus } from '@holdfast/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { StatusReceiver, StatusSender, type StatusUpdate } from '../src/status-stream.ts';

const overJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

/** Returns a report in which each bit of `bits` decides one thing, so that a skipped change leaves a trace. */
function reportOf(term: number, appliedIndex: number, bits: number): StatusReport {
  const has = (bit: number) => (bits >> bit) % 2 === 1;
  const nodes = [0, 1, 2]
    .filter(has)
    .map((at) => ({ name: `n${at}`, state: has(at + 3) ? 'online' : 'fenced', links: [] }));
  const forecast = has(6) ? { forecast: [{ member: 'n1', quorum: has(7) }] } : {};
  return { term, appliedIndex, nodes, ...forecast } as unknown as StatusReport;
}

const step = fc.record({
  action: fc.constantFrom(
    'publish',
    'publish',
    'publish',
    'deliver',
    'deliver',
    'deliver',
    'repeat',
    'lose',
    'answer',
    'elect',
  ),
  choice: fc.nat(255),
});

test('a receiver accepts only published reports, in order and with their age, whatever the network does', async () => {
  const property = fc.property(fc.array(step, { minLength: 20, maxLength: 120, size: 'max' }), (steps) => {
    let sender = new StatusSender(1, 'life');
    const published: StatusReport[] = [];
    const inFlight: { index: number; message: StatusUpdate | WholeStatus }[] = [];
    const arrivalsMs = new Map<number, number>();
    let accepted = -1;
    const receiver = new StatusReceiver((report, atMs) => {
      expect(report).toEqual(published[report.appliedIndex]);
      expect(report.appliedIndex).toBeGreaterThan(accepted);
      expect(atMs).toBe(arrivalsMs.get(report.appliedIndex));
      accepted = report.appliedIndex;
    });
    const publish = (bits: number) => {
      const index = published.length;
      published.push(reportOf(sender.term, index, bits));
      return {
        index,
        message: overJson(sender.update(reportOf(sender.term, index, bits), { isWhole: bits % 17 === 0 })),
      };
    };
    const deliver = ({ index, message }: (typeof inFlight)[number], nowMs: number) => {
      if ('kind' in message) return receiver.receiveWhole(message);
      if (!arrivalsMs.has(index)) arrivalsMs.set(index, nowMs);
      receiver.receiveUpdate(message, nowMs);
    };
    for (const [nowMs, { action, choice }] of steps.entries()) {
      if (action === 'publish') inFlight.push(publish(choice));
      else if (action === 'elect') sender = choice < 64 ? new StatusSender(sender.term + 1, 'life') : sender;
      else if (action === 'answer') inFlight.push({ index: -1, message: overJson(sender.whole()) });
      else {
        const at = choice % inFlight.length;
        const [message] = action === 'repeat' ? inFlight.slice(at) : inFlight.splice(at, 1);
        if (message && action !== 'lose') deliver(message, nowMs);
      }
    }
    // One update and, if the receiver then asks for it, one whole status always suffice.
    const last = publish(1);
    deliver(last, steps.length);
    if (receiver.isBehind(last.message)) receiver.receiveWhole(sender.whole());
    expect(accepted).toBe(last.index);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('a part of a report that the leader modifies in place is published again', () => {
  const sender = new StatusSender(1, 'life');
  const history = ['first'];
  const report = { ...reportOf(1, 1, 0), history };
  const reports: unknown[] = [];
  const receiver = new StatusReceiver((each) => reports.push(each));
  receiver.receiveUpdate(overJson(sender.update(report, { isWhole: false })), 0);
  history.push('second');
  receiver.receiveUpdate(overJson(sender.update(report, { isWhole: false })), 1);
  expect(reports).toMatchObject([{ history: ['first'] }, { history: ['first', 'second'] }]);
});

test.each([7, { to: null }, { fields: 1 }, { pieces: [] }])(
  'the malformed change %j leaves a receiver behind',
  (change) => {
    const reports: unknown[] = [];
    const receiver = new StatusReceiver((each) => reports.push(each));
    const first = new StatusSender(1, 'life').update(reportOf(1, 1, 0), { isWhole: true });
    const second = { ...first, sequence: 2, change } as StatusUpdate;
    receiver.receiveUpdate(first, 0);
    receiver.receiveUpdate(second, 1);
    expect(reports).toHaveLength(1);
    expect(receiver.isBehind(second)).toBe(true);
  },
);
