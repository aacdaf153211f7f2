import {
  type AttributeBlock,
  type Configuration,
  differInSecretsOnly,
  type RawElement,
  type Resource,
  resourceParts,
  type SecretTest,
  type Template,
} from '@holdfast/model';

/*
 * What is hidden from a reader is not the measure here. That may be a whole command, and a restore must still undo a
 * change of the command.
 */

const VARIABLE = /(?<!\S)([^\s=]+)=(\S+)/g;
/** The scheme and user of a URL, its password, and its host. */
const URL_PASSWORD = /(:\/\/[^\s/@:]*:)([^\s/]+)(@[^\s/:]*)/g;

/**
 * Returns an earlier configuration with the present secrets of the cluster, and of the resources and alerts that still
 * exist, so that its restore does not undo a rotation. `kept` names the values that therefore differ from the earlier ones.
 */
export function withSecretsOf(
  present: Configuration,
  earlier: Configuration,
  isSecret: SecretTest,
): { readonly configuration: Configuration; readonly kept: readonly string[] } {
  const keeper = new SecretKeeper(present, isSecret);
  const configuration = {
    ...earlier,
    resources: earlier.resources.map((each) => keeper.resource(each)),
    templates: earlier.templates.map((each) => keeper.resource(each)),
    alerts: earlier.alerts.map((each) => keeper.alert(each)),
    options: keeper.options(earlier.options, present.options),
  };
  return { configuration, kept: [...keeper.kept] };
}

class SecretKeeper {
  readonly kept = new Set<string>();
  readonly #resources: ReadonlyMap<string, Resource | Template>;
  readonly #alerts: readonly RawElement[];
  readonly #isSecret: SecretTest;

  constructor({ resources, templates, alerts }: Configuration, isSecret: SecretTest) {
    this.#resources = new Map(
      [...resources, ...templates].flatMap(resourceParts).map((each) => [each.id, each]),
    );
    this.#alerts = alerts;
    this.#isSecret = isSecret;
  }

  resource<T extends Resource | Template>(old: T): T {
    const now = this.#resources.get(old.id);
    const isSame = now !== undefined && agentOf(now) === agentOf(old);
    return {
      ...old,
      ...(isSame && { params: this.#blocks(old.id, old.params, now.params) }),
      ...('members' in old && { members: old.members.map((each) => this.resource(each)) }),
      ...('child' in old && old.child && { child: this.resource(old.child) }),
    };
  }

  /** A secret that was set later is not added, because the option that needs it goes with the restore. */
  options(old: readonly AttributeBlock[], now: readonly AttributeBlock[]): AttributeBlock[] {
    const present = new Map(now.flatMap(({ pairs }) => pairs.map(({ name, value }) => [name, value])));
    return old.map((block) => ({
      ...block,
      pairs: block.pairs.map((pair) => {
        const { name = '', value } = pair;
        const kept = this.#isSecret(name) ? present.get(name) : undefined;
        return value && kept ? { ...pair, value: this.#value('the cluster', name, value, kept) } : pair;
      }),
    }));
  }

  alert(old: RawElement): RawElement {
    const { id = '', path } = old.attributes;
    const now = this.#alerts.find(({ attributes }) => attributes.id === id && attributes.path === path);
    return now ? this.#element(id, old, now) : old;
  }

  #blocks(owner: string, old: readonly AttributeBlock[], now: readonly AttributeBlock[]): AttributeBlock[] {
    const blocks = old.map((block, at) => {
      const { pairs: present = [] } =
        now.find(({ id }) => id !== undefined && id === block.id) ?? now[at] ?? {};
      const pairs = block.pairs.map((pair) => {
        const value = present.find(({ name }) => name === pair.name)?.value;
        if (pair.name === undefined || pair.value === undefined || value === undefined) return pair;
        return { ...pair, value: this.#value(owner, pair.name, pair.value, value) };
      });
      return { ...block, pairs: [...pairs, ...this.#added(owner, old, present)] };
    });
    if (old.length > 0) return blocks;
    return now
      .map((block) => ({ ...block, pairs: this.#added(owner, old, block.pairs) }))
      .filter(({ pairs }) => pairs.length > 0);
  }

  /** Returns the secrets that were set later. The service probably requires them by now. */
  #added(owner: string, old: readonly AttributeBlock[], present: AttributeBlock['pairs']) {
    const known = new Set(old.flatMap(({ pairs }) => pairs.map(({ name }) => name)));
    const added = present.filter(({ name = '' }) => this.#isSecret(name) && !known.has(name));
    for (const { name } of added) this.kept.add(`${name} of ${owner}`);
    return added;
  }

  #element(owner: string, old: RawElement, now: RawElement): RawElement {
    const { name = '', value } = old.attributes;
    const present = now.attributes.value;
    const children = old.children.map((child) => {
      const same = now.children.find((each) => identityOf(each) === identityOf(child));
      return same ? this.#element(owner, child, same) : child;
    });
    if (value === undefined || present === undefined) return { ...old, children };
    // The path of a webhook is its secret.
    const isWebhook =
      old.name === 'recipient' && originOf(value) !== undefined && originOf(value) === originOf(present);
    if (isWebhook && value !== present) this.kept.add(`a recipient of ${owner}`);
    const wanted = isWebhook ? present : this.#value(owner, name || 'a recipient', value, present);
    return { ...old, attributes: { ...old.attributes, value: wanted }, children };
  }

  #value(owner: string, name: string, old: string, now: string): string {
    const isRotated = this.#isSecret(name) || differInSecretsOnly(name, [old, now], this.#isSecret);
    const value = isRotated ? now : withUrlPasswordsOf(now, this.#withVariablesOf(now, old));
    if (value !== old) this.kept.add(`${name} of ${owner}`);
    return value;
  }

  #withVariablesOf(now: string, old: string): string {
    // A quoted value may continue after white space, and a part of it must not be taken for the whole.
    const variables = [...now.matchAll(VARIABLE)].filter(([pair]) => !/["']/.test(pair));
    return old.replace(VARIABLE, (pair, name: string) => {
      if (!this.#isSecret(name) || /["']/.test(pair)) return pair;
      return variables.find((each) => each[1] === name)?.[0] ?? pair;
    });
  }
}

function withUrlPasswordsOf(now: string, old: string): string {
  const logins = [...now.matchAll(URL_PASSWORD)];
  return old.replace(
    URL_PASSWORD,
    (login, user, _, host) => logins.find((each) => each[1] === user && each[3] === host)?.[0] ?? login,
  );
}

/** A resource of the same name with another agent is another resource. */
function agentOf(resource: Resource | Template): string {
  if (resource.kind !== 'primitive' && resource.kind !== 'template') return resource.kind;
  return [resource.class, resource.provider, resource.type].join(':');
}

function identityOf({ name, attributes }: RawElement): string {
  return `${name} ${attributes.name ?? attributes.id}`;
}

function originOf(recipient: string): string | undefined {
  return /^https?:/.test(recipient) ? URL.parse(recipient)?.origin : undefined;
}
