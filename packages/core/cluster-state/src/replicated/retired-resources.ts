import {
  bundleOfPart,
  type Configuration,
  ConfigurationFacts,
  type Definition,
  type Resource,
} from '@holdfast/model';
import type { OwnershipRecord } from '@holdfast/protocol/log';
import { isAbsent, type NodeRecord } from './node-record.ts';
import type { OwnershipRecords } from './ownership-records.ts';
import { entriesOf, narrowed, type Retired, type Retirement, retire } from './retirement.ts';
import { definitionsOf, serviceKeys, strongKeys } from './service-identity.ts';

/**
 * Limits on the retained definitions that have no owner. Such definitions are kept because a grant may be committed
 * just after the deletion, and because an older leader records no owners of anonymous instances. A definition with an
 * owner is always kept.
 */
const UNHELD = { retirements: 32, definitions: 500 } as const;

/** Lowest feature level at which a stop ends an owner's hold on a superseded definition. */
export const STOPPED_HOLDER_LEVEL = 11;

/** The parts of the replicated state that show which nodes may still run a definition. */
export interface Ownership {
  readonly ownershipRecords: OwnershipRecords;
  readonly members: ReadonlyMap<string, NodeRecord>;
}

/**
 * The last definitions of deleted resources, kept for as long as their instances may be active. Dependents stop before
 * those instances, and the same service under another name does not start until the instances have stopped. The start
 * gate reads these definitions, so they are part of the snapshot (rule 22).
 */
export class RetiredResources {
  /** Oldest first. */
  #retirements: readonly Retirement[] = [];
  /** The definitions whose ids are not configured. */
  #deleted = new Map<string, Retired>();

  get size(): number {
    return this.#deleted.size;
  }

