import { BUILT_IN_ALERTS } from '@holdfast/model';
import { nodeNumber, PACEMAKER_VERSION } from '@holdfast/pacemaker-tools';
import { outputTail, type ProcessRunner, processProblem } from '@holdfast/ports';
import type { DaemonView } from '@holdfast/protocol';
import { alertEnvironment } from './alert-environment.ts';
import type { AlertEvent } from './alert-event.ts';
import type { AlertTarget } from './alert-targets.ts';
import type { DeliveryAttempt } from './delivery-queue.ts';
import type { Refusal } from './program/message.ts';

export interface AlertSenderOptions {
  readonly seen: DaemonView;
  readonly clusterName: string;
  readonly clusterUuid?: string;
  readonly runner: ProcessRunner;
  /** Path of the program that implements the built-in alerts. */
  readonly builtInProgram: string;
}

/** Maximum number of events in one webhook request or mail. */
const MAX_BATCH_SIZE = 100;
const MAIL_INTERVAL_MS = 10_000;

/** Wrapper that sets CRM_alert_timestamp using `date`. As in Pacemaker, an empty result leaves it unset. */
const WITH_TIMESTAMP = `stamp=$(date -d "@$CRM_alert_timestamp_epoch.$CRM_alert_timestamp_usec" "+$1" 2> /dev/null)
[ -z "$stamp" ] || export CRM_alert_timestamp="$stamp"
exec "$0"`;

/** Delivers events to a recipient through an alert agent (one run per event) or the built-in program. */
export class AlertSender {
  readonly #options: AlertSenderOptions;
  #sequence = 0;

  constructor(options: AlertSenderOptions) {
    this.#options = options;
  }

  batchSize({ path, getsIncidents }: AlertTarget): number {
    return BUILT_IN_ALERTS.has(path) && !getsIncidents ? MAX_BATCH_SIZE : 1;
  }

  /** Returns the minimum time between deliveries, which keeps a failover from flooding an inbox. */
  minIntervalMs({ path, getsIncidents }: AlertTarget): number {
    return path === 'mail' && !getsIncidents ? MAIL_INTERVAL_MS : 0;
  }

  /** Delivers the events. Resolves with an error message, or undefined on success. */
  deliver(
    target: AlertTarget,
    events: readonly AlertEvent[],
    attempt?: DeliveryAttempt,
  ): Promise<string | undefined> {
    return BUILT_IN_ALERTS.has(target.path)
      ? this.#runBuiltIn(target, events, attempt)
      : this.#runAgent(target, events[0]);
  }

  async #runAgent(target: AlertTarget, event: AlertEvent | undefined): Promise<string | undefined> {
    if (!event) return undefined;
    const { seen, runner } = this.#options;
    this.#sequence += 1;
    const environment = alertEnvironment(target, event, {
      version: PACEMAKER_VERSION,
      sequence: this.#sequence,
      numberOf: (node) => nodeNumber(seen, node),
    });
    const { path, timeoutMs, timestampFormat, isSecure } = target;
    const args = ['-c', WITH_TIMESTAMP, path, timestampFormat];
    const guardedFile = isSecure ? path : undefined;
    return processProblem(await runner.run({ file: '/bin/sh', args, environment, timeoutMs, guardedFile }));
  }

  async #runBuiltIn(
    target: AlertTarget,
    events: readonly AlertEvent[],
    attempt: DeliveryAttempt | undefined,
  ): Promise<string | undefined> {
    const { seen, clusterName, clusterUuid, runner, builtInProgram } = this.#options;
    const { path: by, recipient = '', attributes, timeoutMs } = target;
    const message = { by, recipient, attributes, cluster: clusterName, member: seen.self, events };
    const result = await runner.run({
      file: process.execPath,
      args: [builtInProgram],
      environment: {},
      input: JSON.stringify({ ...message, clusterUuid, addresses: attempt?.addresses }),
      timeoutMs,
    });
    const refused = parseRefused(result.stdout);
    if (refused) attempt?.onRefused(refused);
    // The program prints its own error message, to which exit code 1 adds nothing.
    return (result.code === 1 && outputTail(result)) || processProblem(result);
  }
}

/** Returns undefined if the program has printed nothing, or was killed while it printed. */
function parseRefused(stdout: string): Refusal | undefined {
  try {
    return JSON.parse(stdout) as Refusal;
  } catch {
    return undefined;
  }
}
