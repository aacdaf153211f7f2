import { changeShared, parametersOf, pendingSettings, repairSettings, requireShared } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { formatSharedSettings, parseSharedSetting, sharedSettingsIn } from '@holdfast/replication';
import { Flags } from '@oclif/core';
import { DATABASE_ARGUMENT, DatabaseCommand, databaseFlags } from '../../command/database-command.ts';

const REPEATED = { multiple: true, multipleNonGreedy: true } as const;

export class DbSettings extends DatabaseCommand {
  static override summary = 'Show or change the server settings that all instances of a database share.';
  static override description =
    'Every running instance checks a change first. The servers then reload, and the command names the settings that ' +
    'wait for db restart.';
  static override examples = [
    '<%= config.bin %> db settings --set work_mem=16MB --set max_connections=200',
    '<%= config.bin %> db settings pg --reset work_mem',
  ];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = {
    set: Flags.string({ description: 'Set a value; can be repeated', helpValue: 'NAME=VALUE', ...REPEATED }),
    reset: Flags.string({
      description: "Return to each node's own value; can be repeated",
      helpValue: 'NAME',
      ...REPEATED,
    }),
    ...databaseFlags('1min'),
  };

  override async run(): Promise<{ settings: Record<string, string>; pendingRestart?: readonly string[] }> {
    const { args, flags } = await this.parse(DbSettings);
    const { set = [], reset = [], 'dry-run': dryRun } = flags;
    const given = set.map(parseSharedSetting).filter((each) => each !== undefined);
    if (given.length < set.length)
      throw new HoldfastError('USAGE', { problem: '--set requires NAME=VALUE on one line' });
    let settings = new Map<string, string>();
    let pendingRestart: string[] | undefined;
    await this.withDatabase(flags, { name: 'the change of the settings', id: args.id }, async (procedure) => {
      const state = await requireShared(procedure, { needsPrimary: false });
      settings = sharedSettingsIn(parametersOf(state.information, state.id)('settings') ?? '');
      if (set.length + reset.length === 0)
        return this.printLines(...[...settings].map((each) => formatSharedSettings([each])));
      for (const name of reset)
        if (!settings.delete(name.toLowerCase())) throw procedure.refusal(`${name} is not a shared setting`);
      for (const [name, value] of given) settings.set(name, value);
      const change = { name: 'settings', value: formatSharedSettings(settings), dryRun } as const;
      const { nodes } = state.primary === undefined ? {} : await changeShared(procedure, state, change);
      if (!nodes) await repairSettings(procedure, state, change);
      if (dryRun) return this.printLines('the change is valid; nothing was applied');
      if (!nodes)
        return this.printLines(
          'saved; the database has no primary, and its failed instances are started again',
        );
      this.printLines(`reloaded on ${nodes.join(', ')}`);
      pendingRestart = await pendingSettings(procedure);
      if (pendingRestart.length > 0)
        this.printLines(`pending until holdfast db restart: ${pendingRestart.join(', ')}`);
    });
    return { settings: Object.fromEntries(settings), ...(pendingRestart && { pendingRestart }) };
  }
}
