import { HoldfastError } from '@holdfast/client';
import { actionArguments, isProcedure, type OperatorAction } from '../actions/operator-action.ts';
import type { ProcedureView } from '../view/action-result.ts';
import type { DatabaseReading } from '../view/database-details.ts';
import type { CommandRunner } from './command-runner.ts';

/** A procedure limits each of its steps, and a rolling restart has several per node. This only ends one that hangs. */
const TIMEOUT_MS = 4 * 3_600_000;
/** How long the outcome of a procedure is shown. */
const KEEP_MS = 600_000;

/**
 * Runs `db` commands and keeps their output, so that every tab can show it. A command does not depend on the browser,
 * because a closed tab is no reason to leave a restart half done.
 */
export class Procedures {
  readonly #runner: CommandRunner;
  /** The latest procedure of each database. */
  readonly #latest = new Map<string, ProcedureView>();

  constructor(runner: CommandRunner) {
    this.#runner = runner;
  }

  /** @throws HoldfastError REQUEST_INVALID, DATABASE_NOT_READY, TOO_MANY_REQUESTS */
  start(action: OperatorAction, environment: Readonly<Record<string, string>>): ProcedureView {
    if (!isProcedure(action)) throw new HoldfastError('REQUEST_INVALID', { problem: 'unknown procedure' });
    const { name: id } = action;
    const previous = this.#latest.get(id);
    if (previous && !previous.result) {
      const problem = 'another db command is running';
      throw new HoldfastError('DATABASE_NOT_READY', { operation: 'the command', id, problem });
    }
    const lines: string[] = [];
    const procedure = { action, startedAtMs: Date.now(), lines };
    void this.#runner
      .run(actionArguments(action), environment, {
        timeoutMs: TIMEOUT_MS,
        onLine: (line) => lines.push(line),
      })
      .catch((error: Error) => ({ ok: false, lines, complaints: [error.message] }))
      .then((result) => {
        const finished = { ...procedure, result };
        this.#latest.set(id, finished);
        setTimeout(() => this.#latest.get(id) === finished && this.#latest.delete(id), KEEP_MS).unref();
      });
    this.#latest.set(id, procedure);
    return procedure;
  }

  /** Adds the procedures to the databases that a user has been allowed to read. */
  addTo(reading: DatabaseReading): DatabaseReading {
    const databases = reading.databases?.map((database) => {
      const procedure = this.#latest.get(database.id);
      return { ...database, ...(procedure && { procedure }) };
    });
    return { ...reading, databases: databases ?? null };
  }
}
