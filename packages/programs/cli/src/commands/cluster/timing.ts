import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '@holdfast/client';
import { formatDuration, HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { readTiming, readTolerance } from '../../cluster/read-timing.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const POLL_MS = 200;
/** A node shortens its detection timeout only after the previous one has passed, which is at most a minute. */
const TIMEOUT_MS = 90_000;

export class ClusterTiming extends HoldfastCommand {
  static override summary = 'Show or change how long a node may be silent.';
  static override description =
    'A change applies to all nodes while their resources keep running, and overrides the node settings. The command ' +
    'returns once every running node uses it.';
  static override examples = [
    '<%= config.bin %> cluster timing',
    '<%= config.bin %> cluster timing --tolerance 10s',
  ];
  static override flags = {
    tolerance: Flags.string({
      description: 'Longest pause or network interruption for which a node is not fenced, from 0 to 10min',
      helpValue: 'DURATION',
    }),
    'detection-timeout': Flags.string({
      description:
        'Time after which a silent leader is replaced, and a node that is off is fenced, from 300ms to 60s',
      helpValue: 'DURATION',
    }),
  };

  override async run(): Promise<unknown> {
    const { flags } = await this.parse(ClusterTiming);
    const { tolerance, 'detection-timeout': detection } = flags;
    const change = {
      ...(tolerance !== undefined && { toleranceMs: readTolerance(tolerance) }),
      ...(detection !== undefined && { detectionMs: readTiming(detection).detectionTimeoutMs }),
    };
    const client = this.client(flags);
    const isChange = Object.keys(change).length > 0;
    const before = await (isChange ? client : this.reader(flags)).status();
    if (!before.timing)
      throw new HoldfastError('CONFIG_UNSUPPORTED', {
        problem: 'a CIB file has no timing',
      });
    if (isChange) await this.#change(client, change);
    const { toleranceMs, detectionMs } = { ...before.timing, ...change };
    const note = before.fencing.unsafe && toleranceMs > 0 ? ' (no effect while unsafe-recovery is set)' : '';
    this.printLines(
      `tolerance: ${toleranceMs === 0 ? 'none' : formatDuration(toleranceMs)}${note}`,
      `detection timeout: ${formatDuration(detectionMs)}`,
    );
    return { toleranceMs, detectionMs };
  }

  async #change(client: ControlClient, change: Parameters<ControlClient['timing']>[0]): Promise<void> {
    let problem = '';
    let answer = await client.timing(change);
    for (const untilMs = performance.now() + TIMEOUT_MS; performance.now() < untilMs; await sleep(POLL_MS)) {
      const pending = new Set([
        ...(change.detectionMs === undefined ? [] : answer.pending),
        ...(answer.rearming ?? []),
      ]);
      if (pending.size === 0) return;
      const names = [...pending].join(', ');
      if (problem === '') this.logToStderr(`waiting for ${names}`);
      problem = `the change is committed, but has not reached ${names}`;
      answer = await client.timing({}).catch((error: unknown) => {
        if (error instanceof HoldfastError && ['NO_LEADER', 'TIMEOUT'].includes(error.code)) return answer;
        throw error;
      });
    }
    throw new HoldfastError('TIMEOUT', {
      operation: 'the change of the timing',
      timeoutMs: TIMEOUT_MS,
      problem,
    });
  }
}
