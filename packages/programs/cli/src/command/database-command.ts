import { DatabaseProcedure, readCluster, readDatabases, reportsOf, requireKnownNode } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import type { CostKind } from '@holdfast/replication';
import { Args, Flags } from '@oclif/core';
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

/** A command that acts on a database of `ocf:holdfast:postgres`, `ocf:holdfast:mariadb` or `ocf:holdfast:mysql`. */
export abstract class DatabaseCommand extends HoldfastCommand {
  /** Runs `work`, then removes the temporary constraints that it set, even after a failure or a signal. */
  protected async withDatabase(
    flags: ConnectionFlags & { readonly wait: number; readonly accept?: readonly CostKind[] | undefined },
    {
      name,
      id,
      node,
    }: { readonly name: string; readonly id: string | undefined; readonly node?: string | undefined },
    work: (procedure: DatabaseProcedure) => Promise<void>,
  ): Promise<void> {
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: name, path });
    const client = this.client(flags);
    const { information, status } = await readCluster(client);
    if (node !== undefined) requireKnownNode(status, node);
    const cloneOf = (primitive: string) => reportsOf(status, primitive)[0]?.parents[0] ?? primitive;
    const named = readDatabases(information, Date.now()).filter(
      (each) => id === undefined || id === each.id || id === cloneOf(each.id),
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
