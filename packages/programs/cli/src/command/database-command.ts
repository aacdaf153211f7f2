import { resolve } from 'node:path';
import {
  DatabaseProcedure,
  postgresResources,
  readCluster,
  readDatabases,
  reportsOf,
  requireKnownNode,
} from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import type { CostKind } from '@holdfast/replication';
import { Args, Flags } from '@oclif/core';
import { confirm, isTerminal } from './confirmation.ts';
import { durationFlagOr } from './duration-flag.ts';
import { type ConnectionFlags, HoldfastCommand } from './holdfast-command.ts';
import { exitFor, orInterrupted } from './interruption.ts';

export const DATABASE_ARGUMENT = Args.string({
  description: 'Database resource or its clone (required if there are several databases)',
});

/** Returns the flags of a command that acts on a database. */
export function databaseFlags(wait: string) {
  return {
    wait: durationFlagOr(wait, 'How long to wait for each step'),
    'dry-run': Flags.boolean({
      description: 'Check the preconditions and print the steps without changing anything',
      default: false,
    }),
  };
}

/** Defines a flag for an absolute path that needs no quoting in a shell or in a setting of the server. */
export function plainPathFlag(description: string, dependsOn: string[] = []) {
  return Flags.custom<string>({
    description,
    helpValue: 'PATH',
    dependsOn,
    parse: async (text) => {
      if (/^\/[\w./+@:,=-]+$/.test(text)) return resolve(text);
      throw new HoldfastError('USAGE', {
        problem: `"${text}" is not an absolute path without spaces or special characters`,
      });
    },
  })();
}

/** The flag of a command that asks before it stops a database for good, or gives up data. */
export const YES_FLAG = Flags.boolean({
  description: 'Do not ask for confirmation; required without a terminal',
  default: false,
});

/** A command that acts on a database of `ocf:holdfast:postgres`, `ocf:holdfast:mariadb` or `ocf:holdfast:mysql`. */
export abstract class DatabaseCommand extends HoldfastCommand {
  /** Prints the steps of a procedure. Returns false after a dry run. */
  protected announce(steps: readonly string[], flags: { readonly 'dry-run': boolean }): boolean {
    this.printLines(...steps.map((step, index) => `${index + 1}. ${step}`));
    if (flags['dry-run']) this.printLines('nothing was done');
    return !flags['dry-run'];
  }

  /** Asks at the terminal, unless `--yes` is given. @throws HoldfastError NOT_CONFIRMED */
  protected async requireYes(flags: { readonly yes: boolean }, problem: string): Promise<void> {
    if (!flags.yes && !(isTerminal() && (await confirm('Continue?'))))
      throw new HoldfastError('NOT_CONFIRMED', { problem });
  }

  /** Runs `work`, then removes the temporary constraints that it set, even after a failure or a signal. */
  protected async withDatabase(
    flags: ConnectionFlags & { readonly wait: number; readonly accept?: readonly CostKind[] | undefined },
    {
      name,
      id,
      node,
      isPostgresOnly = false,
    }: {
      readonly name: string;
      readonly id: string | undefined;
      readonly node?: string | undefined;
      readonly isPostgresOnly?: boolean;
    },
    work: (procedure: DatabaseProcedure) => Promise<void>,
  ): Promise<void> {
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: name, path });
    const client = this.client(flags);
    const { information, status } = await readCluster(client);
    if (node !== undefined) requireKnownNode(status, node);
    const cloneOf = (primitive: string) => reportsOf(status, primitive)[0]?.parents[0] ?? primitive;
    const isSupported = (each: string) =>
      !isPostgresOnly || postgresResources(information.configuration).includes(each);
    const named = readDatabases(information, Date.now()).filter((each) =>
      id === undefined ? isSupported(each.id) : id === each.id || id === cloneOf(each.id),
    );
    const [database, ...others] = named.filter(({ record }) => record !== undefined);
    if (others.length > 0) {
      const ids = [database, ...others].map((each) => each?.id).join(', ');
      throw new HoldfastError('USAGE', { problem: `specify one of these databases: ${ids}` });
    }
    if (!database && named[0]) {
      const problem =
        'this command requires an ocf:holdfast:postgres, ocf:holdfast:mariadb or ocf:holdfast:mysql resource with a primary';
      throw new HoldfastError('DATABASE_NOT_READY', { operation: name, id: named[0].id, problem });
    }
    if (!database)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'replicated database', id: id ?? 'resource' });
    if (!isSupported(database.id)) {
      const problem = 'this command requires an ocf:holdfast:postgres resource';
      throw new HoldfastError('DATABASE_NOT_READY', { operation: name, id: database.id, problem });
    }
    const procedure = new DatabaseProcedure(client, {
      name,
      id: database.id,
      clone: cloneOf(database.id),
      waitMs: flags.wait,
      accept: flags.accept,
      log: (line) => this.printLines(line),
    });
    const signal = await orInterrupted(() => work(procedure)).finally(() => procedure.close());
    if (signal === undefined) return;
    this.logToStderr(`interrupted: holdfast db status ${database.id} shows the current state`);
    exitFor(signal);
  }
}
