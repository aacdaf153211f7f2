import type { AttributeBlock, Configuration, Group, Primitive, Resource, Template } from '@holdfast/model';
import type { SeededRandom } from '../world/random.ts';

type Values = Readonly<Record<string, string>>;

const BOOLEANS: Readonly<Record<string, readonly string[]>> = {
  true: ['true', 'yes', 'on', '1', 'TRUE', 'y'],
  false: ['false', 'no', 'off', '0', 'False', 'n'],
};
const OLD_NAMES: Values = {
  'promoted-max': 'master-max',
  'fencing-enabled': 'stonith-enabled',
  'fencing-watchdog-timeout': 'stonith-watchdog-timeout',
};
/** The meta attributes that members inherit, with the values that they have when they are not set. */
const INHERITED: Values = { priority: '0', 'allow-migrate': 'false' };
/** Operators and checkers expect this option in the first property set. */
const KEPT_OPTION = 'maintenance-mode';

function valuesOf(blocks: readonly AttributeBlock[]): Values {
  return Object.fromEntries(blocks.flatMap(({ pairs }) => pairs.map(({ name, value }) => [name, value])));
}

function filtered(values: Values, keeps: (name: string, value: string) => boolean): Values {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => keeps(name, value)));
}

/** Returns the values that the meta attributes of a top-level resource have when they are not set. */
function impliedMeta({ kind, meta }: Resource): Values {
  if (kind !== 'clone') return INHERITED;
  const unique = String(Number(valuesOf(meta)['clone-node-max']) > 1);
  const limits = { 'clone-node-max': '1', 'promoted-max': '1' };
  return { ...INHERITED, ...limits, 'globally-unique': unique, promotable: 'false' };
}

/** Returns a valid value with another meaning, for a block that must have no effect. */
function decoyFor(name: string, value: string): string {
  if (value in BOOLEANS) return String(value === 'false');
  if (name === 'no-quorum-policy') return value === 'stop' ? 'freeze' : 'stop';
  return /^\d/.test(value) ? value.replace(/\d+/, (count) => String(Number(count) + 2)) : `other-${value}`;
}

class Speller {
  readonly #random: SeededRandom;
  readonly #prefix: string;
  /** One choice for the whole configuration, because a current name in the defaults overrides an old name anywhere. */
  readonly #names: Values;
  readonly #templates: Template[] = [];
  readonly #referenced: Record<'meta' | 'params', AttributeBlock[]> = { meta: [], params: [] };
  #ids = 0;

  constructor(random: SeededRandom, prefix: string) {
    this.#random = random;
    this.#prefix = prefix;
    this.#names = filtered(OLD_NAMES, () => random.chance(0.4));
  }

