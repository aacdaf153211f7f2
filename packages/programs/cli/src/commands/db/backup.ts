import { planBackups, presentBackups, setUpBackups, takeBackup } from '@holdfast/admin';
import { pgbackrestIn } from '@holdfast/replication';
import { Flags } from '@oclif/core';
import { acceptFlag } from '../../command/accept-flag.ts';
import {
  DATABASE_ARGUMENT,
  DatabaseCommand,
  databaseFlags,
  plainPathFlag,
} from '../../command/database-command.ts';

export class DbBackup extends DatabaseCommand {
  static override summary = 'Set up the backups of a PostgreSQL database with pgBackRest, or take one now.';
  static override description =
    'With --repository, --schedule or --retention, the command turns on WAL archiving and scheduled full backups, ' +
    'which follow the primary. The first time, that restarts the servers with one switchover. It then takes ' +
    'a backup. After an interruption, run the same command again.';
  static override examples = [
    '<%= config.bin %> db backup --repository /mnt/backup',
    '<%= config.bin %> db backup --schedule "0 3 * * 0" --retention 4',
    '<%= config.bin %> db backup',
  ];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = {
    repository: plainPathFlag(
      "Directory that all nodes share (default: the repository in pgBackRest's configuration)",
    ),
    schedule: Flags.string({
      description: 'Times of the backups, as a cron expression (default: "0 2 * * *")',
      helpValue: 'CRON',
    }),
    retention: Flags.integer({
      description:
        "Number of backups to keep (default: 7 with --repository, otherwise pgBackRest's own setting)",
      helpValue: 'COUNT',
      min: 1,
    }),
    ...databaseFlags('1h'),
    accept: acceptFlag(),
  };

  override async run(): Promise<{ primary?: string | undefined }> {
    const { args, flags } = await this.parse(DbBackup);
    const { repository, schedule, retention } = flags;
    let primary: string | undefined;
    await this.withDatabase(
      flags,
      { name: 'the backup', id: args.id, isPostgresOnly: true },
      async (procedure) => {
        if ((repository ?? schedule ?? retention) === undefined) {
          const { primary: node = '' } = await procedure.require(() => undefined);
          if (!pgbackrestIn((await presentBackups(procedure, node)).command))
            throw procedure.refusal(
              'its backups are not set up: give --repository, or --schedule if pgbackrest.conf names one',
            );
          if (!this.announce([`take a backup on ${node}`], flags)) return;
        } else {
          const plan = await planBackups(procedure, { repository, schedule, retention });
          if (!this.announce(plan.steps, flags)) return;
          await setUpBackups(procedure, plan);
        }
        const state = await procedure.require(() => undefined);
        await takeBackup(procedure, state);
        ({ primary } = state);
        this.printLines(`the backup of ${procedure.id} is complete`);
      },
    );
    return { primary };
  }
}
