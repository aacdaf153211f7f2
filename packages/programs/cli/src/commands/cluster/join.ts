import { fetchConfiguration } from '@holdfast/admin';
import { type ControlClient, DEFAULT_SOCKET } from '@holdfast/client';
import { ConfigurationFacts, HoldfastError } from '@holdfast/model';
import {
  DEFAULT_TIMING,
  formatTiming,
  isSameTiming,
  outlastElection,
  readTokenBody,
  splitJoinToken,
} from '@holdfast/protocol';
import { Args, Flags } from '@oclif/core';
import { confirmMembership, type MembershipResult } from '../../cluster/existing-membership.ts';
import { localAddresses, routeTowards } from '../../cluster/local-addresses.ts';
import { ownAddressTowards } from '../../cluster/own-address.ts';
import { prepareMachine } from '../../cluster/prepare-machine.ts';
import { ONLINE_TIMEOUT_MS, waitUntilOnline } from '../../cluster/wait-until-online.ts';
import { awaitWatchdogs, watchdogHosts, watchdogLack } from '../../cluster/watchdog-fencing.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { readToken } from '../../command/join-token.ts';

export class ClusterJoin extends HoldfastCommand {
  static override summary = 'Join this host to a cluster with a join token.';
  static override description =
    'On a newly installed host, the command also writes the node settings and starts the daemon. If TOKEN is ' +
    'omitted or is "-", the token is read from a prompt or standard input. A token on the command line is saved ' +
    'in the shell history, and is briefly visible to other users of this host. On a node that is already in the ' +
    'cluster of the token, the command changes nothing, even if the token has expired.';
  static override examples = [
    '<%= config.bin %> cluster join',
    'ssh n1 holdfast cluster token | <%= config.bin %> cluster join',
    '<%= config.bin %> cluster join --token-file FILE',
  ];
  static override args = {
    token: Args.string({
      description: 'Join token printed by "cluster init" or "cluster token"',
      required: false,
      // Otherwise oclif would treat all of standard input as the token.
      ignoreStdin: true,
    }),
  };
  static override flags = {
    'token-file': Flags.string({
      helpValue: 'FILE',
      description: 'Read the join token from this file',
      exclusive: ['token'],
    }),
    node: Flags.string({ helpValue: 'NAME', description: 'Name of this node (default: the host name)' }),
    address: Flags.string({
      helpValue: 'IP',
      description:
        'IP address of this node for cluster traffic; repeat for each network (default: the addresses on the routes ' +
        'to the cluster)',
      multiple: true,
      multipleNonGreedy: true,
    }),
  };

  override async run(): Promise<MembershipResult> {
    const { args, flags } = await this.parse(ClusterJoin);
    const { token: given = '-' } = args;
    const token = given === '-' ? await readToken(flags['token-file']) : given;
    const client = this.client(flags);
    const { members, timing, clusterName, clusterUuid } = readTokenBody(splitJoinToken(token).body);
    const settings = { name: flags.node, addresses: flags.address };
    let changed = false;
    const daemon = await prepareMachine({
      client,
      given: settings,
      findAddresses: () => addressesTowards(members[0]?.addresses ?? []),
      // Only the installed daemon can be reconfigured. Any other one compares its timing with the token itself.
      timing: client.socketPath === DEFAULT_SOCKET ? timing : undefined,
      log: (...lines) => {
        changed = true;
        this.printLines(...lines);
      },
    });
    if (daemon.clusterName !== null) {
      const member = await confirmMembership(client, daemon, {
        ...settings,
        timing,
        clusterName,
        clusterUuid,
      });
      this.printLines(
        `${member.name} is already in cluster ${member.clusterName}${changed ? '' : '; nothing was changed'}`,
      );
      return { ...member, changed };
    }
    const report = await client.join(token);
    this.printLines(`${report.name} joined cluster ${report.clusterName ?? ''}`);
    // A token without timing comes from a cluster with the default timing.
    if (timing === undefined && report.timing && !isSameTiming(report.timing, DEFAULT_TIMING))
      this.logToStderr(
        `warning: this node has ${formatTiming(report.timing)}, but the cluster probably has the default timing. ` +
          'Unequal timing can cause a split brain: run holdfast cluster check',
      );
    const timeoutMs = outlastElection(ONLINE_TIMEOUT_MS, report.timing);
    const problem = await waitUntilOnline(client, report.name, timeoutMs);
    if (problem === undefined) await this.#reportWatchdog(client, report.name);
    this.printLines(
      problem === undefined ? 'see: holdfast status' : `the node is not online yet: ${problem}`,
    );
    return { ...report, changed: true };
  }

  /** The host has joined by now, so nothing here fails the command. */
  async #reportWatchdog(client: ControlClient, name: string): Promise<void> {
    try {
      const facts = new ConfigurationFacts((await fetchConfiguration(client)).configuration);
      const kind = facts.value('fencing-watchdog');
      if (!kind || facts.value('fencing-watchdog-timeout') <= 0 || facts.value('maintenance-mode')) return;
      const hosts = watchdogHosts(await client.status(), await client.machines([]));
      const host = hosts.find(({ node }) => node === name);
      const lack = host && watchdogLack(host, kind);
      if (lack) this.logToStderr(`warning: no watchdog can fence this node: ${lack.problem}; ${lack.remedy}`);
      else if (host) this.printLines(...(await awaitWatchdogs(client, kind, (each) => each.name === name)));
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      this.logToStderr(`warning: it is unknown whether this node has armed a watchdog: ${error.message}`);
    }
  }
}

/** Returns a local address for each of the cluster's networks. @throws HoldfastError JOIN_FAILED, USAGE */
async function addressesTowards(targets: readonly string[]): Promise<string[]> {
  const routes = await Promise.all(targets.map(routeTowards));
  const all = localAddresses();
  const addresses = routes.map((route) => route && ownAddressTowards(all, route));
  return addresses.map((address, link) => {
    // Reject a duplicate: a route through a gateway may yield another link's address, which cannot be bound twice.
    if (address !== undefined && addresses.indexOf(address) === link) return address;
    const problem =
      `this host is not on the network of ${targets[link]}: ` +
      'connect it, or use --address IP for each network';
    throw new HoldfastError('JOIN_FAILED', { problem, addresses: targets.join(', ') });
  });
}
