import type { GraphAction, ResourceHistory } from '@holdfast/model';
import type { NodeContext } from '../../node-context.ts';
import type { Holding, ReplicatedCommand } from '../../replicated/command.ts';
import { holdingSubject } from '../../replicated/configuration-facts.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import { isHeir } from '../../replicated/retirement.ts';
import { rivalsOf } from '../../replicated/start-gate.ts';
import { hasArrived } from '../engine-input/interrupted-migrations.ts';
import type { BoardEntry, MemberBoard } from '../members/member-board.ts';
import type { TransitionsUnderWay } from '../transitions/transitions-under-way.ts';
import { Arrivals, holdingName } from './arrivals.ts';
import { hasRecord, judge } from './holding-evidence.ts';

/** Operations that make a resource active somewhere and so need a grant in the log first (S2). */
const GRANTED: ReadonlySet<string> = new Set(['start', 'migrate_to', 'migrate_from', 'promote']);

/** Halves of a live migration: the target may get the service without executing anything itself. */
const MIGRATING: ReadonlySet<string> = new Set(['migrate_to', 'migrate_from']);
const ARRIVING = { arriving: true } as const;
/** From this feature level on, every leader records the end of a migration whose source is in the log. */
const RECORDS_SOURCE = 7;

/** The changes of holdings that the reports of one member call for. */
interface Findings {
  readonly stopped: readonly Holding[];
  /** Held by an earlier incarnation, and found by the present one. */
  readonly moved: readonly Holding[];
  /** Recorded only while the daemon was stopped. */
  readonly reported: readonly Holding[];
  /** Their live migration is complete. */
  readonly arrived: readonly Holding[];
}

/** Keeps the log's record of who may hold an exclusive instance, and guards starts by it. */
export class OwnershipDesk {
  readonly arrivals: Arrivals;
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  readonly #current: TransitionsUnderWay;
  /** Instance and life -> the transition in which a start was last dispatched there. */
  readonly #dispatched = new Map<string, number>();
  readonly #releasing = new Set<string>();
  /** Nodes with a holding that is kept only because a start from an earlier transition could still arrive. */
  readonly #awaitingBarrier = new Set<string>();
  /** Histories that show a copy: with each report there are hundreds that are still the same. */
  readonly #held = new WeakSet<ResourceHistory>();
  #reviewed = '';

