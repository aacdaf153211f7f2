/** @holdfast/access: evaluates Pacemaker-style ACLs. See README.md. */

export { AccessDocument, AccessNode } from './access-node.ts';
export type { AccessQuery, AccessVerdict, RestrictedUser } from './access-questions.ts';
export { ACL_EXEMPT_USERS, permissionsOf } from './access-rules.ts';
export { evaluateAccess } from './answer-question.ts';
export { selectNodes } from './select-nodes.ts';
export { SerializedConfiguration } from './text-reading.ts';
export { validateAclXpaths } from './unreadable-rules.ts';
export { restrictDashboardUser } from './visitor-rights.ts';
