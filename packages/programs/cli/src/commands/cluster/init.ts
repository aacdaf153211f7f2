import {
  isUnconfigured,
  readCondition,
  restrictStandardOutput,
  waitForStatus,
  writeInitialDefaults,
} from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { WATCHDOG_KINDS, type WatchdogKind } from '@holdfast/model';
import { outlastElection, TOKEN_LIMITS } from '@holdfast/protocol';
import { Flags } from '@oclif/core';
import { checkPlatform } from '../../cluster/check-timing.ts';
import { confirmMembership, type MembershipResult } from '../../cluster/existing-membership.ts';
import { defaultRoute, localAddresses } from '../../cluster/local-addresses.ts';
import { addressesBeside, firstOwnAddress } from '../../cluster/own-address.ts';
import { prepareMachine } from '../../cluster/prepare-machine.ts';
import { readTiming } from '../../cluster/read-timing.ts';
import { ensureWatchdogFencing, ownWatchdogHost, requireWatchdogs } from '../../cluster/watchdog-fencing.ts';
import { durationFlagOr } from '../../command/duration-flag.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { tokenLine } from '../../command/join-token.ts';

const WATCHDOG_FLAG = 'holdfast cluster init --watchdog';

export class ClusterInit extends HoldfastCommand {
  static override summary = 'Create a cluster with this host as its first node.';
  static override description =
    'On a newly installed host, the command also writes the node settings and starts the daemon. It prints a join ' +
    'token for the other hosts, in the same form as "cluster token". On a node that is already in this cluster, it only ' +
    'completes an init that was interrupted.';
  static override examples = [
    '<%= config.bin %> cluster init --name shop',
    '<%= config.bin %> cluster init --name shop --watchdog emulated',
    '<%= config.bin %> cluster init --name shop --address 192.0.2.1 --address 198.51.100.1',
  ];
  static override flags = {
    name: Flags.string({ helpValue: 'NAME', char: 'n', description: 'Cluster name', default: 'holdfast' }),
    node: Flags.string({ helpValue: 'NAME', description: 'Name of this node (default: the host name)' }),
    address: Flags.string({
      helpValue: 'IP',
      description:
        'IP address of this node for cluster traffic; repeat for each network (default: the address on the default ' +
        'route)',
      multiple: true,
      multipleNonGreedy: true,
    }),
    'detection-timeout': Flags.string({
      description:
        'Time after which a silent node is fenced, from 300ms to 60s, with no tolerance; nodes that join adopt it ' +
        '(default: the node settings, or a timeout of 1s and a tolerance of 5s)',
      helpValue: 'DURATION',
    }),
    watchdog: Flags.option({
      description: 'Turn on watchdog fencing with devices of this kind or better, as "cluster watchdog" does',
      options: WATCHDOG_KINDS,
    })(),
    machines: Flags.integer({
      helpValue: 'COUNT',
      description: 'Number of nodes that can join with the printed token',
      default: 8,
      min: 0,
      max: TOKEN_LIMITS.machines,
    }),
    'valid-for': durationFlagOr('1h', 'Lifetime of the join token, in minutes unless it has a unit', {
      unit: 'min',
      min: 60_000,
      max: TOKEN_LIMITS.minutes * 60_000,
    }),
    defaults: Flags.boolean({
      description:
        'Write the resource defaults resource-stickiness=1, start-retry-interval=10s and monitor-retries=1',
      default: true,
      allowNo: true,
    }),
  };

  override async run(): Promise<MembershipResult> {
    const { flags } = await this.parse(ClusterInit);
    const detectionTimeout = flags['detection-timeout'];
    const timing = detectionTimeout === undefined ? undefined : readTiming(detectionTimeout);
    if (flags.watchdog) requireWatchdogs([await ownWatchdogHost()], flags.watchdog, WATCHDOG_FLAG);
    const client = this.client(flags);
    const given = { name: flags.node, addresses: flags.address };
    let changed = false;
    const daemon = await prepareMachine({
      client,
      given,
      findAddresses: async () => [this.#chooseAddress()],
      timing,
      log: (...lines) => {
        changed = true;
        this.printLines(...lines);
      },
    });
    const isRepeat = daemon.clusterName !== null;
    const report = isRepeat
      ? await confirmMembership(client, daemon, { ...given, timing, clusterName: flags.name })
      : await client.init({ clusterName: flags.name });
    const timeoutMs = outlastElection(20_000, report.timing);
    // Only an interrupted init leaves a single node whose configuration has never been changed.
    const isAlone = (report.reach?.length ?? 0) <= 1;
    const isNew = !isRepeat || (isAlone && (await isUnconfigured(client, timeoutMs)));
    if (isNew) {
      const { isMet, problem } = readCondition(`${report.name}=online`);
      // Wait until the first node is online, because anything done earlier would not be recorded.
      await waitForStatus(client, isMet, {
        timeoutMs,
        operation: `the first start of ${report.name}`,
        problem,
      });
      // A timeout that equals the default is not written to the settings, so the daemon has chosen a tolerance.
      if (timing && (await client.status()).timing?.toleranceMs) await client.timing({ toleranceMs: 0 });
      if (flags.defaults) await writeInitialDefaults(client);
    }
    if (flags.watchdog && (await this.#turnWatchdogsOn(client, flags.watchdog))) changed = true;
    if (isRepeat && !(isNew && flags.defaults)) {
      this.printLines(
        `${report.name} is already in cluster ${flags.name}${changed ? '' : '; nothing was changed'}`,
        'to add nodes, run: holdfast cluster token',
      );
      return { ...report, changed };
    }
    this.printLines(`created cluster ${flags.name} with ${report.name} as its first node`);
    if (flags.machines > 0 && !this.jsonEnabled())
      await this.#printJoinCommand(client, flags.machines, flags['valid-for']);
    await this.#recommendTolerance(client);
    return { ...report, changed: true };
  }

  /** Returns whether that was a change. */
  async #turnWatchdogsOn(client: ControlClient, kind: WatchdogKind): Promise<boolean> {
    const lines = await ensureWatchdogFencing(client, kind, WATCHDOG_FLAG);
    this.printLines(...lines);
    return lines.length > 0;
  }

  async #recommendTolerance(client: ControlClient): Promise<void> {
    // The cluster exists by now, and `cluster check` repeats the advice.
    const machines = await client.machines([]).catch(() => undefined);
    if (!machines) return;
    for (const { text, action } of checkPlatform({ status: await client.status(), machines }))
      this.logToStderr(`note: ${text}. To avoid needless resets, run: ${action}`);
  }

  #chooseAddress(): string {
    const all = localAddresses();
    const chosen = firstOwnAddress(all, defaultRoute());
    const others = addressesBeside(all, chosen).map((each) => `${each.address} on ${each.interface}`);
    if (others.length > 0)
      this.logToStderr(
        `note: this host also has ${others.join(' and ')}. Each network that all nodes share should be a link; ` +
          '"holdfast cluster check" says how to add one.',
      );
    return chosen;
  }

  async #printJoinCommand(client: ControlClient, machines: number, validMs: number): Promise<void> {
    const { token } = await client.token({ machines, validMs });
    restrictStandardOutput();
    const minutes = Math.floor(validMs / 60_000);
    this.printLines(
      `to add nodes (at most ${machines}), run "holdfast cluster join" on each new host within ` +
        `${minutes} minute${minutes === 1 ? '' : 's'}, and paste this secret at its prompt:`,
      '',
      tokenLine(token),
      '',
      'then run on any node: holdfast cluster check',
    );
  }
}
