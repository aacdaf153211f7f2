import type { ActionGraph, GraphAction } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { GraphWalker, type GraphWalkerOptions, InFlightCounts } from '../src/index.ts';

/** Parses a graph from lines of `id operation[/resource]@node <- inputs`. Node `-` marks a pseudo action. */
function graph(text: string): ActionGraph {
  const synapses = text
    .trim()
    .split('\n')
    .map((line, index) => {
      const match = /^\s*(\d+) (\w+)(?:\/(\w+))?@(\S+)(?: <- ([\d ]+))?(?: !(\d+))?$/.exec(line);
      if (!match) throw new Error(`cannot read ${line}`);
      const [, id, operation = '', resource, node, inputs, priority] = match;
      const action: GraphAction = {
        id: Number(id),
        kind: node === '-' ? 'pseudo' : operation === 'stonith' ? 'cluster' : 'resource',
        operation,
        operationKey: `${resource ?? ''}_${operation}_0`,
        ...(node === '-' ? {} : { onNode: node ?? '' }),
        ...(resource ? { resource: { id: resource, class: 'ocf', provider: 'x', type: 'y' } } : {}),
        attributes: { CRM_meta_timeout: '1000' },
        downed: [],
      };
      return {
        id: index,
        action,
        ...(priority ? { priority: Number(priority) } : {}),
        inputs: (inputs ?? '').split(' ').filter(Boolean).map(Number),
      };
    });
  return { header: {}, synapses };
}

function walker(text: string, limits: Partial<GraphWalkerOptions['limits']> = {}): GraphWalker {
  return new GraphWalker({
    graph: graph(text),
    limits: { batchLimit: 0, migrationLimit: 0, nodeActionLimit: () => 0, ...limits },
    clusterDelayMs: 500,
    defaultTimeoutMs: 20_000,
  });
}

const ids = (actions: readonly GraphAction[]) => actions.map((action) => action.id);

