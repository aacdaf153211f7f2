import { describe, expect, test } from 'vitest';
import type { ReplicatedCommand } from '../../../../shared/protocol/src/log/command.ts';
import { ProposalQueue } from '../../src/replicated/proposal-queue.ts';

const change: ReplicatedCommand = { kind: 'configure', change: {}, origin: 'test', atMs: 0 };
const urgent: ReplicatedCommand = { kind: 'lost', node: 'n1', incarnation: 1, unsafe: false, atMs: 0 };
const proposal = (command: ReplicatedCommand) => ({ commands: [command], decided: undefined });

/** Returns a queue with a configuration change in flight at index 7. The tests start at commit index 6. */
function withOneInFlight(): ProposalQueue {
  const queue = new ProposalQueue();
  queue.placed(proposal(change), 7);
  return queue;
}

describe('the proposal queue', () => {
  test('proposes a change immediately if none is in flight', () => {
    const queue = new ProposalQueue();
    queue.add(proposal(change));
    queue.gather(1000, 6);
    expect(queue.ready).toBe(true);
  });

  test('batches the changes that arrive while one is in flight, until that one is committed', () => {
    const queue = withOneInFlight();
    queue.add(proposal(change));
    queue.gather(1000, 6);
    queue.add(proposal(change));
    queue.gather(1001, 6);
    expect(queue.ready).toBe(false);
    queue.gather(1002, 7);
    queue.gather(1004, 7);
    expect(queue.ready).toBe(true);
    expect(queue.take()).toHaveLength(2);
  });

  test('holds a change no longer than the maximum delay', () => {
    const queue = withOneInFlight();
    queue.add(proposal(change));
    queue.gather(1000, 6);
    expect(queue.nextDeadlineMs()).toBe(1005);
    queue.gather(1005, 6);
    expect(queue.ready).toBe(true);
  });

  test('waits briefly for a second change after a batch of two', () => {
    const queue = withOneInFlight();
    queue.placed(proposal(change), 8);
    queue.gather(999, 8);
    queue.add(proposal(change));
    queue.gather(1000, 8);
    expect(queue.nextDeadlineMs()).toBe(1002);
    queue.add(proposal(change));
    queue.gather(1000, 8);
    expect(queue.ready).toBe(true);
  });

  test('waits briefly after a commit for the clients just served, if a change is already queued', () => {
    const queue = withOneInFlight();
    queue.add(proposal(change));
    queue.gather(996, 6);
    queue.gather(999, 7);
    expect(queue.nextDeadlineMs()).toBe(1001);
    queue.add(proposal(change));
    queue.gather(999.5, 7);
    expect(queue.ready).toBe(true);
  });

  test('proposes a change alone if the expected second one does not arrive', () => {
    const queue = withOneInFlight();
    queue.placed(proposal(change), 8);
    queue.gather(999, 8);
    queue.add(proposal(change));
    queue.gather(1000, 8);
    queue.gather(1002, 8);
    expect(queue.ready).toBe(true);
    const [alone] = queue.take();
    queue.placed(alone!, 9);
    queue.gather(1005, 9);
    queue.add(proposal(change));
    queue.gather(1010, 9);
    expect(queue.ready).toBe(true);
  });

  test('flushes the queued changes immediately along with an urgent command', () => {
    const queue = withOneInFlight();
    queue.add(proposal(change));
    queue.gather(1000, 6);
    queue.add(proposal(urgent));
    queue.gather(1000, 6);
    expect(queue.ready).toBe(true);
    expect(queue.take()).toHaveLength(2);
  });

  test('does not wait for the in-flight proposals of a previous leadership', () => {
    const queue = withOneInFlight();
    queue.forgetPlaced();
    queue.add(proposal(change));
    queue.gather(1000, 6);
    expect(queue.ready).toBe(true);
  });
});
