import {
  acceptance,
  afterShutdown,
  explainState,
  fetchConfiguration,
  obstacleTo,
  waitForStatus,
  withEverythingStopped,
} from '@holdfast/admin';
import type { ControlClient, ResourceReport, StatusReport } from '@holdfast/client';
import { ConfigurationFacts, HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { expectLeaveConfirmation, expectStopConfirmation } from '../../cluster/stop-confirmation.ts';
import { type ShutdownOutcome, waitForShutdown } from '../../cluster/wait-for-shutdown.ts';
import { acceptFlag } from '../../command/accept-flag.ts';
import { durationFlagOr, waitFlag } from '../../command/duration-flag.ts';
import { PreviewableCommand } from '../../command/previewable-command.ts';

/** How long to wait for the shutdown: more than any reasonable sum of stop timeouts. Milliseconds. */
const SHUTDOWN_TIMEOUT_MS = 3_600_000;

export class ClusterStop extends PreviewableCommand {
  static override summary =
    'Move resources off this node and stop its daemon, or stop the whole cluster with --all.';
  static override examples = ['<%= config.bin %> cluster stop', '<%= config.bin %> cluster stop --all'];
  static override flags = {
    all: Flags.boolean({ description: 'Stop all resources and the daemons of all nodes', default: false }),
    accept: acceptFlag(),
    within: durationFlagOr('1min', 'Time allowed for resources to move off this node'),
    wait: waitFlag('Wait until the daemon on this node has exited (default: 1h with --all)'),
  };

  protected override readonly bareWaitMs = SHUTDOWN_TIMEOUT_MS;

  override async run(): Promise<unknown> {
    const { flags } = await this.parse(ClusterStop);
    const client = this.client(flags);
    const { answeredBy, leader, resources, nodes } = await client.status();
    const unmanaged = resources.filter(
      ({ managed, blocked, nodes }) => !managed && !blocked && nodes.length > 0,
    );
    // Without a leader nothing is promoted, and the daemon must still be able to stop.
    if (!flags.all && leader !== null)
      await this.checkCosts(flags, { resources }, (now) => afterShutdown(now, answeredBy));
    if (!flags.all) await this.warnAboutNodeLoss(flags, answeredBy, 'left');
    const proceeds = await this.previewOrConfirm(flags, (now) =>
      flags.all ? withEverythingStopped(now) : afterShutdown(now, answeredBy),
    );
    if (!proceeds) return undefined;
    if (flags.all)
      return flags.wait === 0 ? this.#stopAll(client) : this.#stopAllAndWait(client, unmanaged, flags.wait);
    const isLocking = leader !== null && (await locksResources(client));
    const hasTarget = nodes.some(
      ({ name, state, standby, witness }) =>
        name !== answeredBy && state === 'online' && !standby && !witness,
    );
    const what = isLocking
      ? 'stopping the resources of this node, which shutdown-lock keeps from moving'
      : hasTarget
        ? 'moving resources off this node'
        : 'stopping the resources of this node, because no other node can take them';
    const leave = async () => {
      const answer = await client.leave({ timeoutMs: flags.within, ...acceptance(flags.accept) });
      this.printLines(`${what}; the daemon will then exit`);
      return answer;
    };
    if (!flags.wait) return leave();
    const listening = new AbortController();
    try {
      const confirm = await expectLeaveConfirmation(client, answeredBy, listening.signal);
      const answer = await leave();
      await this.#waitForLeave(client, answeredBy, flags.wait);
      await confirm();
      this.printLines('the daemon has exited');
      return answer;
    } finally {
      listening.abort();
    }
  }

  /** The daemon's exit is the last thing that this node can observe. @throws HoldfastError TIMEOUT, WAIT_FAILED */
  async #waitForLeave(client: ControlClient, node: string, timeoutMs: number): Promise<void> {
    const operation = `stopping ${node}`;
    const own = ({ resources }: StatusReport) =>
      resources.filter(({ nodes, managed, blocked }) => nodes.includes(node) && (managed || blocked));
    let last: StatusReport | undefined;
    const observe = (status: StatusReport): boolean => {
      last = status;
      return false;
    };
    await waitForStatus(client, observe, {
      timeoutMs,
      operation,
      problem: () => 'the daemon is still running',
      obstacle: (status) => obstacleTo(status, own(status)),
    }).catch((error: unknown) => {
      if (!(error instanceof HoldfastError) || error.code !== 'NOT_CONNECTED') throw error;
    });
    const stuck = last && own(last).find(({ blocked }) => blocked);
    if (stuck) throw new HoldfastError('WAIT_FAILED', { operation, problem: explainState(last, stuck.id) });
    const { ended } = await waitForShutdown(client, { withinMs: timeoutMs, log: () => undefined });
    if (!ended)
      throw new HoldfastError('TIMEOUT', { operation, timeoutMs, problem: 'the daemon is still running' });
  }

  async #stopAll(client: ControlClient): Promise<unknown> {
    const answer = await client.stopAll();
    this.printLines('stopping all resources; all daemons will then exit');
    return answer;
  }

  async #stopAllAndWait(
    client: ControlClient,
    unmanaged: readonly ResourceReport[],
    withinMs = SHUTDOWN_TIMEOUT_MS,
  ): Promise<ShutdownOutcome> {
    const listening = new AbortController();
    try {
      const confirm = await expectStopConfirmation(client, listening.signal);
      await this.#stopAll(client);
      const outcome = await waitForShutdown(client, {
        withinMs,
        log: (line) => this.printLines(line),
      });
      if (!outcome.ended)
        this.error(`still running: ${[...outcome.members, ...outcome.active].join(', ')}`, { exit: 1 });
      if (outcome.cutOff)
        this.error(
          'this node lost contact with the cluster before the shutdown finished: check the other nodes',
          { exit: 1 },
        );
      await confirm(outcome);
      const active = unmanaged.map(({ id }) => id);
      const activeOn = [...new Set(unmanaged.flatMap(({ nodes }) => nodes))];
      const rest = `; unmanaged resources are still running: ${active.join(', ')} (on ${activeOn.join(', ')})`;
      this.printLines(`the cluster has stopped${active.length > 0 ? rest : ''}`);
      return { ...outcome, active, activeOn };
    } finally {
      listening.abort();
    }
  }
}

/** Returns whether `shutdown-lock` is set. A configuration that cannot be read must not prevent the shutdown. */
function locksResources(client: ControlClient): Promise<boolean> {
  return fetchConfiguration(client).then(
    ({ configuration }) => new ConfigurationFacts(configuration).value('shutdown-lock'),
    () => false,
  );
}
