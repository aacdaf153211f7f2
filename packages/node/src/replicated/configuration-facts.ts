import {
  type AttributeBlock,
  type BlockById,
  type Bundle,
  type Clone,
  type Configuration,
  currentOptionName,
  type OptionName,
  type OptionValue,
  optionValue,
  type Primitive,
  parseBoolean,
  plainBlocks,
  type Resource,
  resourceBlocks,
} from '@holdfast/model';
import { bundleOfPart, type Definition } from './service-identity.ts';

/** One primitive and the containers around it, from the outermost inward. */
export interface PlacedPrimitive {
  readonly primitive: Primitive;
  readonly parents: readonly string[];
  readonly exclusive: boolean;
  readonly unique: boolean;
  /** Instance of a promotable clone of which one copy at a time may be promoted. */
  readonly singlePromoted: boolean;
  /** Instance of a clone that sets `clone-max`. */
  readonly limited: boolean;
  /** The only instance of an anonymous clone with `clone-max=1`. It is as exclusive as a primitive. */
  readonly single: boolean;
}

/** Feature level from which every leader records a holding for the instance of a clone with `clone-max=1`. */
export const HOLDS_SINGLE_INSTANCES = 7;

const PROMOTED_SUFFIX = '#promoted';

/** The holding for the promoted role of a resource. */
export function promotedHolding(resource: string): string {
  return `${resource}${PROMOTED_SUFFIX}`;
}

/** The resource a holding is about, without instance number, and whether it is about the promoted role only. */
export function holdingSubject(holding: string): {
  readonly resource: string;
  readonly promotedRole: boolean;
} {
  const promotedRole = holding.endsWith(PROMOTED_SUFFIX);
  const instance = promotedRole ? holding.slice(0, -PROMOTED_SUFFIX.length) : holding;
  return { resource: instance.replace(/:\d+$/, ''), promotedRole };
}

/**
 * Facts that the core itself reads in a configuration; placement is the policy engine's. Made once per change, and read
 * as far as somebody asks: a stream of changes to other parts costs nothing for the size of these.
 */
export class ConfigurationFacts {
  readonly #configuration: Configuration;
  #placed: ReadonlyMap<string, PlacedPrimitive> | undefined;
  #bundleById: ReadonlyMap<string, Bundle> | undefined;
  #named: ReadonlyMap<string, string> | undefined;
  /** Options parsed once: some are asked for with every step. */
  #values = new Map<OptionName, unknown>();

  /** @param before the facts of the configuration before the change: what is about a part that stayed is kept */
  constructor(configuration: Configuration, before?: ConfigurationFacts) {
    this.#configuration = configuration;
    if (before === undefined) return;
    if (before.#configuration.resources === configuration.resources) this.#placed = before.#placed;
    if (before.#configuration.options !== configuration.options) return;
    this.#named = before.#named;
    this.#values = before.#values;
  }

  /** All primitives, those in containers included, by their ids. */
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

  /** The primitive with this id, or the bundle to which this container or address belongs. */
  definitionOf(resource: string): Definition | undefined {
    return this.primitives.get(resource)?.primitive ?? this.#bundles.get(bundleOfPart(resource) ?? '');
  }

  /** All primitives and bundles. */
  *definitions(): Generator<Definition> {
    for (const { primitive } of this.primitives.values()) yield primitive;
    yield* this.#bundles.values();
  }

  /** True if an instance on one node never prevents an instance on another node. */
  runsEverywhere(resource: string): boolean {
    const placed = this.primitives.get(resource);
    return placed !== undefined && !placed.exclusive && !placed.unique && !placed.limited;
  }

  /** A cluster option by its current name. */
  option(name: string): string | undefined {
    this.#named ??= optionsByName(this.#configuration.options);
    return this.#named.get(name);
  }

  /**
   * Delay after which a member that is cut off stops by itself, where others go on without proof; null where they do
   * not, as in maintenance.
   */
  get unsafeTerms(): string | null {
    if (this.value('maintenance-mode')) return null;
    return this.value('unsafe-recovery') ? `${this.value('no-quorum-delay') ?? 0}` : null;
  }

  /** The parsed value of a cluster option, or its default. Durations are milliseconds. */
  value<N extends OptionName>(name: N): OptionValue<N> {
    if (!this.#values.has(name)) this.#values.set(name, optionValue(name, this.option(name)));
    return this.#values.get(name) as OptionValue<N>;
  }

  /** True if at most one copy of this instance may be active in the cluster (S1). */
  isExclusive(instance: string): boolean {
    const known = this.primitives.get(instance) ?? this.primitives.get(instance.replace(/:\d+$/, ''));
    if (!known) return !instance.includes(':');
    return known.exclusive || known.single || (known.unique && instance.includes(':'));
  }

  /**
   * The holding for the promoted role of an instance, where only one copy at a time may have it; undefined elsewhere. A
   * promoted database is as exclusive as a primitive, though its clone runs everywhere.
   */
  promotedRole(instance: string): string | undefined {
    const base = instance.replace(/:\d+$/, '');
    return this.primitives.get(base)?.singlePromoted ? promotedHolding(base) : undefined;
  }
}

function optionsByName(blocks: Configuration['options']): ReadonlyMap<string, string> {
  const options = new Map<string, string>();
  for (const { pairs } of plainBlocks(blocks, { firstId: 'cib-bootstrap-options' })) {
    for (const { name, value } of pairs) {
      if (name === undefined || value === undefined) continue;
      const current = currentOptionName(name);
      if (!options.has(current)) options.set(current, value);
    }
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

/** Whatever its rules say at the moment: what may be exclusive at some time is exclusive. */
function cloneKind(clone: Clone, blockById: BlockById): InstanceKind {
  const blocks = clone.meta.map((block) => (block.idRef === undefined ? block : blockById(block.idRef)));
  const pairs = blocks.flatMap((block) => block?.pairs ?? []);
  const values = (...names: string[]) =>
    pairs.filter(({ name }) => name !== undefined && names.includes(name)).map(({ value = '' }) => value);
  const flag = (name: string) => values(name).some((value) => parseBoolean(value) ?? false);
  const promotable = clone.legacyMaster === true || flag('promotable');
  const most = values('promoted-max', 'master-max').map(Number);
  const single = most.length === 0 || most.some((value) => !(value > 1));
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

/** The value of a name at any time: what has a rule does not count. */
export function plainValue(blocks: readonly AttributeBlock[], name: string): string | undefined {
  for (const block of plainBlocks(blocks)) {
    const pair = block.pairs.find((each) => each.name === name);
    if (pair?.value !== undefined) return pair.value;
  }
  return undefined;
}
