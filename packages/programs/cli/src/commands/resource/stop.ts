import { type EditResult, isStopped } from '@holdfast/admin';
import { resourcesNamed, setTargetRole } from '@holdfast/formats';
import { bundleOfPart, HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { ResourceCommand } from '../../command/resource-command.ts';

export class ResourceStop extends ResourceCommand {
  static override summary = 'Stop resources and wait until they are stopped.';
  static override examples = [
    '<%= config.bin %> resource stop web --dry-run',
    '<%= config.bin %> resource stop web reports',
  ];
  static override flags = {
    'keep-members': Flags.boolean({
      description: 'Keep any target-role set on individual members of a group or clone',
      default: false,
    }),
  };
  static override strict = false;
  static override usage = 'resource stop ID...';

  override async run(): Promise<EditResult> {
    const { argv, flags } = await this.parse(ResourceStop);
    const ids = argv.map(String);
    if (ids.length === 0) throw new HoldfastError('USAGE', { problem: 'missing resource ID' });
    let named = ids;
    const edit = await this.commit(
      flags,
      (draft) => {
        named = ids.flatMap((id) => resourcesNamed(draft, id));
        for (const id of ids) setTargetRole(draft, id, 'Stopped', { keepMembers: flags['keep-members'] });
      },
      {
        done: `${ids.join(' ')}: stop requested`,
        isIntended: ({ subject }) => named.includes(subject) || named.includes(bundleOfPart(subject) ?? ''),
      },
    );
    if (this.waitOf(flags) > 0)
      for (const id of named) {
        await this.waitFor(this.client(flags), this.waitOf(flags), id, `stopping ${id}`, (status) =>
          isStopped(status, id),
        );
        this.printLines(`${id} is stopped`);
      }
    return edit;
  }
}