  constructor(context: NodeContext, board: MemberBoard, current: TransitionsUnderWay) {
    this.#context = context;
    this.#board = board;
    this.#current = current;
    this.arrivals = new Arrivals(context, { board, current, dispatched: this.#dispatched });
  }

  advance(): void {
    const { state } = this.#context.replica;
    // Whether anybody will probe for a holding depends on the configuration and on the members' records.
    const basis = `${state.configIndex} ${state.memberVersion}`;
    if (basis !== this.#reviewed) for (const member of state.members.keys()) this.review(member);
    this.#reviewed = basis;
    for (const member of this.arrivals.advance()) this.review(member);
    if (!this.#isBarrierDue) return;
    for (const member of this.#awaitingBarrier) this.#current.barrier(member);
    this.#awaitingBarrier.clear();
  }

  nextDeadlineMs(): number {
    return this.#isBarrierDue ? this.#context.nowMs : this.arrivals.nextDeadlineMs();
  }

  /**
   * If no later transition has an action for such a node, only a barrier can rule the start out. A barrier also
   * cancels the commands of transitions in progress, so it waits for their end.
   */
  get #isBarrierDue(): boolean {
    return this.#awaitingBarrier.size > 0 && this.#current.walks.length === 0;
  }

  /** The holding that must be in the log before this action, or undefined when it needs none. */
  holdingFor(action: GraphAction, node: string): Holding | undefined {
    if (!GRANTED.has(action.operation) || !action.resource) return undefined;
    const { facts } = this.#context.replica;
    const own = instanceOf(action.resource);
    const role = action.operation === 'promote' ? facts.promotedRole(own) : undefined;
    const instance = role ?? own;
    if (role === undefined && !facts.isExclusive(own)) return undefined;
    const holder =
      action.operation === 'migrate_to' ? (action.attributes.CRM_meta_migrate_target ?? node) : node;
    const { members, featureLevel } = this.#context.replica.state;
    const on = (name: string) => ({ node: name, incarnation: members.get(name)?.incarnation ?? 0 });
    const from =
      action.operation === 'migrate_to' && featureLevel >= RECORDS_SOURCE ? { from: on(node) } : {};
    return { instance, ...on(holder), ...(MIGRATING.has(action.operation) ? ARRIVING : {}), ...from };
  }

  isGranted(holding: Holding): boolean {
    // A release under way would end this very grant: a stop and a start of one transition on one member.
    if (this.#releasing.has(holdingName(holding))) return false;
    const holders = this.#context.replica.state.holders.get(holding.instance) ?? [];
    return holders.some(
      ({ node, incarnation, arriving, from }) =>
        node === holding.node &&
        incarnation === holding.incarnation &&
        (arriving || !holding.arriving) &&
        (!holding.from ||
          (from?.node === holding.from.node && from.incarnation === holding.from.incarnation)),
    );
  }

  /**
   * The release gate, independent of the policy engine: who, by the log, may still hold the instance beside the life
   * that is to start it. Anything but an empty answer forbids the start.
   */
  rivals(action: GraphAction, holding: Holding): Holding[] {
    const { state, facts } = this.#context.replica;
    return [...rivalsOf(state, facts, holding, migrationSource(action)), ...this.#rivalsByReport(holding)];
  }

  /**
   * A resource whose agent was changed while it was unmanaged still runs with the previous agent, which only the
   * report of its node names. Once it is deleted, a resource with that agent may be the same service.
   */
  #rivalsByReport(wanted: Holding): Holding[] {
    const { state, facts } = this.#context.replica;
    const successor = facts.definitionOf(holdingSubject(wanted.instance).resource);
    if (successor?.kind !== 'primitive') return [];
    const rivals: Holding[] = [];
    for (const [former, held] of state.retired.held(state.holdings)) {
      const { definition } = former;
      if (definition.kind !== 'primitive' || definition.type === successor.type) continue;
      const started = { ...successor, id: definition.id, params: definition.params };
      if (!isHeir({ ...former, definition: started }, successor)) continue;
      const typeOn = ({ node, instance }: Holding) => this.#board.get(node)?.histories.get(instance)?.type;
      rivals.push(...held.filter((each) => typeOn(each) === successor.type));
    }
    return rivals;
  }

  /** True if the log is about to say that this life holds the instance no more. */
  isReleasing(holding: Holding): boolean {
    return this.#releasing.has(holdingName(holding));
  }

  /**
   * True if a member's record of this resource is all that can prove the end of what the log says it holds: of a start
   * that it refused, say, under a name that was deleted since. Without it nobody could ever start the same service.
   */
  needsRecord({ resource: about }: GraphAction, member: string): boolean {
    if (!about) return false;
    const own = instanceOf(about);
    const { holdings, holders } = this.#context.replica.state;
    return [...holdings.instancesOf(holdingSubject(own).resource)].some((instance) => {
      if (!holdingSubject(instance).promotedRole && own !== instance) return false;
      return holders
        .get(instance)
        ?.some((each) => each.node === member && !this.#releasing.has(holdingName({ instance, ...each })));
    });
  }

  /** A start is on its way: reports of the member count as evidence only once it obeyed a later transition. */
  noteDispatch(holding: Holding, transition: number): void {
    this.#dispatched.set(holdingName(holding), transition);
  }

  /** Proposes releases and corrections that the reports of this member prove. */
  review(member: string): void {
    const { replica } = this.#context;
    const record = replica.state.members.get(member);
    if (record?.status !== 'admitted') return;
    const entry = this.#board.current(member, record.incarnation);
    if (!entry) return;
    this.#awaitingBarrier.delete(member);
    const stopped: Holding[] = [];
    const moved: Holding[] = [];
    const reported: Holding[] = [];
    const arrived: Holding[] = [];
    for (const instance of replica.state.holdings.heldAt(member)) {
      for (const holder of replica.state.holders.get(instance) ?? []) {
        const { node, incarnation } = holder;
        if (node !== member || incarnation > record.incarnation) continue;
        const history = entry.histories.get(instance);
        const isNeeded = record.leaving || this.#isTracked(instance);
        if (
          history &&
          isNeeded &&
          !holder.from &&
          incarnation === record.incarnation &&
          this.#held.has(history)
        )
          continue;
        const { since: _, ...held } = holder;
        const holding: Holding = { instance, ...held };
        const isUnseen = this.#endedUnseen(holding, record, entry);
        const evidence = isUnseen ? 'released' : judge(entry, instance, incarnation);
        if (evidence === 'held' && history) this.#held.add(history);
        if (evidence === 'unknown' || this.#releasing.has(holdingName(holding))) continue;
        if (evidence === 'released') {
          const { arrivals } = this;
          const fresh =
            !holder.arriving ||
            (isUnseen
              ? arrivals.isQuiet(holding)
              : arrivals.isFresh(holding, entry) && !arrivals.needsStop(holding, entry));
          if (fresh && this.#isSettled(holding, entry) && (isUnseen || !this.#isUnlooked(holding, entry)))
            stopped.push(holding);
        } else if (!isNeeded) reported.push(holding);
        else if (incarnation < record.incarnation) moved.push(holding);
        else if (holder.from && history && hasArrived(history)) arrived.push(holding);
      }
    }
    this.#propose({ stopped, moved, reported, arrived }, record);
  }

  /** False for an anonymous instance or a shared role: those have holdings only while no daemon reports them. */
  #isTracked(instance: string): boolean {
    const { facts } = this.#context.replica;
    const { resource, promotedRole } = holdingSubject(instance);
    const placed = facts.primitives.get(resource);
    if (placed === undefined) return true;
    return promotedRole ? placed.singlePromoted : placed.exclusive || placed.single || placed.unique;
  }

  /**
   * True if the member has no record of a holding and will never get one. Such a holding would otherwise block the same
   * service under another name, and the member could never leave.
   */
  #endedUnseen({ instance, incarnation }: Holding, { probed }: MemberRecord, entry: BoardEntry): boolean {
    if (hasRecord(entry, instance)) return false;
    const { state, facts } = this.#context.replica;
    const { resource } = holdingSubject(instance);
    const isConfigured = facts.definitionOf(resource) !== undefined;
    // The machine has booted since. A configured resource is probed first: the boot may have started it.
    if (incarnation < entry.bootSince) return probed || !isConfigured;
    // Snapshots before version 0.10.0 lack deleted definitions. The member probes every instance that it remembers.
    return probed && !isConfigured && state.retired.get(resource) === undefined;
  }

  /**
   * True if the promoted copy may be an instance that the member holds and has no record of, since an operator had it
   * forgotten: the records of other instances say nothing about that one.
   */
  #isUnlooked({ instance, node: member }: Holding, { histories }: BoardEntry): boolean {
    const { resource, promotedRole } = holdingSubject(instance);
    if (!promotedRole) return false;
    const { holdings, holders } = this.#context.replica.state;
    return [...holdings.instancesOf(resource)].some(
      (other) =>
        other !== instance &&
        !histories.has(other) &&
        holders.get(other)?.some(({ node }) => node === member),
    );
  }

  #propose({ stopped, moved, reported, arrived }: Findings, { name, incarnation }: MemberRecord): void {
    const commands: ReplicatedCommand[] = [];
    if (moved.length > 0) {
      // The newer life found it running: it holds it now, and what the older life held is the same copy.
      commands.push({ kind: 'grant', holdings: moved.map((each) => ({ ...each, incarnation })) });
      commands.push({ kind: 'release', holdings: moved, evidence: 'probed' });
    }
    if (arrived.length > 0) {
      commands.push({ kind: 'release', holdings: arrived, evidence: 'probed' });
      commands.push({ kind: 'grant', holdings: arrived.map(({ from: _, ...each }) => each) });
    }
    if (reported.length > 0) commands.push({ kind: 'release', holdings: reported, evidence: 'probed' });
    if (stopped.length > 0) commands.push({ kind: 'release', holdings: stopped, evidence: 'stopped' });
    if (commands.length === 0) return;
    const keys = [...stopped, ...moved, ...reported, ...arrived].map(holdingName);
    for (const key of keys) this.#releasing.add(key);
    this.#context.replica.propose(commands, (outcomes) => {
      for (const key of keys) this.#releasing.delete(key);
      // A stop that was reported meanwhile concerns the holding that this entry has granted.
      if (outcomes !== null && arrived.length + moved.length > 0) this.review(name);
    });
  }

  /** True if no start of an earlier transition can still take effect there. Otherwise a barrier is requested. */
  #isSettled(holding: Holding, entry: BoardEntry): boolean {
    const { resource, promotedRole } = holdingSubject(holding.instance);
    const prefix = promotedRole ? resource : holding.instance;
    if (entry.inFlight.some((key) => key.startsWith(`${prefix}_`) || key.startsWith(`${prefix}:`)))
      return false;
    const transition = this.#dispatched.get(holdingName(holding));
    if (transition === undefined) return true;
    const { obeyed } = entry;
    const { term } = this.#context.replica.consensus;
    if (obeyed.term === term && obeyed.transition > transition) return true;
    this.#awaitingBarrier.add(holding.node);
    return false;
  }
}

/** The name by which holdings are kept: with the instance number where there is one. */
export function instanceOf(resource: NonNullable<GraphAction['resource']>): string {
  return resource.id;
}

/** The member a live migration comes from: it holds the instance together with the target until the end. */
function migrationSource({ operation, onNode, attributes }: GraphAction): string | undefined {
  if (operation === 'migrate_to') return onNode ?? undefined;
  return operation === 'migrate_from' ? attributes.CRM_meta_migrate_source : undefined;
}
