import { parseBoolean } from '../values/boolean.ts';
import type { AttributeBlock } from './attributes.ts';
import { type OptionName, type OptionValue, optionValue, RENAMED_OPTIONS } from './cluster-options.ts';
import type { Configuration } from './configuration.ts';
import type { Bundle, Clone, Primitive, Resource } from './resource.ts';
import { type BlockById, resourceBlocks, unconditionalBlocks } from './unconditional-blocks.ts';

/** A resource that a node can own: a primitive, or a bundle with its containers and virtual IPs. */
export type Definition = Primitive | Bundle;

/** The pattern of what follows the id of a bundle in the ids of its containers and virtual IPs. */
export const BUNDLE_PART_SUFFIX = '-(?:(?:docker|podman|rkt)-\\d+|ip-[\\d.]+)';
const BUNDLE_PART = new RegExp(`^(.+)${BUNDLE_PART_SUFFIX}$`);

/** Returns the bundle to which a container or virtual IP with this id would belong. */
export function bundleOfPart(resource: string): string | undefined {
  return BUNDLE_PART.exec(resource)?.[1];
}

/** A primitive with its enclosing groups, clones and bundles, outermost first. */
export interface PlacedPrimitive {
  readonly primitive: Primitive;
  readonly parents: readonly string[];
  readonly exclusive: boolean;
  readonly unique: boolean;
  /** Whether it belongs to a promotable clone that allows only one promoted instance. */
  readonly singlePromoted: boolean;
  /** Whether it belongs to a clone that sets `clone-max`. */
  readonly limited: boolean;
  /** Whether it belongs to an anonymous clone with `clone-max=1`, and so may run on only one node at a time. */
  readonly single: boolean;
}

/** Lowest feature level at which every leader records ownership of the instance of a clone with `clone-max=1`. */
export const SINGLE_INSTANCE_OWNERS_LEVEL = 7;

const PROMOTED_SUFFIX = '#promoted';

/** Returns the name under which ownership of a resource's promoted role is recorded. */
export function promotedHolding(resource: string): string {
  return `${resource}${PROMOTED_SUFFIX}`;
}

/** Splits an ownership name into the resource id (without instance number) and a flag for the promoted role. */
export function holdingSubject(holding: string): {
  readonly resource: string;
  readonly promotedRole: boolean;
} {
  const promotedRole = holding.endsWith(PROMOTED_SUFFIX);
  const instance = promotedRole ? holding.slice(0, -PROMOTED_SUFFIX.length) : holding;
  return { resource: instance.replace(/:\d+$/, ''), promotedRole };
}

/**
 * The facts that a node derives from a configuration without the policy engine. An instance is created for every
 * change, so the facts are computed lazily: frequent changes to unrelated entities must stay cheap.
 */
export class ConfigurationFacts {
  readonly #configuration: Configuration;
  #placed: ReadonlyMap<string, PlacedPrimitive> | undefined;
  #bundleById: ReadonlyMap<string, Bundle> | undefined;
  #named: ReadonlyMap<string, string> | undefined;
  /** Cache of parsed options, because some of them are read very often. */
  #values = new Map<OptionName, unknown>();

