import { type Entity, entityId } from '../change/entity.ts';
import type { AttributeBlock } from '../configuration/attributes.ts';
import type { Configuration, RawElement } from '../configuration/configuration.ts';
import { primitivesOf, resourceParts } from '../configuration/primitives-of.ts';
import type { Primitive, Resource, Template } from '../configuration/resource.ts';
import { resourceBlocks } from '../configuration/unconditional-blocks.ts';
import { objectsIn } from '../values/objects-in.ts';
import { mentionsSecretReference, replaceSecretReferences } from '../values/secret-references.ts';

/** A configured value that contains a reference to a secret. */
export interface SecretUse {
  /** The resource, alert or other object that is given the value. */
  readonly owner: string;
  /** What needs the secret. A template needs none by itself. */
  readonly neededBy: 'resource' | 'fence-device' | 'cluster' | 'nothing';
  readonly name: string;
  readonly value: string;
  /** Why the reference would not be resolved; undefined if it would be. */
  readonly problem: string | undefined;
}

interface Pair {
  readonly name: string;
  readonly value: string;
}

/** Parameters that the cluster reads from the configuration, where a reference is not resolved. */
const READ_BY_CLUSTER = {
  ocf: /^(CRM_meta_|trace_(ra|file)$)/,
  holdfast: /^(ip|port|pool|synchronous|confirmations)$/,
  stonith: /^(pcmk_|(action|provides|priority|(stonith|fencing)-timeout)$)/,
} as const;
const RESOLVED_OPTIONS = /^witness-object-(key-id|secret)$/;

const MISPLACED =
  'a reference to a secret is resolved only in the parameters of OCF and fence agents, in the attributes and ' +
  'recipients of alerts, and in the access key of the S3 tiebreaker';
const MALFORMED =
  'a reference to a secret must be the whole value and have the form secret:file:/PATH, secret:credential:NAME or ' +
  'lrm://; in the parameter environment, the first two can also follow NAME=';

/** Finds the references in entities. Templates and blocks that they refer to are looked up in `whole`. */
export function findSecretUses(entities: readonly Entity[], whole: Configuration): SecretUse[] {
  const changed = entities.flatMap((each) => (each.kind === 'template' ? each.value : []));
  const templates = new Map([...whole.templates, ...changed].map((each) => [each.id, each]));
  const blockById = resourceBlocks(whole);
  const resolve = (block: AttributeBlock) => (block.idRef && blockById(block.idRef)) || block;
  return entities.flatMap((entity) => {
    const uses = resolvedUses(entity, templates, resolve);
    const handled = new Set(uses.map(([pair]) => pair));
    const misplaced = pairsIn(entity.value).filter((pair) => !handled.has(pair));
    return [
      ...uses.map(([, use]) => use),
      ...misplaced.map((pair) => useOf(pair, entityId(entity), 'nothing', MISPLACED)),
    ];
  });
}

/** Returns the uses in the positions in which references are resolved, each with the object that holds the value. */
function resolvedUses(
  entity: Entity,
  templates: ReadonlyMap<string, Template>,
  resolve: (block: AttributeBlock) => AttributeBlock,
): (readonly [object, SecretUse])[] {
  const ofCluster = (pair: Pair) => {
    const problem = pair.value === 'lrm://' ? 'lrm:// is for resources; use secret:file:/PATH' : undefined;
    return [pair, useOf(pair, entityId(entity), 'cluster', problem)] as const;
  };
  const ofAgent = (owner: Primitive | Template, outer: readonly AttributeBlock[]) => {
    const template = owner.kind === 'primitive' ? templates.get(owner.template ?? '') : undefined;
    const agent = template ?? owner;
    const blocks = [...parameterBlocks(owner), ...(template ? parameterBlocks(template) : []), ...outer];
    const kind = agent.class === 'stonith' ? 'fence-device' : 'resource';
    const neededBy = owner.kind === 'template' ? 'nothing' : kind;
    return pairsIn(blocks.map(resolve)).map(
      (pair) => [pair, useOf(pair, owner.id, neededBy, agentProblem(agent, pair.name))] as const,
    );
  };
  switch (entity.kind) {
    case 'resource':
      return primitivesOf(entity.value).flatMap((each) => ofAgent(each, outerBlocks(entity.value)));
    case 'template':
      return ofAgent(entity.value, []);
    case 'options':
      return pairsIn(entity.value).flatMap((pair) =>
        RESOLVED_OPTIONS.test(pair.name) ? [ofCluster(pair)] : [],
      );
    case 'alert': {
      const recipients = childrenOf(entity.value, 'recipient');
      const blocks = [entity.value, ...recipients].flatMap((each) => childrenOf(each, 'instance_attributes'));
      const addresses = recipients.flatMap(({ attributes: { value = '' } }) =>
        mentionsSecretReference(value) ? { name: 'recipient', value } : [],
      );
      return [...pairsIn(blocks), ...addresses].map((pair) => ofCluster(pair));
    }
    default:
      return [];
  }
}

function useOf(
  { name, value }: Pair,
  owner: string,
  neededBy: SecretUse['neededBy'],
  problem: string | undefined,
): SecretUse {
  const isMalformed = mentionsSecretReference(replaceSecretReferences(name, value, () => ''));
  return { owner, neededBy, name, value, problem: problem ?? (isMalformed ? MALFORMED : undefined) };
}

function agentProblem({ class: agentClass = '', provider }: Primitive | Template, name: string) {
  // Without a class the template is in another part of the change, and is checked with that part.
  if (agentClass === '') return undefined;
  if (agentClass !== 'ocf' && agentClass !== 'stonith') return MISPLACED;
  const isRead =
    READ_BY_CLUSTER[agentClass].test(name) ||
    (provider === 'holdfast' && READ_BY_CLUSTER.holdfast.test(name));
  return isRead ? 'the cluster itself reads this parameter, so it cannot refer to a secret' : undefined;
}

/** Returns the name-value pairs in the data whose values mention a reference. */
function pairsIn(data: unknown): Pair[] {
  const isWanted = ({ name, value }: Readonly<Record<string, unknown>>) =>
    typeof name === 'string' && typeof value === 'string' && mentionsSecretReference(value);
  return objectsIn(data).filter(isWanted).reverse() as unknown as Pair[];
}

function parameterBlocks({ params, operations }: Primitive | Template): AttributeBlock[] {
  return [...params, ...operations.flatMap((each) => each.params)];
}

/** Returns the parameters that the primitives of a resource inherit from its groups and clones. */
function outerBlocks(resource: Resource): AttributeBlock[] {
  return resourceParts(resource).flatMap(({ kind, params }) =>
    kind === 'group' || kind === 'clone' ? params : [],
  );
}

function childrenOf({ children }: RawElement, name: string): RawElement[] {
  return children.filter((each) => each.name === name);
}
