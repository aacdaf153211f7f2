import {
  DatabaseProcedure,
  deleteDatabase,
  fetchConfiguration,
  finishRemoval,
  planRemoval,
  type RemovedDatabase,
  unfinishedRemovals,
} from '@holdfast/admin';
import { Args } from '@oclif/core';
import { DatabaseCommand, databaseFlags, YES_FLAG } from '../../command/database-command.ts';

const NAME = 'the removal';

export class DbRemove extends DatabaseCommand {
  static override summary = 'Take a PostgreSQL database out of the cluster, and keep its data.';
  static override description =
    'The command stops the database, and deletes its resources and its replication record. Plain PostgreSQL can then ' +
    'start the data of the primary, and the replicas remain stopped standbys. After an interruption, run the same ' +
    'command again.';
  static override examples = [
    '<%= config.bin %> db remove pg --dry-run',
    '<%= config.bin %> db remove pg --yes',
  ];
  static override args = { id: Args.string({ description: 'Database resource', required: true }) };
  static override flags = { ...databaseFlags('5min'), yes: YES_FLAG };

  override async run(): Promise<Partial<RemovedDatabase>> {
    const { args, flags } = await this.parse(DbRemove);
    let { id } = args;
    let removed: RemovedDatabase | undefined;
    const client = this.client(flags);
    if (
      this.fileOf(flags) === undefined &&
      unfinishedRemovals((await fetchConfiguration(client)).configuration).includes(id)
    ) {
      const log = (line: string) => this.printLines(line);
      const procedure = new DatabaseProcedure(client, { name: NAME, id, clone: id, waitMs: flags.wait, log });
      if (this.announce([`hand the data of ${id}, whose resources are deleted, back to its hosts`], flags))
        removed = await finishRemoval(procedure);
    } else
      await this.withDatabase(flags, { name: NAME, id, isPostgresOnly: true }, async (procedure) => {
        ({ id } = procedure);
        const plan = await planRemoval(procedure);
        if (!this.announce(plan.steps, flags)) return;
        await this.requireYes(flags, `it stops and deletes ${procedure.id}`);
        await deleteDatabase(procedure, plan);
        removed = await finishRemoval(procedure);
      });
    if (removed)
      this.printLines(
        `${id} is removed, and its data is in ${removed.directory} on ${removed.node}`,
        `To start it there: ${removed.startCommand}`,
      );
    return removed ?? {};
  }
}
