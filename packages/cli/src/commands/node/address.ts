import { Args } from '@oclif/core';
import { linkAddress } from '../../cluster/link-address.ts';
import { acceptsConnections } from '../../cluster/port-probe.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast node address NODE ADDRESS...`. */
export class NodeAddress extends HoldfastCommand {
  static override summary = 'Tell all members at which addresses a member listens from now on.';
  static override description =
    'Change links in the local configuration of that machine and restart its daemon, before or afterwards; nobody else ' +
    'needs a restart.';
  static override strict = false;
  static override args = {
    node: Args.string({ description: 'the member', required: true }),
    addresses: Args.string({
      description: 'IP or IP:PORT (7420), one for each link in their order',
      required: true,
    }),
  };

  override async run(): Promise<unknown> {
    const { args, flags, argv } = await this.parse(NodeAddress);
    const addresses = argv.slice(1).map((each) => linkAddress(String(each)));
    const client = this.client(flags);
    const isListening = (await Promise.all(addresses.map(acceptsConnections))).includes(true);
    const answer = await client.memberAddresses(args.node, addresses);
    this.printLines(`${args.node} is expected at ${addresses.join(', ')}`);
    if (!isListening)
      this.logToStderr(
        `nobody listens there yet: change "links" in /etc/holdfast/holdfast.json on ${args.node} and restart its daemon. ` +
          'The links that there are go on until then, but are not made anew.',
      );
    return answer;
  }
}