describe('graph walker', () => {
  // Regression test: pseudo actions in a node's queue were dispatched to that node and never completed.
  test('neither fencing nor a pseudo action waits in the queue of a busy node', () => {
    const walk = walker(
      `
      1 monitor/a@n1
      2 monitor/b@n1
      3 monitor/c@n2
      4 stonith@n1 <- 3
      5 monitor/d@n2
      6 running@- <- 3
      7 start/c@n2 <- 6
    `,
      { nodeActionLimit: () => 1 },
    );
    expect(ids(walk.next(0)).sort()).toEqual([1, 3]);
    walk.complete(3, true);
    expect(ids(walk.next(0)).sort()).toEqual([4, 5]);
    walk.complete(5, true);
    expect(ids(walk.next(0))).toEqual([7]);
    expect(walk.stateOf(6)).toBe('done');
  });

  // Regression test: a returning node was probed for a thousand services before an unowned one could start elsewhere.
  test('probes that block other actions run first, and starts never precede probes on the same node', () => {
    const walk = walker(
      `
      1 monitor/a@n1
      2 monitor/b@n1
      3 monitor/c@n1
      4 monitor/d@n1
      5 start/c@n1 <- 3
      6 start/d@n1 <- 4
    `,
      { nodeActionLimit: () => 1 },
    );
    const order: number[] = [];
    for (let [action] = walk.next(0); action !== undefined; [action] = walk.next(0)) {
      order.push(action.id);
      walk.complete(action.id, true);
    }
    // Rule 6: a start that went first would wait for the probes while occupying the slot that they need.
    expect(order).toEqual([3, 4, 1, 2, 5, 6]);
    expect(walk.phase).toBe('complete');
  });

  test('an empty graph is complete at once', () => {
    const walk = new GraphWalker({
      graph: { header: {}, synapses: [] },
      limits: { batchLimit: 0, migrationLimit: 0, nodeActionLimit: () => 0 },
      clusterDelayMs: 0,
      defaultTimeoutMs: 1,
    });
    expect(walk.next(0)).toEqual([]);
    expect(walk.phase).toBe('complete');
  });

  test('actions run after their inputs, and pseudo actions complete automatically', () => {
    const walk = walker(`
      1 stop/a@n1
      2 stopped@- <- 1
      3 start/a@n2 <- 2
      4 monitor/a@n2 <- 3`);
    expect(ids(walk.next(0))).toEqual([1]);
    expect(walk.next(0)).toEqual([]);
    walk.complete(1, true);
    expect(ids(walk.next(0))).toEqual([3]);
    walk.complete(3, true);
    expect(ids(walk.next(0))).toEqual([4]);
    walk.complete(4, true);
    expect(walk.phase).toBe('complete');
  });

  test('a failed action blocks its successors, while independent actions continue', () => {
    const walk = walker(`
      1 start/a@n1
      2 start/b@n1 <- 1
      3 start/c@n2`);
    expect(ids(walk.next(0))).toEqual([1, 3]);
    walk.complete(1, false);
    expect(walk.phase).toBe('running');
    walk.complete(3, true);
    expect(walk.phase).toBe('stopped');
    expect(walk.stateOf(2)).toBe('waiting');
  });

  test('an abort lets in-flight actions finish and starts nothing new', () => {
    const walk = walker(`
      1 start/a@n1
      2 start/b@n1 <- 1`);
    walk.next(0);
    walk.abort();
    expect(walk.phase).toBe('draining');
    walk.complete(1, true);
    expect(walk.next(0)).toEqual([]);
    expect(walk.phase).toBe('superseded');
  });

  test('notifications of completed actions start even after an abort', () => {
    const walk = walker(`
      1 start/a@n1
      2 notify/a@n1 <- 1 !1000000
      3 start/b@n1 <- 1`);
    walk.next(0);
    walk.abort();
    walk.complete(1, true);
    expect(ids(walk.next(0))).toEqual([2]);
    walk.complete(2, true);
    walk.next(0);
    expect(walk.phase).toBe('superseded');
  });

  test('notifications run after a failed action, but its other successors do not', () => {
    const walk = walker(`
      1 demote/a@n1
      2 demoted@- <- 1 !1000000
      3 notify/a@n2 <- 2 !1000000
      4 confirmed@- <- 3 !1000000
      5 promote/a@n2 <- 4
      6 stop/a@n1 <- 1 4
      7 stop/b@n1 <- 1 !1000000`);
    walk.next(0);
    walk.complete(1, false);
    expect(ids(walk.next(0))).toEqual([3]);
    walk.complete(3, true);
    expect(walk.next(0)).toEqual([]);
    expect(walk.phase).toBe('stopped');
  });

  test('an action without a result fails after its timeout plus the cluster delay', () => {
    const walk = walker('1 start/a@n1');
    walk.next(100);
    expect(walk.nextDeadlineMs()).toBe(1600);
    expect(walk.expire(1599)).toEqual([]);
    expect(ids(walk.expire(1600))).toEqual([1]);
    expect(walk.phase).toBe('stopped');
    expect(walk.complete(1, true)).toBe(false);
  });

  test('the per-node and batch limits defer actions until others finish', () => {
    const walk = walker('1 start/a@n1\n2 start/b@n1\n3 start/c@n2\n4 start/d@n3', {
      batchLimit: 2,
      nodeActionLimit: () => 1,
    });
    expect(ids(walk.next(0))).toEqual([1, 3]);
    walk.complete(3, true);
    expect(ids(walk.next(0))).toEqual([4]);
    walk.complete(1, true);
    expect(ids(walk.next(0))).toEqual([2]);
  });

  test('a ready action starts as soon as its node has a free slot, and no node exceeds its limit', () => {
    const nodes = ['n1', 'n2', 'n3'];
    for (let seed = 1; seed <= 40; seed++) {
      let state = seed;
      const draw = (below: number) => {
        state = (state * 48_271) % 2_147_483_647;
        return state % below;
      };
      const inputs = new Map<number, number[]>();
      const lines = Array.from({ length: 60 }, (_, at) => {
        const after = [...new Set(Array.from({ length: draw(3) }, () => draw(at + 1)))].filter(
          (id) => id > 0,
        );
        inputs.set(at + 1, after);
        const place = draw(8) === 0 ? '-' : nodes[draw(3)];
        return `${at + 1} start/r${at + 1}@${place}${after.length > 0 ? ` <- ${after.join(' ')}` : ''}`;
      });
      const walk = walker(lines.join('\n'), { nodeActionLimit: () => 2 });
      const inFlight: GraphAction[] = [];
      const room = (node: string | undefined) =>
        2 - inFlight.filter(({ onNode }) => onNode !== undefined && onNode === node).length;
      for (let round = 0; !walk.ended && round < 200; round++) {
        inFlight.push(...walk.next(round));
        for (const node of nodes) expect(room(node)).toBeGreaterThanOrEqual(0);
        const idle = [...inputs].filter(
          ([id, needed]) =>
            walk.stateOf(id) === 'waiting' &&
            needed.every((each) => walk.stateOf(each) === 'done') &&
            room(walk.action(id)?.onNode) > 0,
        );
        expect(idle).toEqual([]);
        const [ended] = inFlight.splice(draw(inFlight.length), 1);
        if (ended) walk.complete(ended.id, true);
      }
      expect(walk.phase).toBe('complete');
    }
  });

  test('completing an action examines only the next queued actions, not the whole queue', () => {
    let limitChecks = 0;
    const nodeActionLimit = () => {
      limitChecks += 1;
      return 2;
    };
    const count = 2000;
    const lines = Array.from({ length: count }, (_, at) => `${at + 1} start/r${at}@n${at % 4}`);
    const walk = walker(lines.join('\n'), { nodeActionLimit });
    const inFlight = ids(walk.next(0));
    for (let id = inFlight.shift(); id !== undefined; id = inFlight.shift()) {
      walk.complete(id, true);
      inFlight.push(...ids(walk.next(0)));
    }
    expect(walk.phase).toBe('complete');
    expect(limitChecks).toBeLessThan(count * 20);
  });

  test('live migrations have a separate limit', () => {
    const walk = walker('1 migrate_to/a@n1\n2 migrate_to/b@n1\n3 start/c@n1', { migrationLimit: 1 });
    expect(ids(walk.next(0))).toEqual([1, 3]);
  });

  test('a migration counts against the limit of its target too, and its completion never waits', () => {
    const { header, synapses } = graph('1 migrate_to/a@n1\n2 migrate_to/b@n2\n3 migrate_from/c@n3');
    const attributes = { CRM_meta_migrate_target: 'n3' };
    const walk = new GraphWalker({
      graph: {
        header,
        synapses: synapses.map((each) => ({ ...each, action: { ...each.action, attributes } })),
      },
      limits: { batchLimit: 0, migrationLimit: 1, nodeActionLimit: () => 0 },
      clusterDelayMs: 500,
      defaultTimeoutMs: 20_000,
    });
    expect(ids(walk.next(0))).toEqual([1, 3]);
    for (const id of [1, 3]) walk.complete(id, true);
    expect(ids(walk.next(0))).toEqual([2]);
  });

  test('S7: a start waits for a stop of the same instance elsewhere even without an input', () => {
    const walk = walker('1 stop/a@n1\n2 start/a@n2');
    expect(ids(walk.next(0))).toEqual([1]);
    walk.complete(1, true);
    expect(ids(walk.next(0))).toEqual([2]);
  });

  test('a requeued action is dispatched again', () => {
    const walk = walker('1 start/a@n1');
    walk.next(0);
    walk.requeue(1);
    expect(walk.ended).toBe(false);
    expect(ids(walk.next(0))).toEqual([1]);
  });

  test('graphs that are executed concurrently share one limit', () => {
    const counts = new InFlightCounts();
    const options = {
      limits: { batchLimit: 1, migrationLimit: 0, nodeActionLimit: () => 0 },
      clusterDelayMs: 500,
      defaultTimeoutMs: 20_000,
      counts,
    };
    const first = new GraphWalker({ ...options, graph: graph('1 start/a@n1') });
    const second = new GraphWalker({ ...options, graph: graph('1 start/b@n1') });
    expect(ids(first.next(0))).toEqual([1]);
    expect(second.next(0)).toEqual([]);
    expect(second.phase).toBe('running');
    first.complete(1, true);
    expect(ids(second.next(0))).toEqual([1]);
  });
});
