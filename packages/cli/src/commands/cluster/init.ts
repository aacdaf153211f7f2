import { readCondition, waitForStatus, writeInitialDefaults } from '@holdfast/admin';
import { type ControlClient, type DaemonReport, TOKEN_LIMITS } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { localAddresses } from '../../cluster/local-addresses.ts';
import { prepareMachine } from '../../cluster/prepare-machine.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast cluster init`. */
export class ClusterInit extends HoldfastCommand {
  static override summary = 'Make this machine the first member of a new cluster.';
  static override description =
    'On a machine that was only installed it writes the local configuration and starts the daemon. It prints the line ' +
    'that further machines join with.';
  static override flags = {
    name: Flags.string({ char: 'n', description: 'name of the cluster', default: 'holdfast' }),
    node: Flags.string({ description: 'name of this machine in the cluster; without it that of the host' }),
    address: Flags.string({
      description:
        'own address towards the other machines, once for each network; without it that of the default route',
      multiple: true,
      multipleNonGreedy: true,
    }),
    machines: Flags.integer({
      description: 'so many further machines may join with the line that is printed',
      default: 8,
      min: 0,
      max: TOKEN_LIMITS.machines,
    }),
    'valid-for': Flags.integer({
      description: 'minutes the line can be used',
      default: 60,
      min: 1,
      max: TOKEN_LIMITS.minutes,
    }),
    defaults: Flags.boolean({
      description:
        'write the defaults of new clusters (stickiness, starts tried again, monitors asked twice)',
      default: true,
      allowNo: true,
    }),
  };

  override async run(): Promise<DaemonReport> {
    const { flags } = await this.parse(ClusterInit);
    const client = this.client(flags);
    await prepareMachine({
      client,
      given: { name: flags.node, addresses: flags.address },
      findAddresses: async () => [addressOfDefaultRoute()],
      log: (...lines) => this.printLines(...lines),
    });
    const report = await client.init({ clusterName: flags.name });
    const condition = readCondition(`${report.name}=online`);
    // Wait until the first node is online, because anything done earlier would not be recorded.
    await waitForStatus(client, condition.isMet, {
      timeoutMs: 20_000,
      operation: `the first member, ${report.name}`,
      problem: condition.problem,
    });
    if (flags.defaults) await writeInitialDefaults(client);
    this.printLines(`cluster ${flags.name} is created; its first member is ${report.name}`);
    if (flags.machines > 0 && !this.jsonEnabled())
      await this.#printJoinCommand(client, flags.machines, flags['valid-for']);
    return report;
  }

  async #printJoinCommand(client: ControlClient, machines: number, minutes: number): Promise<void> {
    const { token } = await client.token({ machines, validMs: minutes * 60_000 });
    this.printLines(
      `on each further machine, up to ${machines}, within ${minutes} minutes (as secret as a password until then):`,
      '',
      `holdfast cluster join ${token}`,
      '',
      'then, on any of them: holdfast cluster check',
    );
  }
}

/** @throws HoldfastError USAGE if the host has no network address */
function addressOfDefaultRoute(): string {
  const [first] = localAddresses();
  if (first) return first.address;
  throw new HoldfastError('USAGE', {
    problem: 'this machine has no address yet: set one up, or use --address IP',
  });
}