  /** Returns the templates in use, and an unused one that holds the targets of all references. */
  templates(): Template[] {
    const agent = { class: 'ocf', provider: 'pacemaker', type: 'Dummy', utilization: [], operations: [] };
    return [{ kind: 'template', id: this.#id(), ...agent, ...this.#referenced }, ...this.#templates];
  }

  /** Returns blocks that evaluate to `values`. Blocks of a resource's `section` may be references. */
  blocks(values: Values, section?: 'meta' | 'params'): AttributeBlock[] {
    if (Object.keys(values).length === 0) return [];
    const block = this.#block(values);
    const decoy = this.#block(values, decoyFor);
    const form = this.#random.pick(['plain', 'plain', 'always', 'never', 'score', 'block', 'pairs'] as const);
    if (form === 'always') return [this.#dated(block, { operation: 'gt', start: '2001-01-01' })];
    if (form === 'never')
      return this.#random.shuffled([block, this.#dated(decoy, { operation: 'lt', end: '2001-01-01' })]);
    if (form === 'score') return this.#random.shuffled([{ ...block, score: '10' }, decoy]);
    if (form === 'plain' || section === undefined) return [block];
    this.#referenced[section].push(block);
    if (form === 'block') return [{ idRef: block.id!, rules: [], pairs: [] }];
    return [{ id: this.#id(), rules: [], pairs: block.pairs.map(({ id }) => ({ idRef: id! })) }];
  }

  resource(resource: Resource, defaults: Values): Resource {
    const random = this.#random;
    // The kind of a fence device cannot depend on the date, so it stays as it is written.
    if (resource.kind === 'primitive' && 'provides' in valuesOf(resource.meta)) {
      const spelled = this.resource({ ...resource, meta: [] }, defaults);
      return { ...spelled, meta: [...spelled.meta, ...resource.meta] };
    }
    const implied = impliedMeta(resource);
    const all = { ...implied, ...valuesOf(resource.meta) };
    const meta = filtered(
      all,
      (name, value) => value !== (defaults[name] ?? implied[name]) || random.chance(0.2),
    );
    if (resource.kind === 'bundle') return resource;
    if (resource.kind !== 'clone') return this.#child(resource, meta, {});
    const legacyMaster = all.promotable === 'true' && random.chance(0.3);
    const params = this.#parentParameters(resource.child);
    return {
      ...resource,
      ...(legacyMaster ? { legacyMaster } : {}),
      meta: this.blocks(
        filtered(meta, (name) => !legacyMaster || name !== 'promotable'),
        'meta',
      ),
      params: this.blocks(params, 'params'),
      child: this.#child(resource.child, this.#memberMeta(resource.child, meta), params),
    };
  }

  /** Spells a primitive with the given meta attributes, omitting the parameters that it inherits. */
  primitive(primitive: Primitive, meta: Values, inherited: Values): Primitive {
    const params = filtered(valuesOf(primitive.params), (name, value) => inherited[name] !== value);
    const sections = (keeps: (name: string) => boolean) => ({
      meta: this.blocks(filtered(meta, keeps), 'meta'),
      params: this.blocks(filtered(params, keeps), 'params'),
    });
    const { sectionOrder: _, ...definition } = primitive;
    const operations = primitive.operations.map((each) => ({ ...each, id: this.#id() }));
    if (this.#random.chance(0.5)) return { ...definition, operations, ...sections(() => true) };
    const moved = filtered({ ...meta, ...params }, () => this.#random.chance(0.7));
    const id = this.#id();
    this.#templates.push({
      ...definition,
      kind: 'template',
      id,
      operations,
      ...sections((name) => name in moved),
    });
    const own = sections((name) => !(name in moved));
    return { kind: 'primitive', id: primitive.id, template: id, utilization: [], operations: [], ...own };
  }

  #child(child: Primitive | Group, meta: Values, inherited: Values): Primitive | Group {
    if (child.kind === 'primitive') return this.primitive(child, meta, inherited);
    const params = this.#parentParameters(child);
    const members = child.members.map((each) =>
      this.primitive(each, this.#memberMeta(each, meta), { ...inherited, ...params }),
    );
    return { ...child, meta: this.blocks(meta, 'meta'), params: this.blocks(params, 'params'), members };
  }

  /** Returns a member's meta attributes, and repeats some that it would inherit anyway. */
  #memberMeta(member: Resource, parentMeta: Values): Values {
    const repeated = filtered(parentMeta, (name) => name in INHERITED && this.#random.chance(0.5));
    return { ...repeated, ...valuesOf(member.meta) };
  }

  /** Picks parameters of one member to set on the parent. Every other member overrides them. */
  #parentParameters(child: Primitive | Group): Values {
    const members = (child.kind === 'group' ? child.members : [child]).map(({ params }) => valuesOf(params));
    const isSetByAll = (name: string) => members.every((each) => name in each);
    return filtered(this.#random.pick(members), (name) => isSetByAll(name) && this.#random.chance(0.4));
  }

  #block(values: Values, change = (_name: string, value: string) => value): AttributeBlock {
    const pairs = Object.entries(values).map(([name, plain]) => {
      const value = change(name, plain);
      return {
        id: this.#id(),
        name: this.#names[name] ?? name,
        value: this.#random.pick(BOOLEANS[value] ?? [value]),
      };
    });
    return { id: this.#id(), rules: [], pairs };
  }

  #dated(block: AttributeBlock, date: { operation: string; start?: string; end?: string }): AttributeBlock {
    const expressions = [{ kind: 'date', id: this.#id(), ...date } as const];
    return { ...block, rules: [{ kind: 'rule', id: this.#id(), expressions }] };
  }

  #id(): string {
    return `${this.#prefix}-${++this.#ids}`;
  }
}

/** Picks meta attributes for `rsc_defaults`, among those that every other resource can set back to its own value. */
function drawDefaults(resources: readonly Resource[], random: SeededRandom): Values {
  const clones = resources.filter(({ kind }) => kind === 'clone');
  const isOverridable = (name: string) =>
    name === 'clone-max'
      ? clones.every(({ meta }) => name in valuesOf(meta))
      : resources.some((each) => name in impliedMeta(each));
  const written = valuesOf(random.shuffled(resources).flatMap(({ meta }) => meta));
  return filtered(written, (name) => isOverridable(name) && random.chance(0.25));
}

/**
 * Returns a configuration that means the same to the policy engine, but is written with templates, defaults,
 * inheritance, references, rules, scores, old names and implied values.
 * @param plain a configuration that uses none of these, has one property set, and has no boolean parameters
 */
export function spellConfiguration(plain: Configuration, random: SeededRandom): Configuration {
  const speller = new Speller(random, 'spelled');
  const defaults = drawDefaults(plain.resources, random);
  const moved = filtered(valuesOf(plain.options), (name) => name !== KEPT_OPTION && random.chance(0.5));
  const kept = plain.options.map((set) => ({
    ...set,
    pairs: set.pairs.filter(({ name }) => !(name! in moved)),
  }));
  return {
    ...plain,
    options: [...kept, ...speller.blocks(moved)],
    resourceDefaults: [...plain.resourceDefaults, ...speller.blocks(defaults)],
    resources: plain.resources.map((each) => speller.resource(each, defaults)),
    templates: speller.templates(),
  };
}

/** Spells the agent, parameters and operations of one plain primitive. The result has no meta attributes. */
export function spellPrimitive(
  plain: Primitive,
  random: SeededRandom,
): { primitive: Primitive; templates: Template[] } {
  const speller = new Speller(random, plain.id);
  return { primitive: speller.primitive(plain, {}, {}), templates: speller.templates() };
}
