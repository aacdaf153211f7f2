import { liveScores, readCondition, showStatus, waitForStatus } from '@holdfast/admin';
import type { StatusReport } from '@holdfast/client';
import { escapeControlCharacters } from '@holdfast/text';
import { Flags } from '@oclif/core';
import { durationFlagOr } from '../command/duration-flag.ts';
import { type ConnectionFlags, HoldfastCommand } from '../command/holdfast-command.ts';
import { reportStatus, type StatusOptions } from '../status/report-status.ts';

interface StatusFlags extends ConnectionFlags, StatusOptions {
  readonly wait: string | undefined;
  readonly within: number;
}

/** `holdfast status`: shows the cluster as the queried node sees it. */
export class Status extends HoldfastCommand {
  static override summary =
    'Show the health of the cluster, with the cause of each problem and how to fix it.';
  static override examples = [
    '<%= config.bin %> status',
    '<%= config.bin %> status --all',
    '<%= config.bin %> status --watch',
    '<%= config.bin %> status --simple',
    '<%= config.bin %> status --wait web=running --within 30',
    '<%= config.bin %> status --json',
  ];
  static override flags = {
    scores: Flags.boolean({
      char: 's',
      description: 'Also show the current placement and promotion scores',
      default: false,
    }),
    watch: Flags.boolean({ char: 'w', description: 'Keep running and show each change', default: false }),
    all: Flags.boolean({ description: 'Also show healthy nodes and resources', default: false }),
    by: Flags.option({
      description: 'Show everything, grouped by node or by resource',
      options: ['node', 'resource'] as const,
    })(),
    simple: Flags.boolean({
      description: 'Print one line and return the exit code of a monitoring plugin (see --exit-code)',
      default: false,
    }),
    'exit-code': Flags.boolean({
      description: 'Exit with 0 (OK), 1 (warning), 2 (critical: outage or no quorum) or 3 (unknown)',
      default: false,
    }),
    wait: Flags.string({
      helpValue: 'CONDITION',
      description:
        'Wait for a condition: quorum (the cluster has quorum), idle (quorum, and the cluster has acted on all changes), ' +
        'well (quorum, no critical problem, no transition in progress, every resource that should run is running, and no replica is still joining), ' +
        'RESOURCE=running|stopped|promoted, RESOURCE@NODE (running on that node), NODE=online, or NODE=offline ' +
        '(offline or fenced; fails at once for an unknown node)',
    }),
    within: durationFlagOr('1min', 'Timeout for --wait'),
  };

  override async run(): Promise<StatusReport | undefined> {
    const { flags } = await this.parse(Status);
    if (flags.watch) return this.#watch(flags);
    let status: StatusReport | undefined;
    const read = async () => {
      status = await this.#status(flags);
      return status;
    };
    return reportStatus(read, flags, this, async (lines) => {
      this.printColoured(...lines);
      if (flags.scores)
        this.printLines('', await liveScores(this.client(flags), this.fileOf(flags) ? undefined : status));
    });
  }

  #status({ wait, within, ...flags }: StatusFlags): Promise<StatusReport> {
    const client = this.client(flags);
    if (wait === undefined) return client.status();
    const { isMet, problem } = readCondition(wait);
    return waitForStatus(client, isMet, {
      isConfirmed: true,
      timeoutMs: within,
      operation: `waiting for ${wait}`,
      problem,
      onUnreachable: ({ why }) => this.logToStderr(`waiting for the daemon, which is unreachable: ${why}`),
    });
  }

  async #watch(flags: StatusFlags): Promise<undefined> {
    const interrupted = new AbortController();
    process.once('SIGINT', () => interrupted.abort());
    const isTerminal = process.stdout.isTTY === true;
    for await (const item of this.client(flags).watch({ signal: interrupted.signal })) {
      if (item.kind !== 'status') continue;
      if (this.jsonEnabled())
        process.stdout.write(`${escapeControlCharacters(JSON.stringify(item.status))}\n`);
      else {
        // Redraw the screen on a terminal. Otherwise append each status to the output.
        const text = showStatus(item.status, flags).join('\n');
        process.stdout.write(isTerminal ? `\u001b[H\u001b[2J${text}\n` : `${text}\n\n`);
      }
    }
    return undefined;
  }
}
