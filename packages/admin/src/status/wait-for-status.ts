import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

export interface WaitOptions {
  readonly timeoutMs: number;
  /** Name of the awaited operation, for the timeout error. */
  readonly operation: string;
  /** Describes the unmet condition, given the last status received. */
  readonly problem: (status: StatusReport | undefined) => string;
  /** Called once per outage of the daemon, after which the connection is retried. @default the error is thrown */
  readonly onUnreachable?: (error: HoldfastError) => void;
}

const RETRY_MS = 500;

/** Watches the cluster until a status satisfies the condition. @throws HoldfastError TIMEOUT, NOT_CONNECTED */
export async function waitForStatus(
  client: ControlClient,
  condition: (status: StatusReport) => boolean,
  options: WaitOptions,
): Promise<StatusReport> {
  const { operation, timeoutMs, problem, onUnreachable } = options;
  const signal = AbortSignal.timeout(timeoutMs);
  let last: StatusReport | undefined;
  let connectionError: HoldfastError | undefined;
  while (!signal.aborted) {
    try {
      for await (const item of client.watch({ signal })) {
        connectionError = undefined;
        if (item.kind !== 'status') continue;
        last = item.status;
        if (condition(last)) return last;
      }
    } catch (error) {
      if (!onUnreachable || !(error instanceof HoldfastError) || error.code !== 'NOT_CONNECTED') throw error;
      if (!connectionError) onUnreachable(error);
      connectionError = error;
      await sleep(RETRY_MS);
    }
  }
  throw connectionError ?? new HoldfastError('TIMEOUT', { operation, timeoutMs, problem: problem(last) });
}
