import type { RuleTime } from '../rules/rule-context.ts';
import { resourceIdOf } from '../values/instance-id.ts';
import type { AttributeBlock } from './attributes.ts';
import { type OptionName, type OptionValue, optionValue } from './cluster-options.ts';
import type { Configuration } from './configuration.ts';
import { type GuaranteeSplit, prefersAvailability } from './guarantee.ts';
import { primitivesOf } from './primitives-of.ts';
import { mergeTemplate, type ResolutionContext, resolveClone, resolveOptions } from './resolution.ts';
import { ResolvedResources } from './resolved-resources.ts';
import type { Bundle, Primitive, Resource } from './resource.ts';
import { unconditionalBlocks } from './unconditional-blocks.ts';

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
  /** The primitive with its template merged in. */
  readonly primitive: Primitive;
  readonly parents: readonly string[];
  /** Whether it is neither cloned nor a fence device. */
  readonly exclusive: boolean;
  readonly unique: boolean;
  /** On how many nodes it may be active at once; for a unique clone, each of its instances. May be Infinity. */
  readonly max: number;
  /** How many instances may be promoted; 0 if it is not promotable. */
  readonly promotedMax: number;
  /** Whether it has `guarantee=availability`. Its `max` then binds a leader, but not the nodes in a partition. */
  readonly prefersAvailability: boolean;
}

/** Options that replace fencing. All nodes must agree on them whatever their clocks show, so no rule sets them. */
const TIMELESS_OPTIONS: ReadonlySet<string> = new Set(['unsafe-recovery', 'no-quorum-delay']);

const PROMOTED_SUFFIX = '#promoted';

/** Returns the name under which ownership of a resource's promoted role is recorded. */
export function promotedOwnership(resource: string): string {
  return `${resource}${PROMOTED_SUFFIX}`;
}

/** Splits an ownership name into the resource id (without instance number) and a flag for the promoted role. */
export function ownershipSubject(ownershipName: string): {
  readonly resource: string;
  readonly promotedRole: boolean;
} {
  const promotedRole = ownershipName.endsWith(PROMOTED_SUFFIX);
  const instance = promotedRole ? ownershipName.slice(0, -PROMOTED_SUFFIX.length) : ownershipName;
  return { resource: resourceIdOf(instance), promotedRole };
}

/**
 * The facts that a node derives from a configuration without computing a transition. An instance is created for every
 * change, so the facts are computed lazily: frequent changes to unrelated entities must stay cheap.
 */
export class ConfigurationFacts {
  readonly resolved: ResolvedResources;
  readonly #configuration: Configuration;
  #placed: ReadonlyMap<string, PlacedPrimitive> | undefined;
  /** Whether `#placed` depends on no rule and no reference. */
  #isPlacedLiteral = false;
  #bundleById: ReadonlyMap<string, Bundle> | undefined;
  #guarantees: GuaranteeSplit | undefined;
  #named: ReadonlyMap<string, string> | undefined;
  /** Cache of parsed options, because some of them are read very often. */
  #values = new Map<OptionName, unknown>();

  /**
   * @param before earlier facts, whose caches are reused for unchanged parts
   * @param time the time for date rules; without it, none applies
   */
  constructor(configuration: Configuration, before?: ConfigurationFacts, time?: RuleTime) {
    this.#configuration = configuration;
    this.resolved = time ? new ResolvedResources(configuration, time) : ResolvedResources.of(configuration);
    if (before === undefined) return;
    const isSame = (part: keyof Configuration) => before.#configuration[part] === configuration[part];
    if (before.#isPlacedLiteral && isSame('resources') && isSame('templates') && isSame('resourceDefaults')) {
      this.#placed = before.#placed;
      this.#isPlacedLiteral = true;
    }
    if (!isSame('options') || !configuration.options.every(isLiteral)) return;
    this.#named = before.#named;
    this.#values = before.#values;
  }

  /** All primitives by id, including those in groups, clones and bundles. */
  get primitives(): ReadonlyMap<string, PlacedPrimitive> {
    if (this.#placed === undefined) {
      const { resources, resourceDefaults } = this.#configuration;
      const placed = new Map<string, PlacedPrimitive>();
      for (const resource of resources) place(placed, resource, this.resolved.context);
      this.#placed = placed;
      this.#isPlacedLiteral = resources.every(
        ({ kind, meta }) => kind !== 'clone' || [...meta, ...resourceDefaults].every(isLiteral),
      );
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
    return this.limitOf(resource) === Number.POSITIVE_INFINITY;
  }

