import { withEverythingStopped, withoutNode } from '@holdfast/admin';
import type { ControlClient, ResourceReport } from '@holdfast/client';
import { Flags } from '@oclif/core';
import { expectStopConfirmation } from '../../cluster/stop-confirmation.ts';
import { type ShutdownOutcome, waitForShutdown } from '../../cluster/wait-for-shutdown.ts';
import { PreviewableCommand } from '../../command/previewable-command.ts';

/** How long to wait for the shutdown: more than any reasonable sum of stop timeouts. Milliseconds. */
const SHUTDOWN_TIMEOUT_MS = 3_600_000;

/** `holdfast cluster stop`. */
export class ClusterStop extends PreviewableCommand {
  static override summary =
    'Move resources off this node and stop its daemon, or stop the whole cluster with --all.';
  static override flags = {
    all: Flags.boolean({ description: 'Stop all resources and the daemons of all nodes', default: false }),
    within: Flags.integer({
      description: 'Seconds to allow for resources to move off this node',
      default: 60,
      min: 1,
    }),
    wait: Flags.boolean({
      description: 'With --all, wait until the daemon on this node has exited',
      default: true,
      allowNo: true,
    }),
  };

  override async run(): Promise<unknown> {
    const { flags } = await this.parse(ClusterStop);
    const client = this.client(flags);
    const { answeredBy, resources } = await client.status();
    const unmanaged = resources.filter(
      ({ managed, blocked, nodes }) => !managed && !blocked && nodes.length > 0,
    );
    if (!flags.all) await this.warnAboutNodeLoss(flags, answeredBy, 'left');
    const proceeds = await this.previewOrConfirm(flags, (now) =>
      flags.all ? withEverythingStopped(now) : withoutNode(now, answeredBy),
    );
    if (!proceeds) return undefined;
    if (flags.all) return flags.wait ? this.#stopAllAndWait(client, unmanaged) : this.#stopAll(client);
    const answer = await client.leave({ timeoutMs: flags.within * 1000 });
    this.printLines('moving resources off this node; the daemon will then exit');
    return answer;
  }

  async #stopAll(client: ControlClient): Promise<unknown> {
    const answer = await client.stopAll();
    this.printLines('stopping all resources; all daemons will then exit');
    return answer;
  }

  async #stopAllAndWait(
    client: ControlClient,
    unmanaged: readonly ResourceReport[],
  ): Promise<ShutdownOutcome> {
    const listening = new AbortController();
    try {
      const confirm = await expectStopConfirmation(client, listening.signal);
      await this.#stopAll(client);
      const outcome = await waitForShutdown(client, {
        withinMs: SHUTDOWN_TIMEOUT_MS,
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
