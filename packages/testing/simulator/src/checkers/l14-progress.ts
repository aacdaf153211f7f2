import { resourceIdOf } from '@holdfast/model';
import type { AgentRun, LogRecord } from '@holdfast/ports';
import type { EventFields } from '@holdfast/protocol';
import { serviceOf } from '../world/service-name.ts';
import type { Report } from './finding.ts';

/** A plan may be aborted once during each of its notifications, and a few more times while a grant is committed. */
const MAX_ABORTS = 12;
/** Longer than any `start-delay` and any agent run that the simulation draws, apart from one that hangs. */
const MAX_MS = 30_000;

const CHANGING = /^(start|stop|promote|demote|migrate_to|migrate_from)$/;

interface Plan {
  readonly text: string;
  readonly services: ReadonlySet<string>;
  /** The number of notifications and reloads of its services so far. */
  runs: number;
  aborts: number;
  firstAbortMs: number | undefined;
}

/**
 * L14: the same plan is not aborted again and again. An abort counts if nothing in the transition has failed, and if
 * its services were notified or reloaded. The count ends when an agent begins to start, stop, promote, demote or
 * migrate one.
 */
export class ProgressChecker {
  readonly #report: Report;
  readonly #plans = new Map<string, Plan>();
  /** The plan of each transition in progress, and the number of its runs when the transition began. */
  readonly #running = new Map<string, { readonly plan: Plan; readonly runs: number }>();

  constructor(report: Report) {
    this.#report = report;
  }

  logged({ event, fields }: LogRecord, nowMs: number): void {
    if (event === 'transition') this.#began(fields as EventFields['transition']);
    else if (event === 'transition-ended') this.#ended(fields as EventFields['transition-ended'], nowMs);
  }

  agentBegan({ operation, resource }: AgentRun): void {
    if (operation === 'monitor') return;
    for (const plan of this.#plans.values()) {
      if (!plan.services.has(serviceIn(resource))) continue;
      if (CHANGING.test(operation)) this.#plans.delete(plan.text);
      else plan.runs++;
    }
  }

  #began({ transition, steps }: EventFields['transition']): void {
    const changing = steps.filter(({ operation }) => CHANGING.test(operation));
    if (changing.length === 0) return;
    const text = changing
      .map(({ operation, resource, node }) => `${operation} ${resource} on ${node}`)
      .join(', ');
    const services = new Set(changing.map(({ resource }) => serviceIn(resource)));
    const plan = this.#plans.get(text) ?? { text, services, runs: 0, aborts: 0, firstAbortMs: undefined };
    this.#plans.set(text, plan);
    this.#running.set(transition, { plan, runs: plan.runs });
  }

  #ended({ transition, phase, failed }: EventFields['transition-ended'], nowMs: number): void {
    const { plan, runs } = this.#running.get(transition) ?? {};
    this.#running.delete(transition);
    if (plan === undefined || this.#plans.get(plan.text) !== plan) return;
    if (phase !== 'superseded' || failed > 0 || plan.runs === runs) return;
    plan.firstAbortMs ??= nowMs;
    if (++plan.aborts < MAX_ABORTS || nowMs - plan.firstAbortMs < MAX_MS) return;
    this.#plans.delete(plan.text);
    this.#report('L14-progress', `the plan "${plan.text}" was aborted ${plan.aborts} times in a row`);
  }
}

function serviceIn(instance: string): string {
  return serviceOf(resourceIdOf(instance));
}
