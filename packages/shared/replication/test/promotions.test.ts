import {
  type Acknowledgement,
  type CopyReport,
  chooseCopy,
  type DataPosition,
  type HistoryBranch,
  nextAcknowledgementStep,
  PRIMARY_ALONE,
  promotedRecord,
  type ReplicationRecord,
  type SynchronousMode,
  wantedAcknowledgement,
} from '@holdfast/replication';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

fc.configureGlobal({ seed: 20_261_223 });

const NODES = ['n1', 'n2', 'n3'] as const;
type Node = (typeof NODES)[number];

interface Replica {
  isUp: boolean;
  /** The commits of this replica, each identified by a unique number. */
  log: readonly number[];
  branches: readonly HistoryBranch[];
}

/** When a database knows the start of a promoted replica's history: before the promotion or after it. */
type Since = 'predicted' | 'noted';

/** Simulates three replicas whose nodes fail and recover, even during a promotion. */
class SimulatedReplicas {
  readonly replicas = new Map<Node, Replica>(
    NODES.map((node) => [node, { isUp: true, log: [], branches: [{ name: '1', from: 0n }] }]),
  );
  readonly #mode: SynchronousMode;
  readonly #since: Since;
  record: ReplicationRecord = promotedRecord(undefined, { node: 'n1', atMs: 0 });
  /** The replica that is the primary or is being promoted. */
  #leading: { readonly node: Node; phase: 'recorded' | 'writes' | 'noted' } | undefined;
  #demand = PRIMARY_ALONE;
  #demandedAt = 0;
  #commits = 0;
  /** Every commit that was acknowledged to a client. */
  #acknowledged: readonly number[] = [];

  constructor(mode: SynchronousMode, since: Since) {
    this.#mode = mode;
    this.#since = since;
    this.#leading = { node: 'n1', phase: 'noted' };
  }

  replica(node: Node): Replica {
    return this.replicas.get(node) as Replica;
  }

