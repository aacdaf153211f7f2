import { type DaemonReport, readTokenBody, splitJoinToken } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { addressTowards } from '../../cluster/local-addresses.ts';
import { prepareMachine } from '../../cluster/prepare-machine.ts';
import { waitUntilOnline } from '../../cluster/wait-until-online.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { readToken } from '../../command/read-token.ts';

/** `holdfast cluster join [TOKEN]`. */
export class ClusterJoin extends HoldfastCommand {
  static override summary = 'Make this machine a member of the cluster that gave the token.';
  static override description =
    'On a machine that was only installed it writes the local configuration and starts the daemon. Without a token, or ' +
    'with "-", it is read from standard input. Others on this machine can read the words of a command, until it has ' +
    'hidden them, and a shell remembers them.';
  static override examples = [
    'ssh n1 holdfast cluster token | <%= config.bin %> cluster join',
    '<%= config.bin %> cluster join --token-file FILE',
  ];
  static override args = {
    token: Args.string({
      description: 'what "cluster token" printed',
      required: false,
      // Otherwise oclif would treat all of standard input as the token.
      ignoreStdin: true,
    }),
  };
  static override flags = {
    'token-file': Flags.string({ description: 'file that holds the token', exclusive: ['token'] }),
    node: Flags.string({ description: 'name of this machine in the cluster; without it that of the host' }),
    address: Flags.string({
      description:
        'own address towards the other machines, once for each network; without it those of the routes there',
      multiple: true,
      multipleNonGreedy: true,
    }),
  };

  override async run(): Promise<DaemonReport> {
    const { args, flags } = await this.parse(ClusterJoin);
    const { token: given = '-' } = args;
    const token = given === '-' ? await readToken(flags['token-file']) : given;
    const client = this.client(flags);
    const { members, timing } = readTokenBody(splitJoinToken(token).body);
    await prepareMachine({
      client,
      given: { name: flags.node, addresses: flags.address },
      findAddresses: () => addressesTowards(members[0]?.addresses ?? []),
      timing,
      log: (...lines) => this.printLines(...lines),
    });
    const report = await client.join(token);
    this.printLines(`${report.name} is a member of cluster ${report.clusterName ?? ''}`);
    const problem = await waitUntilOnline(client, report.name);
    this.printLines(problem === undefined ? 'see: holdfast status' : `it does not take part yet: ${problem}`);
    return report;
  }
}

/** Returns a local address for each of the cluster's networks. @throws HoldfastError JOIN_FAILED */
async function addressesTowards(targets: readonly string[]): Promise<string[]> {
  const addresses = await Promise.all(targets.map(addressTowards));
  return addresses.map((address, link) => {
    // Reject a duplicate: a route through a gateway may yield another link's address, which cannot be bound twice.
    if (address !== undefined && addresses.indexOf(address) === link) return address;
    const problem = `this machine is not in the network of ${targets[link]}: connect it, or use --address IP for each network`;
    throw new HoldfastError('JOIN_FAILED', { problem, addresses: targets.join(', ') });
  });
}
