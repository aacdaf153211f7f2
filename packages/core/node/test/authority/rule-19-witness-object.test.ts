import { bootCluster, configure, InMemoryWorld, serviceOn, shutDown } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';
import { type StoreReply, type StoreRequest, witnessExchange } from '../../src/index.ts';

/** Two nodes with watchdogs and a witness object; `db` runs on n1. */
class Pair extends InMemoryWorld {
  readonly objects = new Map<string, string>();
  isAtomic = true;
  /** How long a claim takes to reach the object store. */
  claimDelayMs = 0;
  /** The node that first began a claim. */
  claimant: string | undefined;
  /** Nodes that cannot reach the object store. */
  readonly unserved = new Set<string>();

  constructor() {
    super();
    this.onOutput = (host, output) => {
      if (output.kind !== 'witnessObject') return;
      const { action, object } = output.question;
      const exchange = witnessExchange(output.question, { self: host.name, at: '', nonce: `${this.steps}` });
      if (action === 'create') this.claimant ??= host.name;
      this.after(action === 'create' ? this.claimDelayMs : 0, () => {
        let step = exchange.next([]);
        while (!step.done) step = exchange.next(this.#serve(host.name, step.value));
        const answer = step.value;
        this.after(50, () => this.feed(host, { kind: 'witnessObject', action, object, answer }));
      });
    };
    bootCluster(this, ['n1', 'n2']);
    configure(
      this,
      serviceOn('db', 'n1'),
      'property fencing-watchdog-timeout=2s witness-object=http://store/bucket',
    );
    this.run(4000);
  }

  soleVoters(): string[] {
    const isAlone = (name: string) => this.host(name).node?.inspect().voters.join() === name;
    return [...this.hosts.keys()].filter(isAlone);
  }

  warnings(name: string): string {
    return this.host(name).node?.status()?.warnings.join('\n') ?? '';
  }

  #serve(from: string, requests: readonly StoreRequest[]): StoreReply[] {
    const checked = this.isAtomic ? this.objects : new Map(this.objects);
    return requests.map((request) => {
      if (this.unserved.has(from)) return { status: 'failed', problem: 'no answer in 5 s' };
      const body = checked.get(request.name);
      if (request.method === 'get')
        return body === undefined ? { status: 'missing' } : { status: 'done', body };
      if (request.method === 'create' && body !== undefined) return { status: 'exists' };
      if ('body' in request) this.objects.set(request.name, request.body);
      else this.objects.delete(request.name);
      return { status: 'done' };
    });
  }
}

/** Returns a pair in which n1 lost power, and n2 won the tie and took over. The link stays cut. */
function afterTie(): Pair {
  const pair = new Pair();
  pair.cut('n1', 'n2');
  pair.kill('n1', true);
  pair.run(20_000);
  expect(pair.where('db')).toEqual(['n2']);
  return pair;
}

describe('rule 19: when the object store loses the witness objects', () => {
  test('a loser that boots alone waits, even if the winner cannot restore them', () => {
    const pair = afterTie();
    pair.unserved.add('n2');
    pair.objects.clear();
    pair.boot('n1');
    pair.run(610_000);
    expect([pair.soleVoters(), pair.where('db')]).toEqual([['n2'], ['n2']]);
    expect(pair.warnings('n1')).toContain('holdfast cluster recover --survivor n1');
  });

  test('after a tie, the winner writes them again and warns, even after its own restart', () => {
    const pair = afterTie();
    pair.kill('n2', false);
    pair.boot('n2');
    pair.run(3000);
    pair.objects.clear();
    pair.run(11_000);
    expect([...pair.objects.values()].map((body) => JSON.parse(body).member)).toEqual(['n2', 'n2']);
    expect(pair.warnings('n2')).toContain('The S3 tiebreaker object disappeared');
    pair.cuts.clear();
    pair.boot('n1');
    pair.run(20_000);
    expect(pair.warnings('n2')).not.toContain('disappeared');
    expect(pair.host('n2').records.has('witness-won')).toBe(false);
  });

  test('before a tie, the leader replaces them, so that the next tie can be decided', () => {
    const pair = new Pair();
    pair.objects.clear();
    pair.run(65_000);
    pair.kill('n1', true);
    pair.run(20_000);
    expect(pair.where('db')).toEqual(['n2']);
  });
});

