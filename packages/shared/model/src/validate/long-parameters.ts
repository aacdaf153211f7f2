import { type Entity, entityKey } from '../change/entity.ts';
import type { AttributeBlock } from '../configuration/attributes.ts';
import type { Primitive, Resource, Template } from '../configuration/resource.ts';
import type { Finding } from './finding.ts';

/**
 * Maximum size of one environment string in bytes: Linux's MAX_ARG_STRLEN (execve(2)) minus the terminating NUL. Each
 * parameter is passed as one such string, and the agent cannot be executed at all if one is longer.
 */
const MAX_ENV_STRING_BYTES = 131_071;
/**
 * Maximum total size of a resource's parameters in bytes: half of what Linux allows for environment and arguments (a
 * quarter of the stack, 2 MiB by default). The parameters are also sent with every command to a node.
 */
const MAX_TOTAL_PARAMETER_BYTES = 1_048_576;
const PREFIX = 'OCF_RESKEY_';

/**
 * Finds parameters so long that the agent could not be executed, even to stop the resource. Stored configurations must
 * remain valid, so this is not among the checks that every node runs when applying a change.
 */
export function findLongParameters(entities: readonly Entity[]): Finding[] {
  return entities.flatMap((entity) => {
    if (entity.kind !== 'resource' && entity.kind !== 'template') return [];
    return blocksOf(entity.value).flatMap((each) =>
      problemsOf(each).map(
        (problem): Finding => ({
          level: 'error',
          entity: entityKey(entity),
          id: each.id,
          problem: `${each.id}: ${problem}`,
        }),
      ),
    );
  });
}

function problemsOf({ blocks }: ResourceParameters): string[] {
  const texts = new Map<string, string>();
  const problems: string[] = [];
  for (const { name = '', value = '' } of blocks.flatMap(({ pairs }) => pairs)) {
    const text = `${PREFIX}${name}=${value}`;
    if (isLonger(text, MAX_ENV_STRING_BYTES))
      problems.push(
        `the parameter ${name.slice(0, 60)} is longer than the ${MAX_ENV_STRING_BYTES} bytes that Linux allows`,
      );
    // If rules give one name several values, only one is used, so count the longest.
    if (text.length > (texts.get(name)?.length ?? 0)) texts.set(name, text);
  }
  if (problems.length === 0 && isLonger([...texts.values()].join('\0'), MAX_TOTAL_PARAMETER_BYTES))
    problems.push(`the total size of its parameters exceeds ${MAX_TOTAL_PARAMETER_BYTES} bytes`);
  return problems;
}

function isLonger(text: string, bytes: number): boolean {
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  if (text.length * 3 <= bytes) return false;
  return text.length > bytes || new TextEncoder().encode(text).length > bytes;
}

interface ResourceParameters {
  readonly id: string;
  readonly blocks: readonly AttributeBlock[];
}

function blocksOf(resource: Resource | Template): ResourceParameters[] {
  const own = { id: resource.id, blocks: resource.params };
  switch (resource.kind) {
    case 'group':
      return [own, ...resource.members.flatMap(blocksOf)];
    case 'clone':
      return [own, ...blocksOf(resource.child)];
    case 'bundle':
      return [own, ...(resource.child ? blocksOf(resource.child) : [])];
    default:
      return [withOperations(resource)];
  }
}

function withOperations({ id, params, operations }: Primitive | Template): ResourceParameters {
  return { id, blocks: [...params, ...operations.flatMap((each) => each.params)] };
}
