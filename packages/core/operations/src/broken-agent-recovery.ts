import { isBrokenAgentRecord } from '@holdfast/cluster-state';
import { OCF, OP_STATUS } from '@holdfast/model';
import { type AgentResult, NEVER } from '@holdfast/ports';
import { agentName } from './agent-metadata-cache.ts';
import { isProbe } from './job-result.ts';
import { PROBE_TIMEOUT_MS } from './migration-check.ts';
import type { Job, ResourceSlot } from './resource-slot.ts';
import type { ResourceSlots } from './resource-slots.ts';
import type { AgentOutbox, Runner } from './runner.ts';

/** How often a broken agent is tried again, in milliseconds. */
const RETRY_MS = 5000;

/**
 * Converts the result of an agent that cannot run. It gets the status `invalid`, with "not installed" if this node has
 * no instance, so that the resource runs elsewhere. Otherwise it is a generic error, and the policy engine blocks the
 * resource: its service may be healthy, and no stop could be confirmed (rule 20).
 * @param mayHaveInstance whether the resource may have been active on this node before the job
 */
export function withBrokenAgent(job: Job, result: AgentResult, mayHaveInstance: boolean): AgentResult {
  const { agentFault, notExecuted } = result;
  if (agentFault === undefined) return result;
  const converted = (rcCode: number, opStatus: number) => ({ ...result, rcCode, opStatus });
  if (mayHaveInstance || (job.operation === 'start' && !notExecuted))
    return converted(OCF.error, OP_STATUS.invalid);
  // An agent need not be installed on the nodes that do not run its resources.
  if (agentFault === 'missing') return result;
  if (job.operation === 'stop' || (job.targetRc === OCF.notRunning && !isProbe(job)))
    return converted(job.targetRc, OP_STATUS.done);
  return converted(OCF.notInstalled, OP_STATUS.invalid);
}

/** Probes with each broken agent until it runs again, and then withdraws the failures that it has caused. */
export class BrokenAgentRecovery {
  readonly #slots: ResourceSlots;
  readonly #outbox: AgentOutbox;
  readonly #runner: Runner;
  readonly #onResult: (nowMs: number) => void;
  /** The agents whose probe is in flight. */
  readonly #probing = new Set<string>();
  #dueMs = NEVER;

  constructor(slots: ResourceSlots, outbox: AgentOutbox, runner: Runner, onResult: (nowMs: number) => void) {
    this.#onResult = onResult;
    this.#slots = slots;
    this.#outbox = outbox;
    this.#runner = runner;
  }

  /** Takes note of a result that was recorded. */
  recorded({ id, history }: ResourceSlot, { opStatus, exitReason }: AgentResult, nowMs: number): void {
    if (opStatus !== OP_STATUS.invalid) return;
    this.#dueMs = Math.min(this.#dueMs, nowMs + RETRY_MS);
    const message = `the agent of ${id} cannot run: ${exitReason}`;
    this.#outbox.log('warn', 'agent-broken', message, { resource: id, agent: agentName(history.resource) });
  }

  advance(nowMs: number): void {
    if (nowMs < this.#dueMs) return;
    const affected = this.#affected();
    this.#dueMs = affected.size === 0 ? NEVER : nowMs + RETRY_MS;
    for (const [agent, [slot]] of affected) if (slot && !this.#probing.has(agent)) this.#probe(agent, slot);
  }

  nextDeadlineMs(): number {
    return this.#dueMs;
  }

  #probed(agent: string, { agentFault, opStatus }: AgentResult): void {
    if (agentFault !== undefined || opStatus === OP_STATUS.cancelled) return;
    for (const slot of this.#affected().get(agent) ?? []) {
      if (!slot.idle) continue;
      this.#slots.withdrawFailure(slot);
      // A record that remains is that of a one-time operation. Only a probe can replace it.
      if (hasBrokenAgent(slot)) this.#slots.forgetAndNotify(slot.id);
      this.#outbox.log('info', 'agent-repaired', `the agent of ${slot.id} runs again`, {
        resource: slot.id,
        agent,
      });
    }
  }

  #affected(): Map<string, ResourceSlot[]> {
    const slots = [...this.#slots.all()].filter(hasBrokenAgent);
    return Map.groupBy(slots, ({ history }) => agentName(history.resource));
  }

  #probe(agent: string, { history, instance, lastAction }: ResourceSlot): void {
    const { id: resource, class: standard, provider, type } = history.resource;
    this.#probing.add(agent);
    const attributes = {
      ...lastAction.attributes,
      ...instance?.parameters,
      CRM_meta_interval: '0',
      CRM_meta_timeout: String(PROBE_TIMEOUT_MS),
    };
    const probe = { operation: 'monitor', intervalMs: 0, timeoutMs: PROBE_TIMEOUT_MS, attributes } as const;
    const run = { class: standard, ...(provider ? { provider } : {}), type, resource, ...probe };
    this.#runner.start(run, (result, nowMs) => {
      this.#probing.delete(agent);
      this.#probed(agent, result);
      this.#onResult(nowMs);
    });
  }
}

function hasBrokenAgent({ history }: ResourceSlot): boolean {
  return history.toResourceHistory().operations.some(isBrokenAgentRecord);
}
