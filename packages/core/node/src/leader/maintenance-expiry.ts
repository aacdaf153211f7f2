import {
  changeToJson,
  diffConfigurations,
  maintenanceTimers,
  timerDueMs,
  withMaintenanceEnded,
} from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../node-context.ts';

type Context = Uses<'options' | 'timing' | 'timers' | 'replica' | 'nowMs' | 'wallMs'>;

/** Minimum time between two attempts, as a concurrent change may void one. Milliseconds. */
const RETRY_MS = 1000;

/** Ends timed maintenance with a change of the configuration, so that every node sees the end in its log. */
export class MaintenanceExpiry {
  readonly #context: Context;
  #notBeforeMs: number;

  constructor(context: Context) {
    this.#context = context;
    // After a start of the whole cluster, the election can end before heartbeats have shown the other clocks.
    this.#notBeforeMs = context.nowMs + context.timing.detectionMs;
  }

  advance(): void {
    const { replica, timers, wallMs, options } = this.#context;
    if (!timers.hasPassed('end of maintenance', this.#dueMs())) return;
    this.#notBeforeMs = timers.after('end of maintenance', RETRY_MS);
    const { configuration, revisions } = replica.state.configuration;
    const ended = withMaintenanceEnded(configuration, wallMs);
    // The revisions void this change if an operator has replaced the timer in the meantime.
    const change = changeToJson(diffConfigurations(configuration, ended, (key) => revisions.get(key) ?? 0));
    const by = { user: 'the cluster', host: options.name, command: 'timed maintenance ended' };
    replica.propose([{ kind: 'configure', change, origin: by.user, by, atMs: wallMs }]);
  }

  #dueMs(): number {
    const { replica, nowMs, wallMs } = this.#context;
    let dueMs = NEVER;
    for (const timer of maintenanceTimers(replica.state.configuration.configuration))
      dueMs = Math.min(dueMs, timerDueMs(timer));
    return dueMs === NEVER ? NEVER : Math.max(this.#notBeforeMs, nowMs + Math.max(0, dueMs - wallMs));
  }
}