  /** @param before the facts of the previous configuration, whose caches are reused for unchanged parts */
  constructor(configuration: Configuration, before?: ConfigurationFacts) {
    this.#configuration = configuration;
    if (before === undefined) return;
    if (before.#configuration.resources === configuration.resources) this.#placed = before.#placed;
    if (before.#configuration.options !== configuration.options) return;
    this.#named = before.#named;
    this.#values = before.#values;
  }

  /** All primitives by id, including those in groups, clones and bundles. */
  get primitives(): ReadonlyMap<string, PlacedPrimitive> {
    if (this.#placed === undefined) {
      const placed = new Map<string, PlacedPrimitive>();
      const blockById = resourceBlocks(this.#configuration);
      for (const resource of this.#configuration.resources)
        place(placed, { resource, parents: [], kind: PLAIN, blockById });
      this.#placed = placed;
    }
    return this.#placed;
  }

  get #bundles(): ReadonlyMap<string, Bundle> {
    this.#bundleById ??= new Map(
      this.#configuration.resources.filter((each) => each.kind === 'bundle').map((each) => [each.id, each]),
    );
    return this.#bundleById;
  }

  /** Returns the primitive with this id, or the bundle to which this container or virtual IP belongs. */
  definitionOf(resource: string): Definition | undefined {
    return this.primitives.get(resource)?.primitive ?? this.#bundles.get(bundleOfPart(resource) ?? '');
  }

  /** Yields all primitives and bundles. */
  *definitions(): Generator<Definition> {
    for (const { primitive } of this.primitives.values()) yield primitive;
    yield* this.#bundles.values();
  }

  /** True if an instance on one node never prevents an instance on another node. */
  runsEverywhere(resource: string): boolean {
    const placed = this.primitives.get(resource);
    return placed !== undefined && !placed.exclusive && !placed.unique && !placed.limited;
  }

  /** Returns a cluster option by its current name. */
  option(name: string): string | undefined {
    this.#named ??= optionsByName(this.#configuration.options);
    return this.#named.get(name);
  }

  /**
   * The `unsafe-recovery` settings as a comparable string: the delay after which an isolated node stops its resources.
   * Null if recovery without fencing is off or the cluster is in maintenance mode.
   */
  get unsafeRecoverySettings(): string | null {
    if (this.value('maintenance-mode')) return null;
    return this.value('unsafe-recovery') ? `${this.value('no-quorum-delay') ?? 0}` : null;
  }

  /** The parsed value of a cluster option, or its default. Durations are milliseconds. */
  value<N extends OptionName>(name: N): OptionValue<N> {
    if (!this.#values.has(name)) this.#values.set(name, optionValue(name, this.option(name)));
    return this.#values.get(name) as OptionValue<N>;
  }

  /** Returns true if this instance may be active on at most one node (S1). */
  isExclusive(instance: string): boolean {
    const known = this.primitives.get(instance) ?? this.primitives.get(instance.replace(/:\d+$/, ''));
    if (!known) return !instance.includes(':');
    return known.exclusive || known.single || (known.unique && instance.includes(':'));
  }

  /**
   * Returns the ownership name of an instance's promoted role if only one may be promoted, otherwise undefined. A
   * database primary is as exclusive as a primitive, although its clone runs on every node.
   */
  promotedRole(instance: string): string | undefined {
    const base = instance.replace(/:\d+$/, '');
    return this.primitives.get(base)?.singlePromoted ? promotedHolding(base) : undefined;
  }
}

function optionsByName(blocks: Configuration['options']): ReadonlyMap<string, string> {
  const options = new Map<string, string>();
  for (const { pairs } of unconditionalBlocks(blocks, { firstId: 'cib-bootstrap-options' })) {
    for (const { name, value } of pairs) {
      if (name === undefined || value === undefined) continue;
      if (!options.has(name)) options.set(name, value);
    }
  }
  // As in the policy engine, an old name counts only if the current name is not set.
  for (const [old, current] of RENAMED_OPTIONS) {
    const value = options.get(old);
    if (value !== undefined && !options.has(current)) options.set(current, value);
  }
  return options;
}

type InstanceKind = Pick<PlacedPrimitive, 'exclusive' | 'unique' | 'singlePromoted' | 'limited' | 'single'>;

const PLAIN: InstanceKind = {
  exclusive: true,
  unique: false,
  singlePromoted: false,
  limited: false,
  single: false,
};

interface Place {
  readonly resource: Resource;
  readonly parents: readonly string[];
  readonly kind: InstanceKind;
  readonly blockById: BlockById;
}

function place(placed: Map<string, PlacedPrimitive>, at: Place): void {
  const { resource, kind } = at;
  const parents = resource.kind === 'primitive' ? at.parents : [...at.parents, resource.id];
  switch (resource.kind) {
    case 'primitive': {
      const exclusive = kind.exclusive && resource.class !== 'stonith';
      const single = kind.single && resource.class !== 'stonith';
      placed.set(resource.id, { primitive: resource, parents, ...kind, exclusive, single });
      return;
    }
    case 'group':
      for (const member of resource.members) place(placed, { ...at, resource: member, parents });
      return;
    case 'clone':
      place(placed, { ...at, resource: resource.child, parents, kind: cloneKind(resource, at.blockById) });
      return;
    case 'bundle':
      if (resource.child)
        place(placed, { ...at, resource: resource.child, parents, kind: bundleKind(resource) });
  }
}

function bundleKind({ container: { attributes } }: Bundle): InstanceKind {
  const singlePromoted = Number(attributes['promoted-max'] ?? attributes['masters']) === 1;
  return { exclusive: false, unique: false, singlePromoted, limited: false, single: false };
}

/** Classifies a clone regardless of its rules: one that may be exclusive at some time counts as exclusive. */
function cloneKind(clone: Clone, blockById: BlockById): InstanceKind {
  const blocks = clone.meta.map((block) => (block.idRef === undefined ? block : blockById(block.idRef)));
  const pairs = blocks.flatMap((block) => block?.pairs ?? []);
  const values = (...names: string[]) =>
    pairs.filter(({ name }) => name !== undefined && names.includes(name)).map(({ value = '' }) => value);
  const flag = (name: string) => values(name).some((value) => parseBoolean(value) ?? false);
  const promotable = clone.legacyMaster === true || flag('promotable');
  const promotedLimits = values('promoted-max', 'master-max').map(Number);
  const single = promotedLimits.length === 0 || promotedLimits.some((value) => !(value > 1));
  const limits = values('clone-max');
  const unique = flag('globally-unique');
  return {
    exclusive: false,
    unique,
    singlePromoted: promotable && single,
    limited: limits.length > 0,
    single: !unique && limits.length > 0 && limits.every((value) => Number(value) === 1),
  };
}

/** Returns an attribute's unconditional value, ignoring the blocks that have rules. */
export function plainValue(blocks: readonly AttributeBlock[], name: string): string | undefined {
  for (const block of unconditionalBlocks(blocks)) {
    const pair = block.pairs.find((each) => each.name === name);
    if (pair?.value !== undefined) return pair.value;
  }
  return undefined;
}
