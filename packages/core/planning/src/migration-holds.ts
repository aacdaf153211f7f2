import {
  migrateToOf,
  openMigrations,
  progressOf,
  type ReadOnlyNode,
  type ReportRegistry,
} from '@holdfast/cluster-state';
import { type ActionGraph, type Configuration, ownershipSubject } from '@holdfast/model';
import type { NodeRestriction } from './engine-input/node-restrictions.ts';
import { migrateToIn } from './graph/migration-graph.ts';

/** A live migration that has failed and has left its instance running on the source. */
export interface FailedMigration {
  readonly instance: string;
  readonly source: string;
  readonly target: string;
  /** Identifies the attempt. */
  readonly key: string;
  /** Whether the log shows that no target has anything of the instance. */
  readonly isDecided: boolean;
  readonly isSourceLeaving: boolean;
  readonly prefersAvailability: boolean;
}

/**
 * Restricts the policy engine where it would restart a healthy instance or repeat a failed migration.
 *
 * An instance that is being migrated stays assigned to its target until its source has stopped it. After a failed
 * migration, a transition that would repeat it is computed again with that instance kept in place. Every computation
 * starts without this restriction, so it never prevents a stop or a recovery.
 *
 * The restriction ends once the migration is no longer wanted, and on cleanup.
 */
export class MigrationHolds {
  /** The instances that the newest transition leaves on their source. */
  held: ReadonlyMap<string, FailedMigration> = new Map();
  readonly #context: ReadOnlyNode;
  readonly #reports: ReportRegistry;
  /** The failures, the migrations in progress and the restrictions of the newest computation. */
  #failures: readonly FailedMigration[] = [];
  #pinned: ReadonlyMap<string, string> = new Map();
  #restricted = new Map<string, FailedMigration>();
  /** Failed attempts whose migration was no longer wanted at some point, so that another one is a new request. */
  #withdrawn = new Set<string>();

  constructor(context: ReadOnlyNode, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Starts a computation. */
  begin(): void {
    this.#failures = this.#findFailures();
    this.#withdrawn = new Set(this.#failures.map(({ key }) => key).filter((key) => this.#withdrawn.has(key)));
    this.#restricted = new Map();
    this.#pinned = this.#inProgress();
  }

  /** Returns the bans that confine each instance that is being migrated to its target. */
  bans(configuration: Configuration): NodeRestriction[] {
    if (this.#pinned.size === 0) return [];
    return [...this.#pinned].flatMap(([instance, target]) =>
      configuration.nodes
        .filter(({ name }) => name !== target)
        .map(({ name }) => ({ node: name, kind: 'ban', resource: instance, reason: 'migrating' }) as const),
    );
  }

  /** Returns the failed migrations that the graph repeats, or undefined if it may run. */
  repeatedBy(graph: ActionGraph): ReadonlyMap<string, FailedMigration> | undefined {
    const isFirst = this.#restricted.size === 0;
    const repeated = new Map<string, FailedMigration>();
    for (const failure of this.#failures) {
      const { instance, key, isDecided } = failure;
      if (this.#withdrawn.has(key) || this.#restricted.has(instance)) continue;
      const target = migrateToIn(graph, instance)?.attributes.CRM_meta_migrate_target;
      if (target === undefined) {
        if (isFirst && isDecided) this.#withdrawn.add(key);
      } else if (!isDecided || target === failure.target) repeated.set(instance, failure);
    }
    if (repeated.size === 0) {
      this.held = new Map([...this.#restricted].filter(([, failure]) => !movesCold(failure)));
      return undefined;
    }
    for (const [instance, failure] of repeated) this.#restricted.set(instance, failure);
    return repeated;
  }

  /** Whether the newest computation assumed a migration to be open that has ended since. */
  get hasEnded(): boolean {
    const undecided = this.#failures.filter(({ isDecided }) => !isDecided);
    if (this.#pinned.size + undecided.length === 0) return false;
    const inProgress = this.#inProgress();
    const open = new Map(openMigrations(this.#context.replica.state));
    return (
      [...this.#pinned.keys()].some((instance) => !inProgress.has(instance)) ||
      undecided.some(({ instance }) => !open.has(instance))
    );
  }

  /** Returns the target of each instance that is being sent, or has been sent and awaits the stop on its source. */
  #inProgress(): Map<string, string> {
    const { state, facts } = this.#context.replica;
    const found = new Map<string, string>();
    for (const { instance, target, progress } of this.#attempts(state.ownershipRecords.arriving)) {
      const isExpected = state.owners.get(instance)?.some(({ node }) => node === target);
      const isPresent = state.members.get(target)?.status === 'admitted' && this.#reports.get(target);
      if (
        isExpected &&
        isPresent &&
        (progress === 'sending' || progress === 'sent') &&
        facts.primitives.get(instance)?.exclusive
      )
        found.set(instance, target);
    }
    return found;
  }

  #findFailures(): FailedMigration[] {
    const { state, facts } = this.#context.replica;
    const open = new Map(openMigrations(state));
    return [...this.#attempts(state.owners.keys())]
      .filter(({ progress }) => progress === 'stayed')
      .map(({ instance, source, target, key }) => ({
        instance,
        source,
        target,
        key,
        isDecided: !open.has(instance),
        isSourceLeaving: state.members.get(source)?.leaving === true,
        prefersAvailability: facts.prefersAvailability(instance),
      }));
  }

  /** Yields the migrations of these instances that their owners have on record. */
  *#attempts(instances: Iterable<string>) {
    for (const instance of instances) {
      if (!this.#context.replica.facts.isExclusive(instance)) continue;
      for (const { node: source, incarnation } of this.#context.replica.state.owners.get(instance) ?? []) {
        const history = this.#reports.current(source, incarnation)?.histories.get(instance);
        const { migrateTarget: target, callId } = migrateToOf(history) ?? {};
        if (target === undefined) continue;
        const key = `${instance} ${source} ${incarnation} ${callId}`;
        yield { instance, source, target, key, progress: progressOf(history, target) };
      }
    }
  }
}

/** Returns the restrictions that prevent these failed migrations. */
export function againstRepeating(failures: Iterable<FailedMigration>): NodeRestriction[] {
  return [...failures].map((each) => ({
    node: each.source,
    kind: movesCold(each) ? 'no-migration' : 'keep',
    resource: ownershipSubject(each.instance).resource,
  }));
}

/**
 * Returns true if the instance is stopped and started elsewhere instead. A host that shuts down would take it with it,
 * and a resource that prefers availability may have to leave a service that has failed.
 */
function movesCold({ isDecided, isSourceLeaving, prefersAvailability }: FailedMigration): boolean {
  return isDecided && (isSourceLeaving || prefersAvailability);
}
