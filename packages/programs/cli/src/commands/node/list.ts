import { formatNodes, paint, wantsColour } from '@holdfast/admin';
import type { NodeReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { escapeControlCharactersDeep } from '@holdfast/text';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class NodeList extends HoldfastCommand {
  static override summary = 'List the nodes with their states and addresses.';
  static override examples = ['<%= config.bin %> node list'];
  static override args = { node: Args.string({ description: 'Show only the named node' }) };

  protected override readonly keepsJsonList = true;

  override async run(): Promise<readonly NodeReport[]> {
    const { args, flags } = await this.parse(NodeList);
    const { nodes: all, leader } = await this.reader(flags).status();
    const nodes = all.filter(({ name }) => args.node === undefined || name === args.node);
    if (args.node !== undefined && nodes.length === 0)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: args.node });
    this.printColoured(
      ...formatNodes(
        escapeControlCharactersDeep(nodes),
        leader,
        paint(wantsColour(process.stdout, process.env)),
        { withAddresses: true },
      ),
    );
    return nodes;
  }
}
