import { randomUUID } from 'node:crypto';
import { HoldfastError } from '@holdfast/client';
import type { Edit, EditBase } from '../tasks/edit-configuration.ts';
import type { Connection } from '../tasks/tasks.ts';
import type { EditPreview, OpenedConfiguration } from '../view/configuration-edit.ts';
import type { TaskRunner } from './task-runner.ts';

const MAX_SESSIONS = 40;
const MAX_SESSIONS_PER_USER = 5;

/**
 * Keeps the configuration that each open editor started from. It stays on the server because it contains secrets, and
 * its revisions let the cluster refuse an edit of an object that has changed since.
 */
export class EditSessions {
  readonly #tasks: Pick<TaskRunner, 'run'>;
  readonly #sessions = new Map<string, { readonly token: string | undefined; readonly base: EditBase }>();

  constructor(tasks: Pick<TaskRunner, 'run'>) {
    this.#tasks = tasks;
  }

  async open(connection: Connection): Promise<OpenedConfiguration> {
    const { base, text } = await this.#tasks.run('openConfiguration', connection, undefined);
    const all = [...this.#sessions];
    const own = all.filter(([, { token }]) => token === connection.token);
    const [oldest] = own.length >= MAX_SESSIONS_PER_USER ? own : all.length >= MAX_SESSIONS ? all : [];
    if (oldest) this.#sessions.delete(oldest[0]);
    const session = randomUUID();
    this.#sessions.set(session, { token: connection.token, base });
    return { session, text };
  }

  preview(connection: Connection, body: unknown): Promise<EditPreview> {
    return this.#tasks.run('previewEdit', connection, this.#editOf(connection, body));
  }

  apply(connection: Connection, body: unknown): Promise<{ readonly applied: boolean }> {
    const { digest } = body as { readonly digest?: unknown };
    if (typeof digest !== 'string')
      throw new HoldfastError('REQUEST_INVALID', { problem: 'a change must be previewed first' });
    return this.#tasks.run('applyEdit', connection, { ...this.#editOf(connection, body), digest });
  }

  #editOf({ token }: Connection, body: unknown): Edit {
    const { session, text } = body as Readonly<Record<string, unknown>>;
    if (typeof session !== 'string' || typeof text !== 'string')
      throw new HoldfastError('REQUEST_INVALID', { problem: '"session" and "text" must be strings' });
    const found = this.#sessions.get(session);
    if (!found || found.token !== token)
      throw new HoldfastError('REQUEST_INVALID', {
        problem: 'this edit has expired. Copy your changes and reload the configuration',
      });
    return { base: found.base, session, text };
  }
}
