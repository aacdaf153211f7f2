import {
  changeShared,
  connectionString,
  generatePassword,
  handOutLogin,
  parametersOf,
  requireShared,
  restrictStandardOutput,
} from '@holdfast/admin';
import { parseSecretReference } from '@holdfast/model';
import { DATABASE_ARGUMENT, DatabaseCommand, databaseFlags } from '../../command/database-command.ts';

export class DbRotate extends DatabaseCommand {
  static override summary = 'Replace the passwords that db create has generated, without an interruption.';
  static override description =
    'The replicas get a new password at once. The application gets a second login, and its present one stays valid ' +
    'until the next rotation.';
  static override examples = ['<%= config.bin %> db rotate'];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = databaseFlags('1min');

  override async run(): Promise<{ connection?: string | undefined }> {
    const { args, flags } = await this.parse(DbRotate);
    let connection: string | undefined;
    await this.withDatabase(
      flags,
      { name: 'the rotation of the passwords', id: args.id },
      async (procedure) => {
        const state = await requireShared(procedure);
        const name = 'replication_password';
        if (flags['dry-run'])
          return this.printLines('would replace the passwords of the replicas and the application');
        if (parseSecretReference(parametersOf(state.information, state.id)(name) ?? ''))
          this.printLines(`${name} refers to a secret of each node, and is left as it is`);
        else {
          await changeShared(procedure, state, { name, value: generatePassword(), dryRun: false });
          this.printLines('the replicas have a new password');
        }
        const now = await procedure.require(() => undefined);
        await handOutLogin(procedure, now, { step: 'next-login' }, (credentials) => {
          restrictStandardOutput();
          connection = connectionString(credentials);
          this.printLines(
            `Move the application to this login. The login ${credentials.login === credentials.database ? `${credentials.login}_2` : credentials.database} works until the next rotation:`,
            connection,
          );
        });
      },
    );
    return { connection };
  }
}
