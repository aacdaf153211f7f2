import { changeShared, parametersOf, requireShared } from '@holdfast/admin';
import { sharedEntriesIn } from '@holdfast/replication';
import { Flags } from '@oclif/core';
import { DATABASE_ARGUMENT, DatabaseCommand, databaseFlags } from '../../command/database-command.ts';

const RULES = { helpValue: 'RULE', multiple: true, multipleNonGreedy: true } as const;

export class DbAccess extends DatabaseCommand {
  static override summary = 'Show or change the rules of pg_hba.conf that all instances of a database share.';
  static override description =
    'Every running server checks a change first. The rules for the agent and the replicas always come before these.';
  static override examples = [
    '<%= config.bin %> db access --add "host app all 198.51.100.0/24 scram-sha-256"',
  ];
  static override args = { id: DATABASE_ARGUMENT };
  static override flags = {
    add: Flags.string({
      description: 'Add a rule after the others, or before them if it rejects; can be repeated',
      ...RULES,
    }),
    remove: Flags.string({ description: 'Remove a rule; can be repeated', ...RULES }),
    ...databaseFlags('1min'),
  };

  override async run(): Promise<{ rules: readonly string[] }> {
    const { args, flags } = await this.parse(DbAccess);
    const [added, removed] = [rulesIn(flags.add?.join('\n')), rulesIn(flags.remove?.join('\n'))];
    let rules: string[] = [];
    await this.withDatabase(
      flags,
      { name: 'the change of the access rules', id: args.id },
      async (procedure) => {
        const state = await requireShared(procedure);
        rules = rulesIn(parametersOf(state.information, state.id)('hba'));
        if (added.length + removed.length === 0) return this.printLines(...rules);
        const unknown = removed.find((each) => !rules.includes(each));
        if (unknown !== undefined) throw procedure.refusal(`"${unknown}" is not a shared rule`);
        // The first rule that matches decides, so a rejection would have no effect at the end.
        const rejections = added.filter((each) => each.endsWith(' reject'));
        rules = [...new Set([...rejections, ...rules.filter((each) => !removed.includes(each)), ...added])];
        const dryRun = flags['dry-run'];
        const { nodes } = await changeShared(procedure, state, {
          name: 'hba',
          value: rules.join('; '),
          dryRun,
        });
        this.printLines(
          dryRun ? 'the change is valid; nothing was applied' : `reloaded on ${nodes.join(', ')}`,
        );
      },
    );
    return { rules };
  }
}

/** Rules that differ only in the space between their fields are the same. */
function rulesIn(text = ''): string[] {
  return sharedEntriesIn(text).map((rule) => rule.replace(/("[^"]*")|\s+/g, (_, quoted = ' ') => quoted));
}
