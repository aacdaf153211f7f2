import {
  clusterTimeMs,
  type EditResult,
  expiryOf,
  knownNodeName,
  LIFETIME_FLAGS,
  mayStillRun,
  nodesOf,
  reportsOf,
  unconfirmedNodesOf,
} from '@holdfast/admin';
import { banNode } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { ResourceCommand } from '../../command/resource-command.ts';

export class ResourceBan extends ResourceCommand {
  static override summary = 'Ban a resource from a node until you run "resource clear".';
  static override examples = ['<%= config.bin %> resource ban web n1 --for 2h'];
  static override args = {
    id: Args.string({ description: 'Resource ID', required: true }),
    node: Args.string({ description: 'Node to ban the resource from (default: its current node)' }),
  };

  static override flags = LIFETIME_FLAGS;

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceBan);
    const client = this.client(flags);
    const status = await client.status();
    const node = args.node === undefined ? nodesOf(status, args.id)[0] : knownNodeName(status, args.node);
    if (node === undefined)
      throw new HoldfastError('USAGE', { problem: `${args.id} is not running: specify a node` });
    const expiry = expiryOf(flags.for, await clusterTimeMs(client));
    const edit = await this.commit(flags, (draft) => banNode(draft, args.id, { node, ...expiry }), {
      done: `${args.id} is banned from ${node}`,
    });
    if (this.waitOf(flags) > 0)
      await this.waitFor(
        client,
        this.waitOf(flags),
        args.id,
        `moving ${args.id} away from ${node}`,
        (each) =>
          ![...nodesOf(each, args.id), ...unconfirmedNodesOf(each, args.id)].includes(node) &&
          !reportsOf(each, args.id).some(mayStillRun),
      );
    return edit;
  }
}
