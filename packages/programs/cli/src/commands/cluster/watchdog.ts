import { fetchConfiguration } from '@holdfast/admin';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { ConfigurationFacts, HoldfastError, WATCHDOG_KINDS, type WatchdogKind } from '@holdfast/model';
import { describeWatchdog, WATCHDOG_PROBLEMS, type WatchdogDevice } from '@holdfast/protocol';
import { Args } from '@oclif/core';
import { listOf } from '../../cluster/finding.ts';
import {
  awaitWatchdogs,
  commonKind,
  requireWatchdogs,
  riskNote,
  setWatchdogFencing,
  type WatchdogHost,
  watchdogHosts,
  watchdogLack,
} from '../../cluster/watchdog-fencing.ts';
import { type ChangeFlags, EditCommand } from '../../command/edit-command.ts';

const COMMAND = 'holdfast cluster watchdog';

interface WatchdogResult {
  /** The value of `fencing-watchdog`; null if it is not set. */
  readonly kind: WatchdogKind | null;
  /** The devices of each node but a witness; null if they are unknown. */
  readonly nodes: readonly { readonly node: string; readonly devices: readonly WatchdogDevice[] | null }[];
}

export class ClusterWatchdog extends EditCommand {
  static override summary = 'Show the watchdogs, or turn watchdog fencing on or off for all nodes.';
  static override description =
    'KIND is the weakest kind of watchdog that you accept. Each node finds its best device, loads the driver if ' +
    'needed, and arms it without a restart. Nodes that join later do the same. If a node has no such device, the ' +
    'command says how to add one, and changes nothing.\n\n' +
    'A hardware watchdog resets a physical host in any case. An emulated one stands still while its guest is paused, ' +
    'and softdog also while its kernel hangs. With those two, a service can run twice.';
  static override examples = [
    '<%= config.bin %> cluster watchdog',
    '<%= config.bin %> cluster watchdog emulated',
    '<%= config.bin %> cluster watchdog off',
  ];
  static override args = {
    kind: Args.string({
      description: 'Weakest kind of watchdog to use, or "off"',
      options: [...WATCHDOG_KINDS, 'off'],
      ignoreStdin: true,
    }),
  };

  override async run(): Promise<WatchdogResult> {
    const { args, flags } = await this.parse(ClusterWatchdog);
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: 'watchdog fencing', path });
    const client = this.client(flags);
    const isShown = args.kind === undefined;
    const { configuration } = await (isShown
      ? this.reader(flags).configuration()
      : fetchConfiguration(client));
    const facts = new ConfigurationFacts(configuration);
    const kind = isShown
      ? facts.value('fencing-watchdog')
      : WATCHDOG_KINDS.find((each) => each === args.kind);
    if (!isShown) await this.#set(flags, facts, kind);
    const status = await client.status();
    const hosts = await readHosts(client, status);
    if (isShown) this.#show(hosts, facts, status);
    return {
      kind: kind ?? null,
      nodes: hosts.map(({ node, watchdogs }) => ({ node, devices: watchdogs ?? null })),
    };
  }

  async #set(flags: ChangeFlags, facts: ConfigurationFacts, kind: WatchdogKind | undefined): Promise<void> {
    const client = this.client(flags);
    const status = await client.status();
    if (kind) requireWatchdogs(await readHosts(client, status), kind, COMMAND);
    const done = `watchdog fencing is ${kind ? 'on' : 'off'}`;
    await this.change(flags, (draft) => setWatchdogFencing(draft, facts, kind), done);
    if (!flags['dry-run']) {
      const hosts = status.nodes.filter(({ witness, state }) => !witness && (kind || state === 'online'));
      const paused = hosts.filter(
        ({ maintenance }) => kind && (maintenance || facts.value('maintenance-mode')),
      );
      const names = hosts.filter((each) => !paused.includes(each)).map(({ name }) => name);
      this.printLines(
        ...(await awaitWatchdogs(client, kind, ({ name }) => names.includes(name))),
        ...paused.map(({ name }) => `${name}: the watchdog will be armed when the maintenance ends`),
      );
    }
    if (kind) this.printLines(...riskNote(kind), ...tieNote(status));
  }

  #show(hosts: readonly WatchdogHost[], facts: ConfigurationFacts, status: StatusReport): void {
    for (const host of hosts) {
      const lines = host.watchdogs?.map((each) => `${host.node}: ${describeWatchdog(each)} ${stateOf(each)}`);
      this.printLines(...(lines?.length ? lines : [watchdogLack(host, 'softdog')?.problem ?? '']));
    }
    const kind = facts.value('fencing-watchdog');
    const best = commonKind(hosts);
    if (facts.value('fencing-watchdog-timeout') > 0) {
      const devices = kind ? `for the kind ${kind} or better` : "for the devices in the nodes' settings";
      this.printLines(
        `Watchdog fencing is on, ${devices}.`,
        ...unarmedWarning(status),
        ...(kind ? riskNote(kind) : []),
        ...tieNote(status),
      );
    } else if (best)
      this.printLines(`Watchdog fencing is off. To turn it on: ${COMMAND} ${best}`, ...riskNote(best));
    else {
      const remedies = hosts.flatMap((each) => watchdogLack(each, 'softdog')?.remedy ?? []);
      this.printLines(`Watchdog fencing is off. To make it possible: ${remedies.join('; ')}.`);
    }
  }
}

async function readHosts(client: ControlClient, status: StatusReport): Promise<WatchdogHost[]> {
  return watchdogHosts(status, await client.machines([]));
}

function stateOf({ problem, isRunning }: WatchdogDevice): string {
  if (problem) return WATCHDOG_PROBLEMS[problem];
  return isRunning ? 'is armed' : 'is available';
}

function unarmedWarning({ nodes }: StatusReport): string[] {
  const names = nodes
    .filter(({ state, witness, watchdogMs }) => state === 'online' && !witness && watchdogMs === undefined)
    .map(({ name }) => name);
  return names.length > 0 ? [`warning: no watchdog can fence ${listOf(names)} at present`] : [];
}

/** Rule 11: in a tie, a watchdog's timeout confirms nothing. */
function tieNote({ votes }: StatusReport): string[] {
  return votes.total === 2 && votes.object === undefined
    ? ['note: two nodes fail over by watchdog only with a witness or an S3 tiebreaker']
    : [];
}