  /** Returns the deleted definition of a primitive or bundle. A bundle is also found by a container or IP id. */
  get(resource: string): Retired | undefined {
    const own = this.#deleted.get(resource);
    if (own || this.#deleted.size === 0) return own;
    const bundle = this.#deleted.get(bundleOfPart(resource) ?? '');
    return bundle?.definition.kind === 'bundle' ? bundle : undefined;
  }

  entries(): IterableIterator<[string, Retired]> {
    return this.#deleted.entries();
  }

  /** Yields every removed definition that may still be active, with its ownership records. */
  *held(ownershipRecords: OwnershipRecords): Generator<readonly [Retired, readonly OwnershipRecord[]]> {
    for (const retirement of this.#retirements)
      for (const retired of entriesOf(retirement)) {
        const all = ownershipRecordsOf(retired, ownershipRecords);
        if (all.length > 0) yield [retired, all];
      }
  }

  /** Updates the retired definitions for a configuration change. */
  update(before: Configuration, after: Configuration, ownership: Ownership): void {
    if (before.resources === after.resources && before.templates === after.templates) return;
    const [old, present] = [new Set(before.resources), new Set(after.resources)];
    const changed = after.resources.filter((each) => !old.has(each)).flatMap(definitionsOf);
    const named = new Map(changed.map((each) => [each.id, each]));
    const isAway = (definition: Definition) => absentOwners(definition, ownership).length > 0;
    const facts = new ConfigurationFacts(before);
    // An absent owner cannot stop the instance first, so a mere resemblance blocks a new resource.
    const blocksSimilar = (definition: Definition) =>
      absentOwners(definition, ownership).some(({ instance }) => Number.isFinite(facts.limitOf(instance)));
    const deleted = withTops(before.resources.filter((top) => !present.has(top)))
      .filter(({ definition }) => !named.has(definition.id))
      .map((each) => ({
        ...each,
        keys: (blocksSimilar(each.definition) ? serviceKeys : strongKeys)(before, each.definition.id),
      }));
    // A template or a referenced block can redefine a resource whose own text is unchanged.
    const redefined = withTops(hasAbsentOwner(ownership) ? before.resources : [])
      .filter(({ definition, top }) => (present.has(top) || named.has(definition.id)) && isAway(definition))
      .map((each) => ({ ...each, keys: strongKeys(before, each.definition.id) }))
      .filter(({ definition, keys }) => keys.some((key) => !serviceKeys(after, definition.id).includes(key)));
    const next = this.#retirements.flatMap((each) => withoutReusedIds(each, named, ownership));
    if (redefined.length > 0) next.push(superseded(retire(before, redefined), ownership));
    if (deleted.length > 0) next.push(retire(before, deleted));
    const kept = pruned(next, ownership.ownershipRecords);
    const known = this.#retirements;
    if (kept.length !== known.length || kept.some((each, at) => each !== known[at])) this.restore(kept);
  }

  /** Records confirmed stops. If such an owner starts the instance again, it does so with the present definition. */
  stopped(records: readonly OwnershipRecord[]): void {
    const hasStopped = (holder: OwnershipRecord) => records.some((each) => isSame(each, holder));
    this.#retirements = this.#retirements.map((each) =>
      each.holders?.some(hasStopped)
        ? { ...each, holders: each.holders.filter((holder) => !hasStopped(holder)) }
        : each,
    );
  }

  /** Returns a copy as it would be after a change, for a preview. */
  after(before: Configuration, after: Configuration, ownership: Ownership): RetiredResources {
    const next = new RetiredResources();
    next.restore(this.#retirements);
    next.update(before, after, ownership);
    return next;
  }

  /** Restores the retirements from a snapshot. Snapshots before version 0.10.0 have none. */
  restore(retirements: readonly Retirement[] = []): void {
    this.#retirements = retirements;
    const deleted = retirements.filter(({ holders }) => holders === undefined).flatMap(entriesOf);
    this.#deleted = new Map(deleted.map((each) => [each.definition.id, each]));
  }

  toSnapshot(): { readonly retired?: readonly Retirement[] } {
    return this.#retirements.length > 0 ? { retired: this.#retirements } : {};
  }
}

function withTops(resources: readonly Resource[]): Pick<Retired, 'definition' | 'top'>[] {
  return resources.flatMap((top) => definitionsOf(top).map((definition) => ({ definition, top })));
}

function ownershipRecordsOf(
  { definition, retirement: { holders: owners } }: Retired,
  ownershipRecords: OwnershipRecords,
): OwnershipRecord[] {
  const all = ownershipRecords.of(definition);
  if (owners === undefined) return all;
  return all.filter((record) => owners.some((each) => isSame(each, record)));
}

function isSame(a: OwnershipRecord, b: OwnershipRecord): boolean {
  return a.instance === b.instance && a.node === b.node && a.incarnation === b.incarnation;
}

function absentOwners(definition: Definition, { ownershipRecords, members }: Ownership): OwnershipRecord[] {
  return ownershipRecords.of(definition).filter((holder) => isAbsent(members, holder));
}

function hasAbsentOwner({ ownershipRecords, members }: Ownership): boolean {
  for (const owners of ownershipRecords.owners.values())
    if (owners.some((each) => isAbsent(members, each))) return true;
  return false;
}

function superseded(retirement: Retirement, ownership: Ownership): Retirement {
  const owners = entriesOf(retirement).flatMap(({ definition }) => absentOwners(definition, ownership));
  return { ...retirement, holders: owners };
}

/** Splits off the deleted definitions whose ids are configured again. Only absent owners can still run those. */
function withoutReusedIds(
  retirement: Retirement,
  named: ReadonlyMap<string, unknown>,
  ownership: Ownership,
): Retirement[] {
  const reused = retirement.holders ? [] : retirement.ids.filter((id) => named.has(id));
  if (reused.length === 0) return [retirement];
  const rest = retirement.ids.filter((id) => !named.has(id));
  return [superseded(narrowed(retirement, reused), ownership), narrowed(retirement, rest)];
}

/** Drops the definitions that have no owner, except for the most recently deleted ones. */
function pruned(retirements: readonly Retirement[], ownershipRecords: OwnershipRecords): Retirement[] {
  const kept: Retirement[] = [];
  let room: number = UNHELD.definitions;
  for (const retirement of retirements.toReversed()) {
    const isRecent = retirement.holders === undefined && kept.length < UNHELD.retirements;
    if (isRecent && retirement.ids.length <= room) {
      room -= retirement.ids.length;
      if (retirement.ids.length > 0) kept.push(retirement);
      continue;
    }
    const ids = entriesOf(retirement)
      .filter((each) => ownershipRecordsOf(each, ownershipRecords).length > 0 || (isRecent && room-- > 0))
      .map(({ definition }) => definition.id);
    if (ids.length > 0) kept.push(narrowed(retirement, ids));
  }
  return kept.reverse();
}
