import { spawnSync } from 'node:child_process';
import { checkNodes, sharingProblem } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import type { AdminLogin } from '@holdfast/replication';
import { DATABASE_ARGUMENT, DatabaseCommand } from '../../command/database-command.ts';
import { durationFlagOr } from '../../command/duration-flag.ts';
import { exitFor } from '../../command/interruption.ts';

/** The variables with which libpq would connect elsewhere. */
const REDIRECTING = { PGHOSTADDR: undefined, PGSERVICE: undefined };

export class DbPsql extends DatabaseCommand {
  static override summary =
    'Run psql as a superuser on the primary of a PostgreSQL database, from any of its nodes.';
  static override description =
    "The arguments after -- are those of psql, and so is the exit code. The session opens the application's database.";
  static override usage = 'db psql [ID] [-- ARGUMENT...]';
  static override examples = [
    '<%= config.bin %> db psql',
    '<%= config.bin %> db psql pg -- -d postgres -c "CREATE DATABASE reports"',
  ];
  static override enableJsonFlag = false;
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = { wait: durationFlagOr('30s', 'How long to wait for a primary') };

  override async run(): Promise<void> {
    const at = this.argv.includes('--') ? this.argv.indexOf('--') : this.argv.length;
    const words = this.argv.slice(at + 1);
    const { args, flags } = await this.parse(DbPsql, this.argv.slice(0, at));
    let login: AdminLogin | undefined;
    await this.withDatabase(
      flags,
      { name: 'the session', id: args.id, isPostgresOnly: true },
      async (procedure) => {
        const state = await procedure.step(`the search for the primary of ${procedure.id}`, {
          missing: ({ primary }) => (primary === undefined ? 'the database has no primary' : undefined),
        });
        const problem = sharingProblem(state);
        if (problem !== undefined) throw procedure.refusal(problem);
        [login] = (await checkNodes<AdminLogin>(procedure, [state.primary ?? ''], 'admin-login')).values();
      },
    );
    // Ctrl-C cancels a statement of psql, and must not end this process.
    process.on('SIGINT', () => undefined);
    const env = { ...process.env, ...REDIRECTING, ...login?.environment };
    const { error, signal, status } = spawnSync('psql', words, { stdio: 'inherit', env });
    if (error) throw new HoldfastError('USAGE', { problem: `cannot run psql: ${error.message}` });
    if (signal) exitFor(signal);
    if (status !== 0) this.exit(status ?? 1);
  }
}
