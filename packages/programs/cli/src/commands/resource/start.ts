import { type EditResult, isFullyRunning, reportsOf } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { resourcesNamed, setTargetRole } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { ResourceCommand } from '../../command/resource-command.ts';

export class ResourceStart extends ResourceCommand {
  static override summary = 'Start resources and wait until they are running.';
  static override examples = ['<%= config.bin %> resource start web'];
  static override flags = {
    'keep-members': Flags.boolean({
      description: 'Keep any target-role set on individual members of a group or clone',
      default: false,
    }),
  };
  static override strict = false;
  static override usage = 'resource start ID...';

  override async run(): Promise<EditResult> {
    const { argv, flags } = await this.parse(ResourceStart);
    const ids = argv.map(String);
    if (ids.length === 0) throw new HoldfastError('USAGE', { problem: 'missing resource ID' });
    let named = ids;
    const edit = await this.commit(
      flags,
      (draft) => {
        named = ids.flatMap((id) => resourcesNamed(draft, id));
        for (const id of ids) setTargetRole(draft, id, 'Started', { keepMembers: flags['keep-members'] });
      },
      { done: `${ids.join(' ')}: start requested` },
    );
    if (!edit.changed && this.fileOf(flags) === undefined && !flags['dry-run'])
      await endBackoff(this.client(flags), named);
    if (this.waitOf(flags) > 0)
      for (const id of named) {
        const reached = await this.waitFor(
          this.client(flags),
          this.waitOf(flags),
          id,
          `waiting for ${id} to start`,
          (status) => isFullyRunning(status, id),
        );
        const isUnpromoted = reportsOf(reached, id).some(({ lacksPromoted }) => lacksPromoted);
        this.printLines(
          isUnpromoted ? `${id} is started, but no instance is promoted yet` : `${id} is running`,
        );
      }
    return edit;
  }
}

/** Ends the waits of crash loops by a cleanup. The cluster would not notice a start that changes nothing. */
async function endBackoff(client: ControlClient, resources: readonly string[]): Promise<void> {
  const status = await client.status();
  for (const { id, backoff = [] } of resources.flatMap((each) => reportsOf(status, each)))
    for (const { node } of backoff) await client.cleanup({ resource: id, node });
}
