import type { OwnRecords, ReadOnlyNode } from '@holdfast/cluster-state';
import {
  type GraphAction,
  instanceSuffixOf,
  isMandatoryDependency,
  OCF,
  OP_STATUS,
  resourceIdOf,
} from '@holdfast/model';
import { type Prerequisite, readStartRules, type StartRules } from '@holdfast/policy-engine';
import { assuming } from './engine-input/cluster-view.ts';
import { asAdmitted, ownView } from './engine-input/own-view.ts';
import { ResourceFamilies } from './graph/independent-part.ts';

interface Failure {
  readonly operation: string;
  readonly intervalMs: number;
  readonly opStatus: number;
  readonly rcCode: number;
}

/** The present state of an instance that may be active on this node. */
export interface LocalInstance {
  readonly id: string;
  /** Undefined while it is in doubt, as during an operation or a restart. */
  readonly role: 'unpromoted' | 'promoted' | undefined;
  /** The result of a monitor that still fails. */
  readonly failure: Failure | undefined;
  /** The last failure in its history, even if that has passed. */
  readonly lastFailure: Pick<Failure, 'operation' | 'intervalMs'> | undefined;
  /** Why rule 15 does not let this node stop and start it, or null. */
  readonly refusal: string | null;
}

export type RestartPlan =
  | { readonly kind: 'steps'; readonly steps: readonly GraphAction[] }
  | { readonly kind: 'refused'; readonly reason: string }
  /** The monitor has `on-fail=ignore`, so the instance counts as running. */
  | { readonly kind: 'ignored' };

const EXCLUSIONS: Readonly<Record<NonNullable<StartRules['exclusion']>, string>> = {
  disabled: 'it is disabled',
  banned: 'it is banned from this node',
  standby: 'this node is in standby',
};

/**
 * Returns the stops and starts, in their order, that restart a failed instance and its dependents on this node (rule
 * 15). They follow from the mandatory orders and the present state. Nothing is placed, so scores, fail counts and the
 * age of a failure play no part.
 *
 * @param stateOf returns the state of the failed instance, or of one that may be active
 */
export function planRestart(
  context: ReadOnlyNode,
  records: OwnRecords,
  failed: string,
  stateOf: (id: string) => LocalInstance,
): RestartPlan {
  const rulesOf = rulesAround(context, records, failed);
  const instances = [...new Set([failed, ...records.slots.possiblyActive()])].flatMap((id) => {
    const rules = rulesOf(id);
    return rules ? { ...stateOf(id), rules } : [];
  });
  const [first] = instances;
  if (first?.id !== failed) return { kind: 'refused', reason: 'it is no longer configured' };
  return reactionOf(first) === 'ignore' ? { kind: 'ignored' } : new Restart(instances, first).plan();
}

/** Reads only the resources that orders connect with the failed one, because this runs on the event loop. */
function rulesAround(context: ReadOnlyNode, { attributes }: OwnRecords, failed: string) {
  const { state } = context.replica;
  const definitions = state.configuration.configuration;
  const constraints = definitions.constraints.filter(
    (each) => each.kind === 'location' || (each.kind === 'order' && isMandatoryDependency(each)),
  );
  const families = new ResourceFamilies({ ...definitions, constraints });
  const family = families.of(failed);
  const configuration = {
    ...definitions,
    resources: definitions.resources.filter(({ id }) => families.of(id) === family),
    constraints: constraints.filter(
      ({ kind, id }) => kind === 'location' || families.ofConstraint(id) === family,
    ),
  };
  const alone = assuming(state, {
    configuration: { ...state.configuration, configuration },
    members: new Map(asAdmitted(context)),
  });
  const withoutHistories = { attributes, slots: { all: () => [], possiblyActive: () => [] } };
  const input = ownView(context, withoutHistories, alone, { fencing: true, drained: undefined });
  return readStartRules(input, context.options.name, { definitions });
}

type Instance = LocalInstance & { readonly rules: StartRules };

class Restart {
  readonly #failed: Instance;
  readonly #instances: readonly Instance[];
  readonly #byResource: ReadonlyMap<string, readonly Instance[]>;
  /** The failed instance and all that must stop before it. */
  readonly #stopped: ReadonlySet<Instance>;
  readonly #started = new Set<Instance>();

  constructor(instances: readonly Instance[], failed: Instance) {
    this.#failed = failed;
    this.#instances = instances;
    this.#byResource = Map.groupBy(instances, ({ id }) => resourceIdOf(id));
    this.#stopped = this.#withDependents(failed);
  }

