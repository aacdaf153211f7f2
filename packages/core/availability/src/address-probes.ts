import { addressParameters, type GraphAction, OCF, OP_STATUS, skippedEntriesMeta } from '@holdfast/model';
import type { Runner } from '@holdfast/operations';
import type { AgentResult } from '@holdfast/ports';
import type { LocalNode } from './local-node.ts';

/** The pause between two probes of an address, and how long a silence counts. */
const PAUSE_MS = 200;
const VALID_MS = 1000;
const TIMEOUT_MS = 5000;
/** How many probes in a row may fail before the last answer no longer counts. */
const TOLERATED_ERRORS = 5;

type Address = NonNullable<ReturnType<typeof addressParameters>>;

interface Probe {
  isRunning?: boolean;
  finding?: 'answers' | 'silent' | 'unknown';
  atMs: number;
  errors?: number;
  /** Whether the running probe began while the finding still counted. */
  isFollowUp?: boolean;
}

/**
 * Asks on the client network whether another host has an address, and announces addresses. It always uses
 * Holdfast's own agents for both, so that they also work for the addresses of other agents.
 */
export class AddressProbes {
  readonly #context: LocalNode;
  readonly #runner: Runner;
  /** By the id of the resource. */
  readonly #probes = new Map<string, Probe>();

  constructor(context: LocalNode, runner: Runner) {
    this.#context = context;
    this.#runner = runner;
  }

  /** Probes the addresses that these starts would add, repeatedly. Returns true if no other host answers for any. */
  areFree(starts: readonly GraphAction[]): boolean {
    const { nowMs, replica } = this.#context;
    let areFree = true;
    for (const { resource, attributes } of starts) {
      const address = resource && addressParameters(resource, attributes);
      if (!resource || !address) continue;
      const probe = this.#probes.get(resource.id) ?? { atMs: Number.NEGATIVE_INFINITY };
      this.#probes.set(resource.id, probe);
      const isFresh = nowMs < probe.atMs + VALID_MS;
      if (!probe.isRunning && nowMs >= probe.atMs + PAUSE_MS) {
        const skipped = skippedEntriesMeta(replica.state.configuration.configuration, resource.id);
        const run = runOf('probe-address', resource.id, { ...address, ...skipped });
        this.#runner.start(run, (result) => this.#probed(resource.id, probe, result));
        probe.isRunning = true;
        probe.isFollowUp = isFresh;
      }
      // A finding counts until the next one, or the findings of slow probes might never be fresh at the same instant.
      // If this node cannot ask, the resource's choice of availability decides.
      areFree &&= probe.finding !== 'answers' && (isFresh || probe.isFollowUp === true);
    }
    return areFree;
  }

  /** Returns true if a recent probe has found the address silent, so that its agent need not ask again. */
  isSilent(resource: string): boolean {
    const probe = this.#probes.get(resource);
    return probe?.finding === 'silent' && this.#context.nowMs < probe.atMs + VALID_MS;
  }

  /** Makes the neighbours send to this host again, if the action is one of an address. */
  announce({ resource, attributes }: GraphAction): void {
    const address = resource && addressParameters(resource, attributes);
    if (resource && address) this.#runner.start(runOf('announce', resource.id, address));
  }

  #probed(resource: string, probe: Probe, { opStatus, rcCode, exitReason }: AgentResult): void {
    const { nowMs, outbox } = this.#context;
    const code = opStatus === OP_STATUS.done ? rcCode : OCF.error;
    const finding = code === OCF.ok ? 'answers' : code === OCF.notRunning ? 'silent' : 'unknown';
    if (finding === 'unknown' && probe.finding === 'answers' && (probe.errors ?? 0) < TOLERATED_ERRORS) {
      this.#probes.set(resource, { finding: 'answers', atMs: nowMs, errors: (probe.errors ?? 0) + 1 });
      return;
    }
    if (finding === 'answers' && probe.finding !== finding) {
      const message = `not taking over ${resource}: another host still answers for its address`;
      outbox.log('info', 'takeover-withheld', message, { resource });
    } else if (finding === 'unknown' && probe.finding !== finding) {
      const message = `cannot find out whether another host has ${resource}: ${exitReason ?? 'the probe failed'}`;
      outbox.log('warn', 'address-probe-failed', message, { resource });
    }
    this.#probes.set(resource, { finding, atMs: nowMs });
  }
}

function runOf(operation: 'probe-address' | 'announce', resource: string, attributes: Address) {
  const agent = { class: 'ocf', provider: 'holdfast', type: 'addresses' in attributes ? 'addresses' : 'vip' };
  return { ...agent, resource, operation, intervalMs: 0, timeoutMs: TIMEOUT_MS, attributes };
}
