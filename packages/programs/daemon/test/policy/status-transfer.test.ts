import type { ClusterStatus, NodeState, ResourceHistory } from '@holdfast/model';
import { expect, test } from 'vitest';
import { type SentStatus, StatusReceiver, StatusSender } from '../../src/policy/status-transfer.ts';

const history = (id: string, callId = 1): ResourceHistory => ({
  id,
  class: 'ocf',
  type: 'Dummy',
  operations: [{ id, operation: 'monitor', operationKey: id, intervalMs: 0, callId, rcCode: 7, opStatus: 0 }],
});
const node = (id: string, resources: readonly ResourceHistory[]): NodeState => ({
  id,
  name: id,
  transientAttributes: [],
  resources,
});
const status = (...nodes: NodeState[]): ClusterStatus => ({ nodes, tickets: [] });

/** Returns a function that passes a status from a sender to a receiver and returns the form that was sent. */
function connection(): (status: ClusterStatus) => SentStatus {
  const sender = new StatusSender();
  const receiver = new StatusReceiver();
  return (next) => {
    const sent = structuredClone(sender.pack(next));
    expect(receiver.take(sent)).toEqual(next);
    return sent;
  };
}

const [a, b, c] = [history('a'), history('b'), history('c')];

test('histories that were sent before are not sent again, even at another position', () => {
  const send = connection();
  send(status(node('n1', [a, b, c]), node('n2', [a])));
  expect(
    send(status(node('n1', [a, b, c]), node('n2', [a]))).nodes.map(({ resources }) => resources),
  ).toEqual(['same', 'same']);
  const newer = history('b', 2);
  expect(send(status(node('n1', [newer, c]))).nodes[0]?.resources).toEqual([newer, 2]);
  expect(send(status(node('n1', [newer, c]))).nodes[0]?.resources).toBe('same');
});

test("a node's histories stay cached after its loss is simulated", () => {
  const send = connection();
  const all = status(node('n1', [a, b]), node('n2', [c]));
  send(all);
  send(status(node('n1', []), node('n2', [c])));
  expect(send(all).nodes.map(({ resources }) => resources)).toEqual(['same', 'same']);
});

test('the histories of a node that was removed are sent in full when it returns', () => {
  const send = connection();
  send(status(node('n1', [a]), node('n2', [c])));
  send(status(node('n1', [a])));
  expect(send(status(node('n1', [a]), node('n2', [c]))).nodes[1]?.resources).toEqual([c]);
});
