import { type ApiRequest, type AuditAction, type Author, encodeAuditAction } from '@holdfast/protocol';
import type { Uses } from '../node-context.ts';

type Context = Uses<'replica' | 'wallMs'>;

const MAX_CHARS = 400;

/** The author and time of a request, as recorded in a log entry. */
export interface Authorship {
  readonly by?: Author;
  readonly atMs: number;
  /** The parameters whose values the audit record hides, besides those with well-known names. */
  readonly privateNames?: readonly string[];
}

/** Returns the authorship for a log entry. */
export function authorshipOf({ wallMs: atMs }: Pick<Context, 'wallMs'>, request: ApiRequest): Authorship {
  const by = readAuthor(request.by);
  const names: readonly unknown[] = Array.isArray(request.privateNames) ? request.privateNames : [];
  const privateNames = names.filter((name) => typeof name === 'string');
  return { ...(by && { by }), atMs, ...(privateNames.length > 0 && { privateNames }) };
}

/** Writes an audit entry for a request that does not otherwise produce a log entry. */
export function recordRequest(context: Context, what: AuditAction, request: ApiRequest): void {
  const { by, atMs } = authorshipOf(context, request);
  const action = encodeAuditAction(what);
  if (by) context.replica.propose([{ kind: 'audit', action, who: by.user, reason: by.command, atMs, by }]);
}

/** Parses the author of a forwarded request, which is untrusted input. Returns undefined if there is none. */
function readAuthor(value: unknown): Author | undefined {
  const { user, host, command } = (value ?? {}) as Partial<Record<keyof Author, unknown>>;
  if (typeof user !== 'string' || typeof host !== 'string' || typeof command !== 'string') return undefined;
  return {
    user: user.slice(0, MAX_CHARS),
    host: host.slice(0, MAX_CHARS),
    command: command.slice(0, MAX_CHARS),
  };
}
