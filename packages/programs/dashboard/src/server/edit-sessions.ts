import { randomUUID } from 'node:crypto';
import { HoldfastError } from '@holdfast/client';
import type { Edit, EditBase } from '../tasks/edit-configuration.ts';
import type { Connection } from '../tasks/tasks.ts';
import type { EditPreview, MergedEdit, OpenedConfiguration } from '../view/configuration-edit.ts';
import type { TaskRunner } from './task-runner.ts';

const MAX_SESSIONS = 40;
const MAX_SESSIONS_PER_USER = 5;

interface EditSession {
  readonly token: string | undefined;
  readonly base: EditBase;
  readonly text: string;
  draft?: string | undefined;
}

/**
 * Keeps the configuration that each open editor started from. It stays on the server because it contains secrets, and
 * its revisions let the cluster refuse an edit of an object that has changed since. The user's draft is kept here too,
 * because it can contain new secrets, which a browser would write to its disk.
 */
export class EditSessions {
  readonly #tasks: Pick<TaskRunner, 'run'>;
  readonly #sessions = new Map<string, EditSession>();

  constructor(tasks: Pick<TaskRunner, 'run'>) {
    this.#tasks = tasks;
  }

  /** Resumes the session in the body if it has a draft, unless `discard` is set. Otherwise reads the configuration. */
  async open(connection: Connection, body: unknown): Promise<OpenedConfiguration> {
    const { session = '', discard } = body as { readonly session?: string; readonly discard?: unknown };
    const known = this.#find(connection, session);
    if (known?.draft !== undefined && !discard) return { session, text: known.text, draft: known.draft };
    const { base, text } = await this.#tasks.run('openConfiguration', connection, undefined);
    this.#discard(connection, body);
    return { session: this.#add({ token: connection.token, base, text }), text };
  }

  /** @throws HoldfastError EDIT_EXPIRED */
  saveDraft(connection: Connection, body: unknown): object {
    const { session, text } = stringsOf(body, 'session', 'text');
    const found = this.#require(connection, session);
    found.draft = text === found.text ? undefined : text;
    return {};
  }

  /** Carries a draft over to the current configuration. It needs no session, so it also renews an expired one. */
  async merge(connection: Connection, body: unknown): Promise<MergedEdit> {
    const { base, ...merged } = await this.#tasks.run(
      'mergeEdit',
      connection,
      stringsOf(body, 'text', 'draft'),
    );
    const { text, draft } = merged;
    this.#discard(connection, body);
    return { ...merged, session: this.#add({ token: connection.token, base, text, draft }) };
  }

  preview(connection: Connection, body: unknown): Promise<EditPreview> {
    return this.#tasks.run('previewEdit', connection, this.#editOf(connection, body));
  }

  async apply(connection: Connection, body: unknown): Promise<{ readonly applied: boolean }> {
    const { digest } = body as { readonly digest?: unknown };
    if (typeof digest !== 'string')
      throw new HoldfastError('REQUEST_INVALID', { problem: 'a change must be previewed first' });
    const edit = this.#editOf(connection, body);
    const result = await this.#tasks.run('applyEdit', connection, { ...edit, digest });
    this.#sessions.delete(edit.session);
    return result;
  }

  #editOf(connection: Connection, body: unknown): Edit {
    const { session, text } = stringsOf(body, 'session', 'text');
    return { base: this.#require(connection, session).base, session, text };
  }

  #find({ token }: Connection, session: string): EditSession | undefined {
    const found = this.#sessions.get(session);
    return found?.token === token ? found : undefined;
  }

  #require(connection: Connection, session: string): EditSession {
    const found = this.#find(connection, session);
    if (!found) throw new HoldfastError('EDIT_EXPIRED');
    return found;
  }

  /** Forgets the session that a new one replaces, so that its draft does not keep other sessions out. */
  #discard(connection: Connection, body: unknown): void {
    const { session = '' } = body as { readonly session?: string };
    if (this.#find(connection, session)) this.#sessions.delete(session);
  }

  #add(added: EditSession): string {
    const all = [...this.#sessions];
    const own = all.filter(([, { token }]) => token === added.token);
    const rivals = own.length >= MAX_SESSIONS_PER_USER ? own : all.length >= MAX_SESSIONS ? all : [];
    const expired = rivals.find(([, { draft }]) => draft === undefined) ?? rivals[0];
    if (expired) this.#sessions.delete(expired[0]);
    const session = randomUUID();
    this.#sessions.set(session, added);
    return session;
  }
}

/** @throws HoldfastError REQUEST_INVALID */
function stringsOf<Name extends string>(body: unknown, ...names: Name[]): Record<Name, string> {
  const fields = body as Record<Name, string>;
  const wrong = names.find((name) => typeof fields[name] !== 'string');
  if (wrong !== undefined)
    throw new HoldfastError('REQUEST_INVALID', { problem: `"${wrong}" must be a string` });
  return fields;
}
