import { pullImagesFor } from '@holdfast/admin';
import type { ControlClient, DrainAnswer } from '@holdfast/client';
import { setNodeSwitch } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { acceptFlag } from '../../command/accept-flag.ts';
import { durationFlagOr, SECOND_TO_WEEK } from '../../command/duration-flag.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { DrainSession } from '../../drain/drain-session.ts';
import { isShutdownPending } from '../../drain/pending-shutdown.ts';
import { runDrain } from '../../drain/run-drain.ts';

export class NodeDrain extends HoldfastCommand {
  static override summary =
    'Run a command, such as a reboot, on one node at a time with its resources moved away.';
  static override description =
    'Waits for a cluster-wide lock and until the local node can be spared, moves its resources away, and runs the ' +
    'command. The lock is released when the node is back in service and its replicas have caught up. If the command ' +
    'reboots the host, the cluster completes the drain. After a failure, no node is drained until you use --clear.';
  static override usage =
    'node drain [--within DURATION] [--reboots] [--accept COST,...] -- COMMAND [ARGUMENT]...';
  static override examples = [
    '<%= config.bin %> node drain -- systemctl reboot',
    '<%= config.bin %> node drain --within 1h -- apt-get -y dist-upgrade',
    '<%= config.bin %> node drain --clear',
  ];
  static override strict = false;
  static override flags = {
    within: durationFlagOr(
      '30min',
      'Timeout of each phase; the time spent behind other drains does not count',
      SECOND_TO_WEEK,
    ),
    reboots: Flags.boolean({
      description: 'Keep the lock until the host has rebooted, even if systemd knows of no pending reboot',
      default: false,
    }),
    accept: acceptFlag(),
    clear: Flags.boolean({
      description:
        "Cancel a drain before its command starts, or end a failed drain or the local node's wait for a reboot",
      default: false,
    }),
  };

  override async run(): Promise<{ readonly state: string }> {
    // The command's words are split off first, so that the parser neither reads nor reorders them.
    const at = this.argv.includes('--') ? this.argv.indexOf('--') : this.argv.length;
    const [program, ...args] = this.argv.slice(at + 1);
    const { argv, flags } = await this.parse(NodeDrain, this.argv.slice(0, at));
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: 'a drain', path });
    if (argv.length > 0 || flags.clear === Boolean(program))
      throw new HoldfastError('USAGE', { problem: 'give either a command after --, or --clear' });
    const client = this.client(flags);
    if (!program) return this.#clear(client);
    const log = (line: string): void => this.logToStderr(line);
    // Progress may have nowhere to go once a shutdown has closed the terminal.
    process.stderr.on('error', () => undefined);
    await pullImagesElsewhere(client, log);
    const session = new DrainSession(client, flags.within, log, flags.accept);
    return { state: await runDrain(session, { program, args, reboots: flags.reboots, log }) };
  }

  async #clear(client: ControlClient): Promise<{ readonly state: string }> {
    if (await isShutdownPending())
      throw new HoldfastError('DRAIN_ACTIVE', {
        node: (await client.status()).answeredBy,
        problem: 'this host is about to shut down: cancel that first (shutdown -c)',
      });
    const answer = await client.drain({ step: 'clear', id: 'clear' });
    const { state, node, cancelled = [] } = answer;
    if (cancelled.length > 0 && state === 'failed') {
      this.printLines(`cancelled the drain of ${node}; to release its lock, repeat this command`);
      return { state: 'cancelled' };
    }
    if (state !== 'none') throw new HoldfastError('DRAIN_ACTIVE', { node, problem: whyNotCleared(answer) });
    this.printLines(...cancelled.map((each) => `cancelled the drain of ${each}`));
    this.printLines('the lock is free: nodes can be drained');
    return { state: 'cleared' };
  }
}

function whyNotCleared({ state, node, reason }: DrainAnswer): string {
  if (state === 'refused') return reason ?? '';
  if (state === 'rebooting') return `it waits for a reboot; to call that off, run this command on ${node}`;
  return 'its command has started, so wait for its end';
}

/** Makes sure that the containers of the local node can start elsewhere. @throws HoldfastError DRAIN_REFUSED */
async function pullImagesElsewhere(client: ControlClient, log: (line: string) => void): Promise<void> {
  const { answeredBy: node } = await client.status();
  try {
    const warnings = await pullImagesFor(client, (draft) => setNodeSwitch(draft, node, 'standby', true), log);
    for (const warning of warnings) log(`warning: ${warning}`);
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    if (error.code === 'AGENT_REFUSES')
      throw new HoldfastError('DRAIN_REFUSED', { node, problem: String(error.details.problem) });
    // The drain itself waits for a cluster that has no leader.
    log(`warning: container images were not checked: ${error.message}`);
  }
}
