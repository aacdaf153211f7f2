import { BUILT_IN_ALERTS } from '@holdfast/model';
import { type Cluster, nodeNumber, PACEMAKER_VERSION } from '@holdfast/pacemaker-tools';
import type { AlertRunner } from '@holdfast/ports';
import { alertEnvironment } from './alert-environment.ts';
import type { AlertEvent } from './alert-event.ts';
import type { AlertTarget } from './alert-targets.ts';

export interface AlertCourierOptions {
  readonly seen: Cluster;
  readonly clusterName: string;
  readonly runner: AlertRunner;
  /** Program that is run for `webhook` and `mail`. */
  readonly builtInProgram: string;
}

/** Events that one message holds. */
const MOST_TOGETHER = 100;
const MAILS_EVERY_MS = 10_000;

/** Brings events to a recipient: by the program of the alert, for each event as in Pacemaker, or by a built-in one. */
export class AlertCourier {
  readonly #options: AlertCourierOptions;
  #sequence = 0;

  constructor(options: AlertCourierOptions) {
    this.#options = options;
  }

  /** Number of events that are told together. */
  together({ path }: AlertTarget): number {
    return BUILT_IN_ALERTS.has(path) ? MOST_TOGETHER : 1;
  }

  /** Least time between two messages: a failover would fill the inbox of a person. Milliseconds. */
  gatherMs({ path }: AlertTarget): number {
    return path === 'mail' ? MAILS_EVERY_MS : 0;
  }

  /** Resolves with why they did not reach the recipient, or undefined. */
  deliver(target: AlertTarget, events: readonly AlertEvent[]): Promise<string | undefined> {
    return BUILT_IN_ALERTS.has(target.path) ? this.#message(target, events) : this.#call(target, events[0]);
  }

  async #call(target: AlertTarget, event: AlertEvent | undefined): Promise<string | undefined> {
    if (!event) return undefined;
    const { seen, runner } = this.#options;
    this.#sequence += 1;
    const environment = alertEnvironment(target, event, {
      version: PACEMAKER_VERSION,
      sequence: this.#sequence,
      numberOf: (node) => nodeNumber(seen, node),
    });
    const { path: file, timeoutMs, timestampFormat } = target;
    return runner.run({ file, environment, timeoutMs, timestampFormat });
  }

  async #message(target: AlertTarget, events: readonly AlertEvent[]): Promise<string | undefined> {
    const { seen, clusterName, runner, builtInProgram } = this.#options;
    const { path: by, recipient = '', attributes, timeoutMs } = target;
    const message = { by, recipient, attributes, cluster: clusterName, member: seen.self, events };
    const problem = await runner.run({
      file: process.execPath,
      args: [builtInProgram],
      environment: proxyEnvironment(attributes.proxy),
      input: JSON.stringify(message),
      timeoutMs,
    });
    // Our own program has said what was wrong.
    return problem?.replace(/ \(exit code 1\)$/, '');
  }
}

/** Node's own way to have requests go through a proxy. */
function proxyEnvironment(proxy: string | undefined): Readonly<Record<string, string>> {
  return proxy === undefined ? {} : { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
}
