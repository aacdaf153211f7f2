import {
  assessOwnership,
  hasArrived,
  hasRecord,
  isLimited,
  mayBeRenamedTo,
  type NodeRecord,
  type ReportedState,
  type ReportRegistry,
  serviceKeys,
  withAgentOf,
} from '@holdfast/cluster-state';
import { type GraphAction, ownershipSubject, type ResourceHistory } from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { OwnershipRecord, ReplicatedCommand } from '@holdfast/protocol/log';
import type { Uses } from '../../node-context.ts';
import { assessReportedStop } from '../../permissions/may-release.ts';
import { requiredOwnership, rivalsOf } from '../../permissions/may-start.ts';
import type { ActiveTransitions } from '../transitions/active-transitions.ts';
import { MigrationTargets, ownershipRecordName } from './migration-targets.ts';
import { PreviousOwners } from './previous-owners.ts';

type Context = Uses<'timing' | 'timers' | 'outbox' | 'replica' | 'maintenanceScope' | 'nowMs'>;

/** Operations that make a resource active somewhere and so need a grant in the log first (S2). */
const NEEDS_GRANT: ReadonlySet<string> = new Set(['start', 'migrate_to', 'migrate_from', 'promote']);

/** The two steps of a live migration. The target may receive the service without running any operation itself. */
const MIGRATING: ReadonlySet<string> = new Set(['migrate_to', 'migrate_from']);
const ARRIVING = { arriving: true } as const;

/** The changes to ownership records that one node's reports call for. */
interface Findings {
  readonly stopped: readonly OwnershipRecord[];
  /** Records of an earlier incarnation whose instance the current one has found running. */
  readonly moved: readonly OwnershipRecord[];
  /** Records whose live migration is complete. */
  readonly arrived: readonly OwnershipRecord[];
}

/** Maintains the log's records of which node may run each instance, and checks starts against them. */
export class OwnershipTracker {
  readonly arrivals: MigrationTargets;
  readonly previous: PreviousOwners;
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #current: ActiveTransitions;
  /** Per ownership record name, the last transition that dispatched a start for it. */
  readonly #dispatched = new Map<string, number>();
  /** Ownership records whose release is in flight. The value is false if the same entry grants the instance again. */
  readonly #releasing = new Map<string, boolean>();
  /** Nodes with an ownership record that is kept only because a start from an earlier transition could still arrive. */
  readonly #awaitingBarrier = new Set<string>();
  /** Cache of histories known to show an active instance. Hundreds are unchanged from one report to the next. */
  readonly #held = new WeakSet<ResourceHistory>();
  #reviewed = '';

