/**
 * The stored form of each kind of audit action, with its fields. The log, the snapshots, the history and the API of
 * every release hold an action as this one string, so a form never changes. The first match applies.
 */
const STORED = {
  configure: 'configure',
  attribute: 'attribute',
  /** An agent or a drill has stored its state. Only the history has this kind. */
  runtimeRecord: 'runtime record',
  ticket: 'ticket',
  openInvitation: 'token for any name',
  invitation: 'token for {node}',
  dashboardTokenWithRoles: 'dashboard token for {name} as {roles}',
  dashboardToken: 'dashboard token for {name}',
  dashboardTokenEnd: 'dashboard token of {name} revoked',
  dashboardAuthority: 'authority for the certificates of the dashboard',
  dashboardAuthorityEnd: 'authority for the certificates of the dashboard ended',
  joined: 'member {node} joined',
  removed: 'member {node} removed',
  addresses: 'member {node} moved to {addresses}',
  vote: 'vote of {node} turned {state}',
  stopAll: 'stop-all',
  fenceRequest: 'fence {node} ({method})',
  fenced: 'fenced {node}',
  confirmFenced: 'confirm-fenced {node}',
  unsafeRecovery: 'unsafe-recovery',
  outdatedStore: 'outdated-store',
  forcedRecovery:
    'forced-recovery of {node}, epoch {epoch}: writes acknowledged after log index {index} are lost; left behind: {barred}',
  runningTwice: 'running-twice {instance}',
  cleanup: 'cleanup of {resource} on {node}',
  detection: 'timing: tolerance {toleranceMs} ms, detection timeout {detectionMs} ms',
  tolerance: 'timing: tolerance {toleranceMs} ms',
  drainBegin: 'drain of {node} started',
  drainStart: 'drain of {node} runs its command',
  drainExited: 'drain of {node} finished its command',
  drainRebooting: 'drain of {node} waits for the reboot',
  drainRebooted: 'drain of {node} continues after the reboot',
  drainComplete: 'drain of {node} completed',
  drainCancel: 'drain of {node} cancelled',
  drainClear: 'drain of {node} cleared',
  drainAbort: 'drain of {node} aborted: {problem}',
  drainFail: 'drain of {node} failed: {problem}',
  /** A form of another release, or one that was shortened. */
  other: '{text}',
} as const;

type FieldsOf<Form> = Form extends `${string}{${infer Name}}${infer Rest}` ? Name | FieldsOf<Rest> : never;

export type AuditKind = keyof typeof STORED;

/** What an audit record says has happened. */
export type AuditAction = {
  [Kind in AuditKind]: { readonly kind: Kind } & Readonly<Record<FieldsOf<(typeof STORED)[Kind]>, string>>;
}[AuditKind];

const FIELD = /\{(\w+)\}/g;
let patterns: (readonly [AuditKind, RegExp])[] | undefined;

/** Returns the `action` of an audit record. */
export function encodeAuditAction(action: AuditAction): string {
  return STORED[action.kind].replace(FIELD, (_, name: string) => Reflect.get(action, name));
}

/** Reads the `action` of an audit record of any release. */
export function decodeAuditAction(stored: string): AuditAction {
  patterns ??= Object.entries(STORED).map(([kind, form]) => {
    const fields = form
      .replace(/[()]/g, '\\$&')
      .replace(FIELD, (_, name) => (name === 'node' ? '(?<node>all nodes|\\S+)' : `(?<${name}>.*?)`));
    return [kind as AuditKind, new RegExp(`^${fields}$`, 's')];
  });
  for (const [kind, pattern] of patterns) {
    const match = pattern.exec(stored);
    if (match) return { ...match.groups, kind } as AuditAction;
  }
  return { kind: 'other', text: stored };
}