  /** Returns a cluster option by its current name. */
  option(name: string): string | undefined {
    const { options } = this.#configuration;
    if (TIMELESS_OPTIONS.has(name)) return this.#literalOption(name);
    this.#named ??= resolveOptions(options, this.resolved.context);
    return this.#named.get(name);
  }

  /** Applying the log depends on these values, so every version reads them alike: without rules or references. */
  #literalOption(name: string): string | undefined {
    return unconditionalBlocks(this.#configuration.options, { firstId: 'cib-bootstrap-options' })
      .flatMap(({ pairs }) => pairs)
      .find((pair) => pair.name === name && pair.value !== undefined)?.value;
  }

  /**
   * The `unsafe-recovery` settings as a comparable string: the delay after which an isolated node stops its resources.
   * Null if recovery without fencing is off or the cluster is in maintenance mode.
   */
  get unsafeRecoverySettings(): string | null {
    if (optionValue('maintenance-mode', this.#literalOption('maintenance-mode'))) return null;
    return this.value('unsafe-recovery') ? `${this.value('no-quorum-delay') ?? 0}` : null;
  }

  /** The parsed value of a cluster option, or its default. Durations are milliseconds. */
  value<N extends OptionName>(name: N): OptionValue<N> {
    if (!this.#values.has(name)) this.#values.set(name, optionValue(name, this.option(name)));
    return this.#values.get(name) as OptionValue<N>;
  }

  /**
   * Returns on how many nodes an instance or a promoted role may be active at once (S1). The limit is 1 for a name that
   * is not configured, such as the container of a bundle or a deleted resource.
   */
  limitOf(ownershipName: string): number {
    const { resource, promotedRole } = ownershipSubject(ownershipName);
    const placed = this.primitives.get(ownershipName) ?? this.primitives.get(resource);
    return Math.max(1, (promotedRole ? placed?.promotedMax : placed?.max) ?? 1);
  }

  /** Returns true if this instance or promoted role may be active on at most one node. */
  isExclusive(ownershipName: string): boolean {
    return this.limitOf(ownershipName) === 1;
  }

  /** Returns true if the resource of this instance fails over without fencing and without quorum (rule 30). */
  prefersAvailability(ownershipName: string): boolean {
    return this.primitives.get(ownershipSubject(ownershipName).resource)?.prefersAvailability === true;
  }

  get guarantees(): GuaranteeSplit {
    if (this.#guarantees === undefined) {
      const ids = [...this.definitions()].flatMap((each) =>
        each.kind === 'primitive' && each.class === 'stonith' ? [] : each.id,
      );
      this.#guarantees = {
        available: ids.filter((id) => this.prefersAvailability(id)),
        exclusive: ids.filter((id) => !this.prefersAvailability(id)),
      };
    }
    return this.#guarantees;
  }

  /** Returns the ownership name of an instance's promoted role, or undefined if it is not promotable. */
  promotedRole(instance: string): string | undefined {
    const { resource } = ownershipSubject(instance);
    return this.primitives.get(resource)?.promotedMax ? promotedOwnership(resource) : undefined;
  }
}

function isLiteral({ idRef, rules, pairs }: AttributeBlock): boolean {
  return idRef === undefined && rules.length === 0 && pairs.every((pair) => pair.idRef === undefined);
}

type Limits = Omit<PlacedPrimitive, 'primitive' | 'parents'>;

const PLAIN: Limits = { exclusive: true, unique: false, max: 1, promotedMax: 0, prefersAvailability: false };
const UNLIMITED: Limits = { ...PLAIN, exclusive: false, max: Number.POSITIVE_INFINITY };

function place(placed: Map<string, PlacedPrimitive>, top: Resource, context: ResolutionContext): void {
  const limits = limitsOf(top, context);
  const parents = top.kind === 'primitive' ? [] : [top.id];
  if (top.kind === 'clone' && top.child.kind === 'group') parents.push(top.child.id);
  for (const written of primitivesOf(top)) {
    const primitive = mergeTemplate(written, context);
    const own = primitive.class === 'stonith' ? { ...UNLIMITED, unique: limits.unique } : limits;
    placed.set(primitive.id, { primitive, parents, ...own });
  }
}

function limitsOf(top: Resource, context: ResolutionContext): Limits {
  // A primitive inside a bundle is never started (rule 24).
  if (top.kind === 'bundle') return UNLIMITED;
  if (prefersAvailability(top, context))
    return { ...(top.kind === 'clone' ? UNLIMITED : PLAIN), prefersAvailability: true };
  if (top.kind !== 'clone') return PLAIN;
  const { unique, max = UNLIMITED.max, promotedMax } = resolveClone(top, undefined, context);
  return { ...UNLIMITED, unique, max: unique ? 1 : max, promotedMax };
}
