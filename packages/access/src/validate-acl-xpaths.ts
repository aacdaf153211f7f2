import { HoldfastError } from '@holdfast/model';
import { readPermission } from './access-rules.ts';
import { parseXpath } from './select-nodes.ts';

/**
 * Rejects ACL rules with an invalid XPath, because a deny rule with one would deny nothing.
 * @param operations the operations of a change, not yet validated
 * @throws HoldfastError CONFIG_INVALID
 */
export function validateAclXpaths(operations: unknown): void {
  if (!Array.isArray(operations)) return;
  for (const { entity } of operations as { entity?: { kind?: unknown; value?: unknown } }[]) {
    if (entity?.kind !== 'acl') continue;
    const { children = [] } = entity.value as Parameters<typeof readPermission>[0];
    for (const { id, xpath } of children.flatMap(readPermission)) {
      try {
        parseXpath(xpath);
      } catch (error) {
        const problem = `invalid XPath in ACL rule ${id}: ${(error as Error).message}`;
        throw new HoldfastError('CONFIG_INVALID', { problem, id });
      }
    }
  }
}
