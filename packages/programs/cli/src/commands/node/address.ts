import { Args } from '@oclif/core';
import { linkAddress } from '../../cluster/link-address.ts';
import { acceptsConnections } from '../../cluster/port-probe.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class NodeAddress extends HoldfastCommand {
  static override summary = 'Change the addresses at which the cluster contacts a node.';
  static override description =
    'Stop the daemon of that node first, or the others fence it when its old address falls silent. Change the ' +
    'address of the host and "links" in its settings, and start the daemon again. Run this command before or after ' +
    'that, on any node. Without quorum, that node uses the addresses at once, and the cluster records them when it ' +
    'has quorum again. The other nodes need no restart.';
  static override examples = [
    '<%= config.bin %> node address n2 192.0.2.22',
    '<%= config.bin %> node address n2 192.0.2.22 198.51.100.22',
  ];
  static override strict = false;
  static override args = {
    node: Args.string({ description: 'Node name', required: true }),
    addresses: Args.string({
      description: 'IP or IP:PORT for each link, in link order (default port: 7420)',
      required: true,
    }),
  };

  override async run(): Promise<unknown> {
    const { args, flags, argv } = await this.parse(NodeAddress);
    const addresses = argv.slice(1).map((each) => linkAddress(String(each)));
    const client = this.client(flags);
    const isListening = (await Promise.all(addresses.map(acceptsConnections))).includes(true);
    const answer = await client.memberAddresses(args.node, addresses);
    const at = addresses.join(', ');
    this.printLines(
      answer?.pending
        ? `this node now has ${args.node} at ${at}; the cluster records that when it has quorum`
        : `the cluster now contacts ${args.node} at ${at}`,
    );
    if (!isListening)
      this.logToStderr(
        'nothing is listening there yet: change "links" in /etc/holdfast/holdfast.json ' +
          `on ${args.node} and restart its daemon. ` +
          'Until then, existing connections stay open, but are not reestablished if they drop.',
      );
    return answer;
  }
}
