import type { AttributeBlock } from '../configuration/attributes.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { REMOTE_ALTERNATIVE } from '../configuration/no-effect.ts';
import { resourceParts } from '../configuration/primitives-of.ts';
import type { Resource, Template } from '../configuration/resource.ts';

/** A Pacemaker construct that a live cluster does not support. All of them require Pacemaker Remote. */
export interface Unsupported {
  readonly kind: 'connection' | 'guest' | 'remote-node' | 'bundled';
  /** The resource, template, defaults block or node that has the construct. */
  readonly id: string;
  /** Name of the guest node, if `kind` is `guest`. */
  readonly guest?: string;
  /** A sentence that names the construct and the alternative. */
  readonly problem: string;
}

const GUEST_ATTRIBUTE = 'remote-node';

/** Returns whether an agent is `ocf:pacemaker:remote`, which represents a connection to a remote node. */
export function isRemoteAgent(agent: {
  readonly class?: string | undefined;
  readonly provider?: string | undefined;
  readonly type?: string | undefined;
}): boolean {
  return agent.class?.toLowerCase() === 'ocf' && agent.provider === 'pacemaker' && agent.type === 'remote';
}

const FOUND = new WeakMap<Configuration, readonly Unsupported[]>();

/**
 * Finds the unsupported constructs in a configuration. They are not validation errors, because files for `simulate`
 * and log entries of earlier versions may contain them.
 */
export function findUnsupported(configuration: Configuration): readonly Unsupported[] {
  const found = FOUND.get(configuration) ?? findUnsupportedIn(configuration, configuration);
  FOUND.set(configuration, found);
  return found;
}

/** Like `findUnsupported`, for part of a configuration. References to templates and blocks are resolved in `whole`. */
export function findUnsupportedIn(part: Configuration, whole: Configuration): Unsupported[] {
  const templates = new Map([...whole.templates, ...part.templates].map((each) => [each.id, each]));
  const guests = new GuestAttributes([whole, part]);
  const guestsOf = (id: string, blocks: readonly AttributeBlock[]): Unsupported[] =>
    guests.namesIn(blocks).map((name) => ({
      kind: 'guest',
      id,
      guest: name,
      problem: `${id}: guest nodes (remote-node=${name}) are not supported; ${REMOTE_ALTERNATIVE}`,
    }));
  const ofResource = (resource: Resource | Template): Unsupported[] => {
    const { id } = resource;
    const template = resource.kind === 'primitive' ? templates.get(resource.template ?? '') : undefined;
    const found = guestsOf(id, template ? [...resource.meta, ...template.meta] : resource.meta);
    const hasAgent = resource.kind === 'primitive' || resource.kind === 'template';
    if (hasAgent && (isRemoteAgent(resource) || (template && isRemoteAgent(template)))) {
      const problem = `${id}: remote nodes (ocf:pacemaker:remote) are not supported; ${REMOTE_ALTERNATIVE}`;
      found.push({ kind: 'connection', id, problem });
    }
    if (resource.kind === 'bundle' && resource.child) {
      const problem =
        `${id}: a primitive inside a bundle (${resource.child.id}) is not supported; let the image start the ` +
        `service, or run it on a separate host: ${REMOTE_ALTERNATIVE}`;
      found.push({ kind: 'bundled', id, problem });
    }
    return found;
  };
  return [
    ...[...part.templates, ...part.resources].flatMap(resourceParts).flatMap(ofResource),
    ...part.resourceDefaults.flatMap((block) => guestsOf(block.id ?? 'rsc_defaults', [block])),
    ...part.nodes
      .filter(({ type }) => type === 'remote')
      .map(
        ({ name: id }): Unsupported => ({
          kind: 'remote-node',
          id,
          problem: `${id}: nodes of type remote are not supported; ${REMOTE_ALTERNATIVE}`,
        }),
      ),
  ];
}

type Pair = AttributeBlock['pairs'][number];

/** Recognizes the `remote-node` meta attribute, also behind references to other blocks and pairs (`id-ref`). */
export class GuestAttributes {
  readonly #sources: readonly Configuration[];
  #targets: { blocks: Map<string, AttributeBlock>; pairs: Map<string, Pair> } | undefined;

  constructor(sources: readonly Configuration[]) {
    this.#sources = sources;
  }

  /** Returns the guest node names that the blocks set. */
  namesIn(blocks: readonly AttributeBlock[]): string[] {
    return blocks.flatMap((block) => this.#resolve(block).pairs.flatMap((pair) => this.#guestOf(pair) ?? []));
  }

  /** Returns the blocks without the `remote-node` attribute. */
  removeFrom(blocks: readonly AttributeBlock[]): AttributeBlock[] {
    return blocks.map((block) => {
      if (this.namesIn([block]).length === 0) return block;
      const resolved = this.#resolve(block);
      return { ...resolved, pairs: resolved.pairs.filter((pair) => this.#guestOf(pair) === undefined) };
    });
  }

  #resolve(block: AttributeBlock): AttributeBlock {
    return block.idRef === undefined ? block : (this.#index().blocks.get(block.idRef) ?? block);
  }

  #guestOf(pair: Pair): string | undefined {
    const target = pair.idRef === undefined ? undefined : this.#index().pairs.get(pair.idRef);
    return (pair.name ?? target?.name) === GUEST_ATTRIBUTE ? (pair.value ?? target?.value ?? '') : undefined;
  }

  #index(): { blocks: Map<string, AttributeBlock>; pairs: Map<string, Pair> } {
    if (this.#targets) return this.#targets;
    const blocks = this.#sources.flatMap((source) => [
      ...[...source.templates, ...source.resources]
        .flatMap(resourceParts)
        .flatMap((each) => [...each.meta, ...each.params]),
      ...source.nodes.flatMap(({ attributes }) => attributes),
      ...source.resourceDefaults,
      ...source.operationDefaults,
      ...source.options,
    ]);
    this.#targets = {
      blocks: new Map(blocks.map((block) => [block.id ?? '', block])),
      pairs: new Map(blocks.flatMap(({ pairs }) => pairs).map((pair) => [pair.id ?? '', pair])),
    };
    return this.#targets;
  }
}
