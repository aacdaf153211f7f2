import { requireSwitchover, switchOver, switchoverCosts } from '@holdfast/admin';
import { Flags } from '@oclif/core';
import { acceptFlag } from '../../command/accept-flag.ts';
import { DATABASE_ARGUMENT, DatabaseCommand, databaseFlags } from '../../command/database-command.ts';

export class DbSwitchover extends DatabaseCommand {
  static override summary = 'Promote a replica to primary without losing a commit.';
  static override description =
    'The old primary becomes a replica, and the other resources on its node do not move. Exits with 0 once the new ' +
    'primary and the resources that follow it are running.';
  static override examples = ['<%= config.bin %> db switchover pg --to n2'];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = {
    to: Flags.string({
      helpValue: 'NODE',
      description: 'Node of the new primary (default: the best replica)',
    }),
    ...databaseFlags('2min'),
    accept: acceptFlag(),
  };

  override async run(): Promise<{ primary: string }> {
    const { args, flags } = await this.parse(DbSwitchover);
    let primary = '';
    await this.withDatabase(
      flags,
      { name: 'the switchover', id: args.id, node: flags.to },
      async (procedure) => {
        primary = (await procedure.require(() => undefined)).primary ?? '';
        if (primary === flags.to)
          return this.printLines(`${primary} is already the primary of ${procedure.id}`);
        const { state, plan } = await requireSwitchover(
          (check) => procedure.require(check),
          procedure,
          flags.to,
        );
        await procedure.requireConsent(state, { demotes: true, successor: plan.to });
        if (flags['dry-run'])
          return this.printLines(
            `would switch over from ${plan.from} to ${plan.to}`,
            ...switchoverCosts(state),
          );
        await switchOver(procedure, state, plan);
        primary = plan.to;
      },
    );
    return { primary };
  }
}
