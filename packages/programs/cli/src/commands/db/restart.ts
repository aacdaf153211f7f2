import { describeStep, planRestart, type RestartStep, runRollingRestart } from '@holdfast/admin';
import { acceptFlag } from '../../command/accept-flag.ts';
import { DATABASE_ARGUMENT, DatabaseCommand, databaseFlags } from '../../command/database-command.ts';

export class DbRestart extends DatabaseCommand {
  static override summary = 'Restart the servers of a database one at a time, with at most one switchover.';
  static override description =
    'The replicas restart first, unless a changed setting requires the primary to restart first. The command stops ' +
    'at the first server that does not come back. It exits with 0 only if no restart is pending afterwards. The ' +
    'primary restarts in place if a switchover would lose data that --accept does not name.';
  static override examples = ['<%= config.bin %> db restart pg --dry-run', '<%= config.bin %> db restart pg'];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = { ...databaseFlags('5min'), accept: acceptFlag() };

  override async run(): Promise<{ steps: readonly RestartStep[] }> {
    const { args, flags } = await this.parse(DbRestart);
    let steps: RestartStep[] = [];
    await this.withDatabase(flags, { name: 'the restart', id: args.id }, async (procedure) => {
      steps = await planRestart(procedure);
      if (!this.announce(steps.map(describeStep), flags)) return;
      const primary = await runRollingRestart(procedure, steps);
      this.printLines(`restarted ${procedure.id}; ${primary} is the primary`);
    });
    return { steps };
  }
}
