/** @holdfast/access: evaluates Pacemaker-style ACLs. See README.md. */

export { AccessDocument, AccessNode } from './access-node.ts';
export type { AccessQuestion, AccessVerdict, BoundUser } from './access-questions.ts';
export { FREE_USERS, permissionsOf } from './access-rules.ts';
export { answerQuestion } from './answer-question.ts';
export { selectNodes } from './select-nodes.ts';
export { TextReading } from './text-reading.ts';
export { refuseUnreadableRules } from './unreadable-rules.ts';
export { boundVisitor } from './visitor-rights.ts';
