import { evaluateBlocks } from '../rules/evaluate-blocks.ts';
import { ReferenceIndex } from '../rules/reference-index.ts';
import type { RuleContext, RuleTime } from '../rules/rule-context.ts';
import type { Configuration } from './configuration.ts';
import { mergeTemplate, type ResolutionContext, resolveClone, resolveMeta } from './resolution.ts';
import type { Resource } from './resource.ts';

/** Returns the value of a resource's attribute, or undefined if it is not set. */
export type ResourceValue = (resource: string, name: string) => string | undefined;

type Values = ReadonlyMap<string, string>;

const TIMELESS = new WeakMap<Configuration, ResolvedResources>();

/** The effective attributes of the resources of a configuration, by id, for use outside the policy engine. */
export class ResolvedResources {
  readonly context: ResolutionContext;
  readonly #resources: readonly Resource[];
  /** Each resource followed by the resources that contain it. Built on first use. */
  #lineages: Map<string, readonly Resource[]> | undefined;
  readonly #meta = new Map<string, Values>();

  constructor(configuration: Configuration, time: RuleTime) {
    const references = new ReferenceIndex(configuration);
    this.#resources = configuration.resources;
    this.context = {
      references,
      baseRule: { ...time, ruleById: references.ruleById },
      templates: new Map(configuration.templates.map((each) => [each.id, each])),
      resourceDefaults: configuration.resourceDefaults,
    };
  }

  /** Returns the cached reading in which no date rule applies. It is the same on every node and at any time. */
  static of(configuration: Configuration): ResolvedResources {
    const resolved =
      TIMELESS.get(configuration) ?? new ResolvedResources(configuration, { nowSeconds: Number.NaN });
    TIMELESS.set(configuration, resolved);
    return resolved;
  }

  /** Returns a resource with its template merged in. */
  get(id: string): Resource | undefined {
    return this.#lineage(id)[0];
  }

  meta(id: string): Values {
    const [resource, parent] = this.#lineage(id);
    const known = this.#meta.get(id);
    if (known || !resource) return known ?? new Map();
    const inherited = parent && this.meta(parent.id);
    const meta =
      resource.kind === 'clone'
        ? resolveClone(resource, inherited, this.context).meta
        : resolveMeta(resource, inherited, this.context);
    this.#meta.set(id, meta);
    return meta;
  }

  /** Returns a resource's own and inherited parameters, by default without those that depend on a node. */
  params(id: string, rule: RuleContext = this.context.baseRule): Values {
    const { references } = this.context;
    const into = new Map<string, string>();
    for (const { params } of this.#lineage(id)) evaluateBlocks(params, rule, { references, into });
    return into;
  }

  /** Returns `params`, and for each block with a rule the parameters on a node or at a time where it applies. */
  possibleParams(id: string): Values[] {
    const { references, baseRule } = this.context;
    const usual = this.params(id);
    const conditional = this.#lineage(id)
      .flatMap(({ params }) => params.flatMap((block) => references.block(block) ?? []))
      .filter(({ rules }) => rules.length > 0)
      .map((block) => evaluateBlocks([{ ...block, rules: [] }], baseRule, { references }));
    return [usual, ...conditional.map((values) => new Map([...usual, ...values]))];
  }

  utilization(id: string): Values {
    const { references, baseRule } = this.context;
    const resource = this.get(id);
    return evaluateBlocks(resource?.kind === 'primitive' ? resource.utilization : [], baseRule, {
      references,
    });
  }

  #lineage(id: string): readonly Resource[] {
    if (this.#lineages === undefined) {
      this.#lineages = new Map();
      for (const resource of this.#resources) this.#index(resource, []);
    }
    return this.#lineages.get(id) ?? [];
  }

  #index(resource: Resource, outer: readonly Resource[]): void {
    const lineage = [
      resource.kind === 'primitive' ? mergeTemplate(resource, this.context) : resource,
      ...outer,
    ];
    this.#lineages?.set(resource.id, lineage);
    if (resource.kind === 'group') for (const member of resource.members) this.#index(member, lineage);
    else if (resource.kind !== 'primitive' && resource.child) this.#index(resource.child, lineage);
  }
}

/** Returns a lookup of the meta attributes in `ResolvedResources.of`. */
export function metaValues(configuration: Configuration): ResourceValue {
  return resourceValues(configuration, 'meta');
}

/** Like `metaValues`, for any section. */
export function resourceValues(
  configuration: Configuration,
  section: 'meta' | 'params' | 'utilization',
): ResourceValue {
  const resolved = ResolvedResources.of(configuration);
  return (resource, name) => resolved[section](resource).get(name);
}
