/** @holdfast/access: evaluates Pacemaker-style ACLs. See README.md. */

export { AccessDocument, AccessNode } from './access-node.ts';
export type { AccessQuery, AccessVerdict, RestrictedUser, WholeAnswer } from './access-query.ts';
export { ACL_EXEMPT_USERS, permissionsOf } from './access-rules.ts';
export { restrictDashboardUser } from './dashboard-permissions.ts';
export { evaluateAccess } from './evaluate-access.ts';
export { selectNodes } from './select-nodes.ts';
export { SerializedConfiguration } from './serialized-configuration.ts';
export { aclRulesIn, validateAclXpaths } from './validate-acl-xpaths.ts';
