import { userInfo } from 'node:os';
import { type ControlClient, type DaemonReport, listed } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { acceptsConnections } from '../../cluster/port-probe.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast cluster recover`: lets an operator override the loss of a majority (rule 10). */
export class ClusterRecover extends HoldfastCommand {
  static override summary = 'Go on with one member alone when a majority is gone for good.';
  static override description =
    `Run this on the machine that survives; choose the one that was in the majority last. Changes that
were acknowledged but had not reached it are lost. All other members are left behind: they may come back only with an
emptied state directory and a new token. If a majority is in fact alive, you get two clusters, and what they both run
is damaged. The decision is recorded with your name. Resources of lost nodes are recovered once they are fenced, or
confirmed with "node confirm".`;
  static override flags = {
    survivor: Flags.string({ description: 'name of this member, the one that goes on', required: true }),
    reason: Flags.string({ description: 'why, and how you know that the others are gone', required: true }),
    yes: Flags.boolean({ description: 'confirm that the other members will not come back', default: false }),
    force: Flags.boolean({
      description: 'also where something still takes connections at the addresses of the others',
      default: false,
    }),
  };

  override async run(): Promise<DaemonReport> {
    const { flags } = await this.parse(ClusterRecover);
    const { survivor, reason } = flags;
    if (!flags.yes) {
      throw new HoldfastError('USAGE', {
        problem: 'give --yes when you know that the other members are gone for good; changes may be lost',
      });
    }
    const operator = userInfo().username;
    const client = this.client(flags);
    if (!flags.force) await refuseIfOthersLive(client);
    const report = await client.recover({ survivor, operator, reason });
    this.printLines(
      `recorded: ${operator} made ${survivor} the only voter of ${report.clusterName ?? ''} (${report.clusterUuid ?? ''})`,
      'next:',
      '  holdfast status                                    what runs, and what is blocked',
      '  holdfast node confirm NODE --powered-off --reason  for each lost node that no device can fence',
      '  holdfast cluster token                             for each machine that comes back, wiped',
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
  const problem =
    `${listed(reachable)} still take${reachable.length === 1 ? 's' : ''} connections; this member may have been removed ` +
    `from the cluster, or replaced: see holdfast status there (--force, if that is no member any more)`;
  throw new HoldfastError('RECOVERY_REFUSED', { problem });
}
