import { userInfo } from 'node:os';
import type { ControlClient, DaemonReport } from '@holdfast/client';
import { listed } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { acceptsConnections } from '../../cluster/port-probe.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast cluster recover`: lets an operator override the loss of a majority (rule 10). */
export class ClusterRecover extends HoldfastCommand {
  static override summary = 'Force one node to continue alone after quorum is permanently lost.';
  static override description =
    'Run this on the surviving node. If there are several, choose the one that was most recently in the majority. ' +
    'Acknowledged changes that had not reached this node are lost. All other nodes are excluded, and can rejoin ' +
    'only with an empty state directory and a new join token.\n\n' +
    'If a majority is in fact still running, this causes split brain: two clusters run the same resources and ' +
    'corrupt their data.\n\n' +
    'The recovery is recorded with your user name. The resources of lost nodes are recovered after those nodes are ' +
    'fenced, or confirmed off with "node confirm".';
  static override usage = 'cluster recover --survivor NODE --reason TEXT --yes';
  static override examples = [
    '<%= config.bin %> cluster recover --survivor n1 --reason "n2 and n3 were destroyed by fire" --yes',
  ];
  static override flags = {
    survivor: Flags.string({
      helpValue: 'NODE',
      description: 'Name of this node, which becomes the only voter',
      required: true,
    }),
    reason: Flags.string({
      helpValue: 'TEXT',
      description: 'Why you force the recovery, and how you know that the other nodes are down',
      required: true,
    }),
    yes: Flags.boolean({ description: 'Confirm that the other nodes will not return', default: false }),
    force: Flags.boolean({
      description: 'Recover even if something accepts connections at the address of another node',
      default: false,
    }),
  };

  override async run(): Promise<DaemonReport> {
    const { flags } = await this.parse(ClusterRecover);
    const { survivor, reason } = flags;
    if (!flags.yes) {
      throw new HoldfastError('USAGE', {
        problem:
          'forced recovery can lose changes: pass --yes to confirm that the other nodes are permanently down',
      });
    }
    const operator = userInfo().username;
    const client = this.client(flags);
    if (!flags.force) await refuseIfOthersLive(client);
    const report = await client.recover({ survivor, operator, reason });
    this.printLines(
      `recorded: ${operator} made ${survivor} the only voter of ${report.clusterName ?? ''} (${report.clusterUuid ?? ''})`,
      'next steps:',
      '  holdfast status                                    shows running and blocked resources',
      '  holdfast node confirm NODE --powered-off --reason  for each lost node that no device can fence',
      '  holdfast cluster token                             for each node that rejoins, with an empty state directory',
    );
    return report;
  }
}

/**
 * Refuses the recovery if other nodes accept connections. This node may have been removed without knowing it, because a
 * removed node receives no messages. If recovered alone, it would fence the others and start their resources.
 * @throws HoldfastError RECOVERY_REFUSED
 */
async function refuseIfOthersLive(client: ControlClient): Promise<void> {
  const { name: self, reach = [] } = await client.daemon();
  const probes = reach.map(async ({ name, addresses }) => {
    const isReachable =
      name !== self && (await Promise.all(addresses.map(acceptsConnections))).includes(true);
    return isReachable ? [name] : [];
  });
  const reachable = (await Promise.all(probes)).flat();
  if (reachable.length === 0) return;
  const linked = reach.flatMap(({ name, connected }) => (connected.includes(true) ? [name] : []));
  if (linked.length > 0) {
    const problem = `this node is still connected to ${listed(linked)}, so the cluster may have quorum: see holdfast status`;
    throw new HoldfastError('RECOVERY_REFUSED', { problem });
  }
  const problem =
    `${listed(reachable)} still accept${reachable.length === 1 ? 's' : ''} connections; ` +
    'this node may have been replaced or removed from the cluster: run holdfast status there ' +
    '(use --force if that host is no longer a cluster node)';
  throw new HoldfastError('RECOVERY_REFUSED', { problem });
}
