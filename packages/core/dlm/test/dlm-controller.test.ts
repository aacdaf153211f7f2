import { codec } from '@holdfast/model';
import type { DlmBatch } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { DLM_BATCH, DlmController, type KernelAction, ReplicatedDlm } from '../src/index.ts';
import { lockRequest } from './lock-request.ts';

/** Controllers around one replicated state, which is restored from its snapshot after every entry. */
class Cluster {
  readonly state = new ReplicatedDlm();
  readonly controllers = new Map<string, DlmController>();
  index = 0;

  start(node: string): DlmController {
    const controller = new DlmController(`${node}-${this.index}`, `10.0.0.${node.at(-1)}`);
    this.controllers.set(node, controller);
    this.settle();
    return controller;
  }

  apply(node: string, batch: DlmBatch) {
    expect(codec.accepts(DLM_BATCH, JSON.parse(JSON.stringify(batch)))).toBe(true);
    const answer = this.state.apply(++this.index, { node, incarnation: 1 }, batch);
    this.state.restore(JSON.parse(JSON.stringify(this.state.toSnapshot())));
    return answer;
  }

  /** Runs these controllers until they are idle, applying every batch twice. Returns their actions in order. */
  settle(nodes = [...this.controllers.keys()]): string[] {
    const actions: string[] = [];
    for (let before = -1; before !== this.index;) {
      before = this.index;
      for (const node of nodes) {
        const controller = this.controllers.get(node)!;
        actions.push(
          ...controller.observe(this.state.stateFor(node)).map((each) => `${node} ${textOf(each)}`),
        );
        const batch = controller.nextBatch();
        if (!batch) continue;
        this.apply(node, batch);
        controller.submitted(batch, this.apply(node, batch));
      }
    }
    return actions;
  }
}

function textOf(action: KernelAction): string {
  if (action.kind === 'start')
    return `start -${action.removed} +${action.added}${action.isJoin ? ' join' : ''}`;
  if (action.kind === 'reply') return `${action.request.kind} ${action.outcome.status}`;
  return 'nodeId' in action ? `${action.kind} ${action.nodeId}` : action.kind;
}

/** Returns a cluster in which n1 and n2 have mounted the filesystem `data`. */
function mounted() {
  const cluster = new Cluster();
  const [n1, n2] = [cluster.start('n1'), cluster.start('n2')];
  n1.join('data');
  n2.join('data');
  cluster.settle();
  return { cluster, n1, n2 };
}

test('no member starts a lockspace before all have stopped it', () => {
  const cluster = new Cluster();
  const [n1, n2] = [cluster.start('n1'), cluster.start('n2')];
  n1.join('data');
  expect(cluster.settle()).toEqual(['n1 stop', 'n1 start - +1 join']);
  n2.join('data');
  expect(cluster.settle(['n2'])).toEqual(['n2 stop']);
  expect(cluster.settle()).toEqual(['n1 stop', 'n2 start - +1,2 join', 'n1 start - +2']);
});

test('a member that left and returned unnoticed is removed and added again', () => {
  const { cluster, n2 } = mounted();
  n2.leave('data');
  expect(cluster.settle(['n2'])).toEqual(['n2 stop', 'n2 release']);
  n2.join('data');
  cluster.settle(['n2']);
  expect(cluster.settle(['n1'])).toEqual(['n1 stop', 'n1 start -2 +2']);
});

test('a dropped member loses its connection before the start, its locks pass on, and it is expelled', () => {
  const { cluster, n1, n2 } = mounted();
  n2.request(lockRequest());
  expect(cluster.settle()).toEqual(['n2 lock done']);
  n1.request(lockRequest({ wait: true }));
  cluster.state.drop(++cluster.index, 'n2', 0);
  expect(cluster.settle()).toEqual([]);
  cluster.state.drop(++cluster.index, 'n2', 1);
  expect(cluster.settle()).toEqual(['n1 stop', 'n1 removeNode 2', 'n1 lock done', 'n1 start -2 +']);
  expect([n1.phase, n2.phase]).toEqual(['registered', 'expelled']);
});

test('a new controller replaces the one of an earlier boot, and a delayed registration does not replace it', () => {
  const { cluster } = mounted();
  const stale = { session: 'old', register: { address: '10.0.0.2', replaces: 2 }, first: 1, operations: [] };
  cluster.start('n2').join('data');
  cluster.settle();
  expect(cluster.apply('n2', { ...stale, acknowledged: 0 })).toEqual({ applied: null });
  expect(cluster.state.lockspacesOf('n2')).toMatchObject([
    { members: [{ nodeId: 1 }, { nodeId: 3 }], awaited: [] },
  ]);
});

test('a state that is older than one already seen changes nothing', () => {
  const { cluster, n1, n2 } = mounted();
  const old = cluster.state.stateFor('n1');
  n2.leave('data');
  cluster.settle();
  expect([...n1.observe(old), ...n1.observe(new ReplicatedDlm().stateFor('n1'))]).toEqual([]);
  expect(n1.phase).toBe('registered');
});

test('a lock that is granted just before its process closes the file is not reported to the kernel', () => {
  const { cluster, n1, n2 } = mounted();
  n1.request(lockRequest({ wait: true }));
  cluster.apply('n1', n1.nextBatch()!);
  expect(n1.request(lockRequest({ kind: 'unlock', close: true })).map(textOf)).toEqual(['lock cancelled']);
  expect(cluster.settle()).toEqual([]);
  n2.request(lockRequest());
  expect(cluster.settle()).toEqual(['n2 lock done']);
});

test('more requests than fit into a batch are answered once each, and acknowledged results are discarded', () => {
  const { cluster, n1 } = mounted();
  for (let inode = 0; inode < 200; inode++) n1.request(lockRequest({ inode: `${inode}` }));
  expect(cluster.settle()).toEqual(Array(200).fill('n1 lock done'));
  n1.request(lockRequest({ lockspaceId: 99 }));
  expect(cluster.settle()).toEqual(['n1 lock unavailable']);
  expect(cluster.state.stateFor('n1').controller?.results).toHaveLength(1);
});

test.each([{ start: '-1' }, { end: '1e3' }, { kind: 'steal' }])('a batch with %o is malformed', (change) => {
  const batch = { session: 's', first: 1, operations: [{ ...lockRequest(), ...change }], acknowledged: 0 };
  expect(codec.accepts(DLM_BATCH, batch)).toBe(false);
});