  constructor(context: Context, reports: ReportRegistry, current: ActiveTransitions) {
    this.#context = context;
    this.#reports = reports;
    this.#current = current;
    this.previous = new PreviousOwners(context, reports);
    this.arrivals = new MigrationTargets(context, { reports, current, dispatched: this.#dispatched });
  }

  advance(): void {
    const { state } = this.#context.replica;
    // Whether an owned instance will ever be probed depends on the configuration and on the node records.
    const basis = `${state.configIndex} ${state.nodeVersion}`;
    if (basis !== this.#reviewed) for (const member of state.members.keys()) this.review(member);
    this.#reviewed = basis;
    for (const member of this.arrivals.advance()) this.review(member);
    this.sendBarriers();
  }

  /**
   * Sends the barriers that rule out a delayed start on a node for which no later transition has an action. A barrier
   * also cancels the commands of transitions in progress, so it waits until those have finished.
   */
  sendBarriers(): void {
    if (this.#current.walks.length > 0) return;
    for (const member of this.#awaitingBarrier) this.#current.barrier(member);
    this.#awaitingBarrier.clear();
  }

  /** Returns the ownership record that must be committed before this action, or undefined if it needs none. */
  ownershipRecordFor(action: GraphAction, node: string): OwnershipRecord | undefined {
    if (!NEEDS_GRANT.has(action.operation)) return undefined;
    const { facts, state } = this.#context.replica;
    const { members } = state;
    const instance = requiredOwnership(action);
    if (instance === undefined) return undefined;
    const owner =
      action.operation === 'migrate_to' ? (action.attributes.CRM_meta_migrate_target ?? node) : node;
    const on = (name: string) => ({ node: name, incarnation: members.get(name)?.incarnation ?? 0 });
    const from = action.operation === 'migrate_to' ? { from: on(node) } : {};
    const isArriving = MIGRATING.has(action.operation) && facts.isExclusive(instance);
    return { instance, ...on(owner), ...(isArriving ? { ...ARRIVING, ...from } : {}) };
  }

  isGranted(ownershipRecord: OwnershipRecord): boolean {
    // A release in flight would revoke this grant, as when one transition stops and starts an instance on a node.
    if (this.#releasing.has(ownershipRecordName(ownershipRecord))) return false;
    const owners = this.#context.replica.state.owners.get(ownershipRecord.instance) ?? [];
    return owners.some(
      ({ node, incarnation, arriving, from }) =>
        node === ownershipRecord.node &&
        incarnation === ownershipRecord.incarnation &&
        (arriving || !ownershipRecord.arriving) &&
        (!ownershipRecord.from ||
          (from?.node === ownershipRecord.from.node &&
            from.incarnation === ownershipRecord.from.incarnation)),
    );
  }

  /**
   * The start gate, independent of the policy engine. Returns the other owners that may still run the instance
   * according to the log. Any such owner forbids the start.
   */
  rivals(action: GraphAction, ownershipRecord: OwnershipRecord): OwnershipRecord[] {
    const { state, facts } = this.#context.replica;
    return [
      ...rivalsOf(state, facts, ownershipRecord, migrationSource(action)),
      ...this.#rivalsByReport(ownershipRecord),
    ];
  }

  /**
   * Returns conflicting owners that only node reports reveal. A resource whose agent was changed while unmanaged still
   * runs with the previous agent. Once that resource is deleted, another one with the previous agent may be the same
   * service.
   */
  #rivalsByReport(wanted: OwnershipRecord): OwnershipRecord[] {
    const { state, facts } = this.#context.replica;
    const successor = facts.definitionOf(ownershipSubject(wanted.instance).resource);
    if (successor?.kind !== 'primitive' || !isLimited(state, facts, wanted.instance)) return [];
    const rivals: OwnershipRecord[] = [];
    for (const [former, held] of state.retired.held(state.ownershipRecords)) {
      const { definition } = former;
      if (definition.kind !== 'primitive' || definition.type === successor.type) continue;
      const started = { ...former, keys: former.keys.map((key) => withAgentOf(successor, key)) };
      if (
        !mayBeRenamedTo(started, successor.id, serviceKeys(state.configuration.configuration, successor.id))
      )
        continue;
      const typeOn = ({ node, instance }: OwnershipRecord) =>
        this.#reports.get(node)?.histories.get(instance)?.type;
      rivals.push(...held.filter((each) => typeOn(each) === successor.type));
    }
    return rivals;
  }

  isReleasing(ownershipRecord: OwnershipRecord): boolean {
    return this.#releasing.has(ownershipRecordName(ownershipRecord));
  }

  /** Returns true if an entry in flight ends this node's ownership, rather than renewing its record. */
  isEnding(ownershipRecord: OwnershipRecord): boolean {
    return this.#releasing.get(ownershipRecordName(ownershipRecord)) === true;
  }

  /**
   * Returns true if the node's history of this resource is the only evidence that can release its ownership record,
   * e.g. after a refused start of a resource that was later deleted. Without that history the service could never start
   * again.
   */
  needsHistory({ resource: about }: GraphAction, member: string): boolean {
    if (!about) return false;
    const own = instanceOf(about);
    const { ownershipRecords, owners } = this.#context.replica.state;
    return [...ownershipRecords.instancesOf(ownershipSubject(own).resource)].some((instance) => {
      if (!ownershipSubject(instance).promotedRole && own !== instance) return false;
      return owners
        .get(instance)
        ?.some(
          (each) => each.node === member && !this.#releasing.has(ownershipRecordName({ instance, ...each })),
        );
    });
  }

  /** Records a dispatched start. The node's reports prove a stop only once the node has obeyed a later transition. */
  noteDispatch(ownershipRecord: OwnershipRecord, transition: number): void {
    this.#dispatched.set(ownershipRecordName(ownershipRecord), transition);
  }

  /** Proposes the releases and corrections of ownership records that this node's reports justify. */
  review(member: string): void {
    const { replica } = this.#context;
    const record = replica.state.members.get(member);
    if (record?.status !== 'admitted') return;
    const entry = this.#reports.current(member, record.incarnation);
    if (!entry) return;
    this.#awaitingBarrier.delete(member);
    const stopped: OwnershipRecord[] = [];
    const moved: OwnershipRecord[] = [];
    const arrived: OwnershipRecord[] = [];
    for (const instance of replica.state.ownershipRecords.heldAt(member)) {
      for (const owner of replica.state.owners.get(instance) ?? []) {
        const { node, incarnation } = owner;
        if (node !== member || incarnation > record.incarnation) continue;
        const history = entry.histories.get(instance);
        if (history && !owner.from && incarnation === record.incarnation && this.#held.has(history)) continue;
        const { since: _, ...held } = owner;
        const ownershipRecord: OwnershipRecord = { instance, ...held };
        const isUnseen = this.#stoppedUnobserved(ownershipRecord, record, entry);
        const evidence = isUnseen ? 'released' : assessOwnership(entry, instance, incarnation);
        if (evidence === 'held' && history) this.#held.add(history);
        if (evidence === 'unknown' || this.#releasing.has(ownershipRecordName(ownershipRecord))) continue;
        if (evidence === 'released') {
          const { arrivals } = this;
          const fresh =
            !owner.arriving ||
            (isUnseen
              ? arrivals.isQuiet(ownershipRecord)
              : arrivals.isFresh(ownershipRecord, entry) && !arrivals.needsStop(ownershipRecord, entry));
          if (
            fresh &&
            this.#isSettled(ownershipRecord, entry) &&
            (isUnseen || !this.#hasUnprobedInstance(ownershipRecord, entry))
          )
            stopped.push(ownershipRecord);
        } else if (incarnation < record.incarnation) moved.push(ownershipRecord);
        else if (
          owner.from &&
          history &&
          (hasArrived(history) || this.arrivals.hasTakenOver(ownershipRecord, entry))
        )
          arrived.push(ownershipRecord);
      }
    }
    this.#propose({ stopped, moved, arrived }, record);
  }

  /**
   * Returns true if the node has no history for an ownership record and will never get one. Unless released, the record
   * would block the same service under another name, and the node could never leave.
   */
  #stoppedUnobserved(
    { instance, incarnation }: OwnershipRecord,
    { probed }: NodeRecord,
    entry: ReportedState,
  ): boolean {
    if (hasRecord(entry, instance)) return false;
    const { state, facts } = this.#context.replica;
    const { resource } = ownershipSubject(instance);
    const isConfigured = facts.definitionOf(resource) !== undefined;
    // The host has booted since the grant. A configured resource is probed first, as the boot may have started it.
    if (incarnation < entry.bootSince) return probed || !isConfigured;
    // The definition is gone (snapshots before 0.10.0 omit deleted ones), and a probed node has probed all that it
    // remembers.
    return probed && !isConfigured && state.retired.get(resource) === undefined;
  }

  /**
   * Returns true if the promoted instance may be one that the node owns but has no history for, because an operator
   * cleared it. The histories of the other instances prove nothing about that one.
   */
  #hasUnprobedInstance({ instance, node: member }: OwnershipRecord, { histories }: ReportedState): boolean {
    const { resource, promotedRole } = ownershipSubject(instance);
    if (!promotedRole) return false;
    const { ownershipRecords, owners } = this.#context.replica.state;
    return [...ownershipRecords.instancesOf(resource)].some(
      (other) =>
        other !== instance && !histories.has(other) && owners.get(other)?.some(({ node }) => node === member),
    );
  }

  #propose({ stopped, moved, arrived }: Findings, { name, incarnation }: NodeRecord): void {
    const isOwn = (each: OwnershipRecord) => each.node === name && each.incarnation <= incarnation;
    assert(
      [stopped, moved, arrived].flat().every(isOwn),
      'a report proves nothing about another node (rule 28)',
      { name },
    );
    const commands: ReplicatedCommand[] = [];
    if (moved.length > 0) {
      // The newer incarnation found the same instance running, so ownership passes to it.
      commands.push({ kind: 'grant', holdings: moved.map((each) => ({ ...each, incarnation })) });
      commands.push({ kind: 'release', holdings: moved, evidence: 'probed' });
    }
    if (arrived.length > 0) {
      commands.push({ kind: 'release', holdings: arrived, evidence: 'probed' });
      commands.push({ kind: 'grant', holdings: arrived.map(({ from: _, ...each }) => each) });
    }
    if (stopped.length > 0) commands.push({ kind: 'release', holdings: stopped, evidence: 'stopped' });
    if (commands.length === 0) return;
    const keys = [...stopped, ...moved, ...arrived].map(ownershipRecordName);
    assert(
      !keys.some((key) => this.#releasing.has(key)),
      'a record must have one release in flight at most',
      { keys },
    );
    for (const key of keys) this.#releasing.set(key, false);
    for (const each of stopped) this.#releasing.set(ownershipRecordName(each), true);
    this.#context.replica.propose(commands, (outcomes) => {
      for (const key of keys) this.#releasing.delete(key);
      // Review again, because a stop that was reported meanwhile applies to the ownership record just granted.
      if (outcomes !== null && arrived.length + moved.length > 0) this.review(name);
    });
  }

  /** Whether no earlier start can still take effect on the node. Requests a barrier if a start may be in transit. */
  #isSettled(ownershipRecord: OwnershipRecord, entry: ReportedState): boolean {
    const transition = this.#dispatched.get(ownershipRecordName(ownershipRecord));
    const { term } = this.#context.replica.consensus;
    const stop = assessReportedStop(
      entry,
      ownershipRecord.instance,
      transition === undefined ? undefined : { term, transition },
    );
    if (stop === 'unordered') this.#awaitingBarrier.add(ownershipRecord.node);
    return stop === 'final';
  }
}

/** Returns the name under which ownership is recorded, including the instance number if there is one. */
export function instanceOf(resource: NonNullable<GraphAction['resource']>): string {
  return resource.id;
}

/** Returns the source node of a live migration, which co-owns the instance with the target until completion. */
function migrationSource({ operation, onNode, attributes }: GraphAction): string | undefined {
  if (operation === 'migrate_to') return onNode ?? undefined;
  return operation === 'migrate_from' ? attributes.CRM_meta_migrate_source : undefined;
}
