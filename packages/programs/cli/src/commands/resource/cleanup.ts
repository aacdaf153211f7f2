import { withoutFailures, withoutLocks } from '@holdfast/admin';
import { Args } from '@oclif/core';
import { waitFlag } from '../../command/duration-flag.ts';
import { PreviewableCommand } from '../../command/previewable-command.ts';

export class ResourceCleanup extends PreviewableCommand {
  static override summary = 'Clear the failures of resources and retry failed operations.';
  static override examples = [
    '<%= config.bin %> resource cleanup web',
    '<%= config.bin %> resource cleanup web n1',
  ];
  static override args = {
    id: Args.string({ description: 'Resource ID (default: all resources)' }),
    node: Args.string({ description: 'Node name (default: all nodes)' }),
  };
  static override flags = { wait: waitFlag() };

  /** Whether to also probe on nodes where the resource is not known to run. */
  protected readonly refresh: boolean = false;

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(ResourceCleanup);
    const { node } = args;
    // An empty id means all resources, so that a node can be named without a resource.
    const id = args.id || undefined;
    const proceeds = await this.previewOrConfirm(flags, (now) =>
      withoutFailures(this.refresh && node !== undefined ? withoutLocks(now, id, node) : now, id, node),
    );
    if (!proceeds) return undefined;
    const request = async () => {
      const answer = await this.client(flags).cleanup({
        ...(id === undefined ? {} : { resource: id }),
        ...(node === undefined ? {} : { node }),
        ...(this.refresh ? { refresh: true } : {}),
      });
      const probes = this.refresh ? ' and requested new probes' : '';
      this.printLines(`cleared the failures of ${id ?? 'all resources'} on ${node ?? 'all nodes'}${probes}`);
      return answer;
    };
    return this.carryOut(flags, request, { resources: id === undefined ? 'all' : [id] });
  }
}