describe.each([
  ['cut', 500],
  ['cut', 4000],
  ['pause', 4000],
])('rule 19: a %s ends during a claim that takes %i ms', (fault, delayMs) => {
  test.each([
    ['n1', 'n2'],
    ['n2', 'n1'],
  ])('when the claimant %s fails soon afterwards, %s takes over', (claimant, other) => {
    const pair = new Pair();
    configure(pair, `location home db 100000: ${claimant}`);
    pair.run(20_000);
    pair.claimDelayMs = delayMs;
    if (fault === 'cut') pair.cut('n1', 'n2');
    else pair.pause(other);
    pair.run(10_000, () => pair.claimant !== undefined);
    pair.cuts.clear();
    pair.resume(other);
    pair.run(delayMs + 3000);
    expect([pair.claimant, pair.soleVoters(), pair.where('db')]).toEqual([claimant, [], [claimant]]);
    pair.kill(claimant, true);
    pair.run(30_000);
    expect(pair.where('db')).toEqual([other]);
  });
});

describe('rule 19: a witness object without markers', () => {
  /** Restarts both nodes with the object as level 6 has stored it. */
  function upgrade(pair: Pair): void {
    for (const name of ['n1', 'n2']) pair.kill(name, true);
    pair.objects.clear();
    for (const name of ['n1', 'n2'])
      for (const { payload } of pair.host(name).entries)
        delete (payload as { members?: { object?: { voters?: unknown } } } | null)?.members?.object?.voters;
    for (const name of ['n1', 'n2']) pair.boot(name);
    pair.run(10_000);
  }

  test('is replaced after the upgrade, so that a node that boots alone can take over', () => {
    const pair = new Pair();
    upgrade(pair);
    for (const name of ['n1', 'n2']) pair.kill(name, true);
    pair.boot('n2');
    pair.run(60_000);
    expect(pair.where('db')).toEqual(['n2']);
  });

  test('is abandoned after the upgrade if the object store is not atomic', () => {
    const pair = new Pair();
    pair.isAtomic = false;
    upgrade(pair);
    expect(pair.leader()?.node?.status()?.votes.object).toBeUndefined();
    expect(pair.warnings(pair.leader()?.name ?? '')).toContain(
      'The S3 tiebreaker is inactive: conditional PUT is not atomic',
    );
  });
});

test('rule 21: in maintenance the winner of a tie gains quorum, and the loser keeps its service', () => {
  const pair = new Pair();
  configure(pair, 'property maintenance-mode=true');
  pair.run(1000);
  pair.unserved.add('n1');
  pair.cut('n1', 'n2');
  pair.run(20_000);
  configure(pair, 'property maintenance-mode=false');
  pair.run(60_000);
  expect([pair.soleVoters(), pair.where('db'), pair.host('n1').boots]).toEqual([['n2'], ['n1'], 1]);
});

test('rule 14: a node that is shutting down loses the tie, even if it notices the tie first', () => {
  const pair = new Pair();
  pair.kill('n2', false);
  pair.host('n2').detectionTimeoutMs = 10_000;
  pair.boot('n2');
  pair.run(20_000);
  expect([pair.soleVoters(), pair.where('db')]).toEqual([[], ['n1']]);
  pair.slow.set('n1 stop db', 40_000);
  shutDown(pair, 'n1');
  pair.run(500);
  pair.cut('n1', 'n2');
  pair.run(30_000, () => pair.soleVoters().length > 0);
  expect(pair.soleVoters()).toEqual(['n2']);
});