  plan(): RestartPlan {
    const ordered = this.#providersFirst();
    for (const each of ordered) {
      const reason = whyUntouchable(each) ?? this.#addStart(each);
      if (reason === undefined) continue;
      const subject = each === this.#failed ? '' : `${each.id} would have to be restarted too, but `;
      return { kind: 'refused', reason: `${subject}${reason}` };
    }
    const stops = ordered.toReversed().map(({ rules }) => rules.action('stop'));
    return {
      kind: 'steps',
      steps: [...stops, ...[...this.#started].map(({ rules }) => rules.action('start'))],
    };
  }

  /**
   * Plans the start of an instance, or returns why the whole restart is refused. A dependent that may not start is left
   * stopped, as by a leader, unless it works and only this node's ignorance of the others keeps it from starting.
   */
  #addStart(instance: Instance): string | undefined {
    const unmet = prerequisitesOf(instance).find((each) => !this.#isMet(instance, each));
    const own = whyNotStarted(instance);
    if (own === undefined && unmet === undefined) {
      this.#started.add(instance);
      return undefined;
    }
    const absent = prerequisitesOf(instance).find((each) => !this.#isMet(instance, each, () => true));
    if (instance === this.#failed) return own ?? (unmet && describe(unmet));
    return absent && own === undefined && isWorking(instance) ? describe(absent) : undefined;
  }

  #isMet(
    dependent: Instance,
    prerequisite: Prerequisite,
    serves = (each: Instance) =>
      this.#serves(each) && (!prerequisite.needsPromoted || each.role === 'promoted'),
  ): boolean {
    const isThere = (id: string) => this.#instancesOf(id, dependent, prerequisite).some(serves);
    return prerequisite.alternatives.filter((ids) => ids.every(isThere)).length >= prerequisite.required;
  }

  /** Returns whether a provider runs when its dependents start, on top of local providers that run too. */
  #serves(provider: Instance, above: readonly Instance[] = []): boolean {
    if (this.#stopped.has(provider)) return this.#started.has(provider);
    if (!isWorking(provider) || provider.rules.exclusion !== undefined) return false;
    const path = [...above, provider];
    return prerequisitesOf(provider).every(
      (each) =>
        !each.isSymmetrical ||
        !this.#isMet(provider, each, () => true) ||
        this.#isMet(provider, each, (below) => path.includes(below) || this.#serves(below, path)),
    );
  }

  #instancesOf(resource: string, dependent: Instance, { isInGroup }: Prerequisite): readonly Instance[] {
    const all = this.#byResource.get(resource) ?? [];
    return isInGroup ? all.filter(({ id }) => instanceSuffixOf(id) === instanceSuffixOf(dependent.id)) : all;
  }

  #providersOf(dependent: Instance, prerequisites = prerequisitesOf(dependent)): Instance[] {
    return prerequisites.flatMap((each) =>
      each.alternatives.flat().flatMap((id) => this.#instancesOf(id, dependent, each)),
    );
  }

  #withDependents(failed: Instance): Set<Instance> {
    const edges = this.#instances.flatMap((dependent) => {
      const binding = prerequisitesOf(dependent).filter(({ isSymmetrical }) => isSymmetrical);
      return this.#providersOf(dependent, binding).map((provider) => ({ provider, dependent }));
    });
    const byProvider = Map.groupBy(edges, ({ provider }) => provider);
    const found = new Set([failed]);
    for (const each of found) for (const { dependent } of byProvider.get(each) ?? []) found.add(dependent);
    return found;
  }

  #providersFirst(): Instance[] {
    const ordered: Instance[] = [];
    const open = new Set(this.#stopped);
    const visit = (instance: Instance) => {
      if (!open.delete(instance)) return;
      this.#providersOf(instance).forEach(visit);
      ordered.push(instance);
    };
    this.#stopped.forEach(visit);
    return ordered;
  }
}

function prerequisitesOf({ rules, role }: Instance): readonly Prerequisite[] {
  return rules.prerequisites.filter(({ isForPromotion }) => !isForPromotion || role !== 'unpromoted');
}

function describe({ alternatives, needsPromoted }: Prerequisite): string {
  const state = needsPromoted ? 'promoted' : 'running';
  return `it starts after ${alternatives.flat().join(', ')}, which must be ${state} on this node`;
}

/** Returns the reaction to the present failure of an instance. An agent that cannot run can confirm no stop. */
function reactionOf({ failure, rules }: Instance): ReturnType<StartRules['onFail']> | undefined {
  if (failure === undefined) return undefined;
  const cannotRun = failure.opStatus === OP_STATUS.invalid || failure.opStatus === OP_STATUS.noSecrets;
  return cannotRun ? 'block' : rules.onFail(failure.operation, failure.intervalMs);
}

function isWorking(instance: Instance): boolean {
  return instance.role !== undefined && (reactionOf(instance) ?? 'ignore') === 'ignore';
}

/** Returns why an instance may not even be stopped. */
function whyUntouchable(instance: Instance): string | undefined {
  const { refusal, rules, lastFailure } = instance;
  if (refusal !== null) return refusal;
  if (rules.needsNotifications) return 'only a leader can notify its other instances';
  // A block lasts until a cleanup, even if the monitor passes again.
  const wasBlocked = lastFailure && rules.onFail(lastFailure.operation, lastFailure.intervalMs) === 'block';
  return wasBlocked || reactionOf(instance) === 'block' ? 'a failure has blocked it' : undefined;
}

function whyNotStarted(instance: Instance): string | undefined {
  const { rules, failure } = instance;
  if (rules.exclusion !== undefined) return EXCLUSIONS[rules.exclusion];
  const reaction = reactionOf(instance);
  if (failure === undefined || reaction === 'ignore') return undefined;
  if (reaction !== 'restart') return `its monitor has on-fail=${reaction}`;
  const isHard = failure.rcCode >= OCF.invalidParameter && failure.rcCode <= OCF.notConfigured;
  return isHard ? `its monitor exits with ${failure.rcCode}, so a start would fail` : undefined;
}