  get #primary(): Replica | undefined {
    return this.#leading && this.#leading.phase !== 'recorded' ? this.replica(this.#leading.node) : undefined;
  }

  write(): void {
    const primary = this.#primary;
    if (primary) primary.log = [...primary.log, ++this.#commits];
  }

  /** Rolls back the commits of a replica that the primary lacks, then copies some of those it is missing. */
  replicate(node: Node): void {
    const primary = this.#primary;
    const replica = this.replica(node);
    if (!primary || primary === replica || !replica.isUp) return;
    const end = sharedEnd(primary, replica) + 2;
    replica.log = primary.log.slice(0, end);
    replica.branches = primary.branches.filter(({ from }) => from <= replica.log.length);
  }

  tellClients(): void {
    const primary = this.#primary;
    if (!primary) return;
    const acknowledged = primary.log.slice(0, this.#confirmed(primary));
    this.#acknowledged = [...new Set([...this.#acknowledged, ...acknowledged])];
  }

  /** Runs one step of the primary's reconciliation of its synchronous replication settings. */
  protect(): void {
    const primary = this.#primary;
    if (!primary) return;
    const following = NODES.filter((node) => this.replica(node).isUp && this.replica(node) !== primary);
    const wanted = wantedAcknowledgement({ mode: this.#mode, count: 1, following, present: this.#demand });
    const { acknowledgement } = this.record;
    const isSettled = this.#confirmed(primary) >= this.#demandedAt;
    const step = nextAcknowledgementStep({
      record: acknowledgement,
      database: this.#demand,
      wanted,
      isSettled,
    });
    if (step.kind === 'record') this.#write({ acknowledgement: step.to });
    if (step.kind !== 'database') return;
    this.#demand = step.to;
    this.#demandedAt = primary.log.length;
  }

  lose(node: Node): void {
    this.replica(node).isUp = false;
    if (this.#leading?.node === node) this.#leading = undefined;
  }

  /** Runs the next step of a promotion, if one is needed. */
  promote(): void {
    const leading = this.#leading;
    if (!leading) {
      this.#elect();
      return;
    }
    const { node } = leading;
    const replica = this.replica(node);
    if (leading.phase === 'recorded') {
      leading.phase = 'writes';
      replica.branches = [...replica.branches, branchOf(this.record.term, replica)];
      const among = NODES.filter((each) => each !== node);
      this.#demand = this.#mode === 'strict' ? { count: 1, among } : PRIMARY_ALONE;
      this.#demandedAt = replica.log.length;
    } else if (leading.phase === 'writes') {
      leading.phase = 'noted';
      const at = replica.branches.at(-1)?.from ?? 0n;
      if (this.#since === 'noted') this.#write({ since: { main: { at, branches: replica.branches } } });
    }
  }

  /** Chooses the replica to promote, given that these nodes respond and none accepts writes. */
  choose(responding: readonly Node[]): ReturnType<typeof chooseCopy> {
    const { record } = this;
    const reports = responding.map((node): CopyReport => {
      const position = positionOf(this.replica(node));
      return { node, role: 'replica', position, atMs: 0, cutAt: record.revision };
    });
    return chooseCopy({ record, reports, expected: [], acceptsLoss: false });
  }

  #elect(): void {
    const choice = this.choose(NODES.filter((each) => this.replica(each).isUp));
    if (choice.kind === 'refused') return;
    const node = choice.node as Node;
    const replica = this.replica(node);
    expect(this.#acknowledged.filter((each) => !replica.log.includes(each))).toEqual([]);
    const branches = [...replica.branches, branchOf(this.record.term + 1, replica)];
    const since = { main: { at: BigInt(replica.log.length), branches } };
    const predicted = this.#since === 'predicted' ? { since } : {};
    this.record = promotedRecord(this.record, { node, atMs: 0, ...predicted });
    this.#leading = { node, phase: 'recorded' };
  }

  #write(changes: { readonly acknowledgement?: Acknowledgement; readonly since?: DataPosition }): void {
    this.record = { ...this.record, ...changes, revision: this.record.revision + 1 };
  }

  #confirmed(primary: Replica): number {
    const { count, among } = this.#demand;
    const ends = among.map((node) => sharedEnd(primary, this.replica(node as Node))).sort((a, b) => b - a);
    return count === 0 ? primary.log.length : (ends[count - 1] ?? 0);
  }
}

function branchOf(term: number, { log }: Replica): HistoryBranch {
  return { name: `of term ${term}`, from: BigInt(log.length) };
}

function positionOf({ log, branches }: Replica): DataPosition {
  return { main: { at: BigInt(log.length), branches } };
}

function sharedEnd(one: Replica, other: Replica): number {
  const fork = one.log.findIndex((each, at) => each !== other.log[at]);
  return fork < 0 ? one.log.length : fork;
}

const node = fc.constantFrom(...NODES);
const event = fc.oneof(
  { weight: 4, arbitrary: fc.constant({ kind: 'write' as const }) },
  { weight: 4, arbitrary: fc.constant({ kind: 'tellClients' as const }) },
  { weight: 5, arbitrary: fc.constant({ kind: 'protect' as const }) },
  { weight: 6, arbitrary: fc.constant({ kind: 'promote' as const }) },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('replicate' as const), node }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('lose' as const), node }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('return' as const), node }) },
);

test.each([
  { mode: 'on', since: 'predicted' },
  { mode: 'on', since: 'noted' },
  { mode: 'strict', since: 'predicted' },
  { mode: 'strict', since: 'noted' },
] as const)(
  'interrupted promotions lose no acknowledged commit and leave a promotable replica: $mode, history $since',
  async ({ mode, since }) => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 60, size: 'max' }), (events) => {
        const world = new SimulatedReplicas(mode, since);
        for (const each of events) {
          if (each.kind === 'return') world.replica(each.node).isUp = true;
          else if (each.kind === 'replicate') world.replicate(each.node);
          else if (each.kind === 'lose') world.lose(each.node);
          else world[each.kind]();
          // After any sequence of events, some replica can be promoted once all of them respond.
          expect(world.choose(NODES).kind).toBe('chosen');
        }
      }),
      { numRuns: 200 },
    );
  },
);
