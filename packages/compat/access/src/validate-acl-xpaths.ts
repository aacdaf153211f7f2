import { HoldfastError, LIMITS } from '@holdfast/model';
import { type Permission, readPermission } from './access-rules.ts';
import { parseXpath } from './select-nodes.ts';

/**
 * Returns the ACL rules that a change puts, without parsing their XPaths.
 * @param operations the operations of a change, not yet validated
 * @throws HoldfastError CONFIG_INVALID if an XPath is too long
 */
export function aclRulesIn(operations: unknown): Permission[] {
  if (!Array.isArray(operations)) return [];
  const rules = (operations as ({ entity?: { kind?: unknown; value?: unknown } } | null)[]).flatMap(
    (each) => {
      const entity = each?.entity;
      if (entity?.kind !== 'acl') return [];
      const { children = [] } = entity.value as Parameters<typeof readPermission>[0];
      return children.flatMap(readPermission);
    },
  );
  const unfit = rules.find(({ xpath }) => typeof xpath !== 'string' || xpath.length > LIMITS.valueLength);
  if (unfit) throw invalid(unfit, `it must be a text of at most ${LIMITS.valueLength} characters`);
  return rules;
}

/** Rejects an invalid XPath, because a deny rule with one would deny nothing. @throws HoldfastError CONFIG_INVALID */
export function validateAclXpaths(rules: readonly Permission[]): void {
  for (const rule of rules) {
    try {
      parseXpath(rule.xpath);
    } catch (error) {
      throw invalid(rule, (error as Error).message);
    }
  }
}

function invalid({ id }: Permission, reason: string): HoldfastError {
  return new HoldfastError('CONFIG_INVALID', { problem: `invalid XPath in ACL rule ${id}: ${reason}`, id });
}
