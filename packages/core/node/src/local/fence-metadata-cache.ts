import { type FenceAgentTraits, traitsByMetadata, traitsByName } from '@holdfast/fencing';
import { parseAgentMetadata } from '@holdfast/formats';
import { type Configuration, primitivesOf } from '@holdfast/model';
import type { Runner } from '@holdfast/operations';
import type { FenceResult } from '@holdfast/ports';
import type { Outbox } from '../outbox.ts';

const METADATA_TIMEOUT_MS = 20_000;

/**
 * Caches the capabilities that fence agents declare in their metadata: whether they support `reboot`, and which node
 * must run `on`. Metadata is read when a device is configured, not when it is needed. Until then, or if the agent is
 * not installed, the capabilities are inferred from its name.
 */
export class FenceMetadataCache {
  /** Incremented whenever an agent's metadata has been read. */
  version = 0;
  readonly #outbox: Outbox;
  readonly #runner: Runner;
  readonly #known = new Map<string, FenceAgentTraits>();
  readonly #inFlight = new Map<number, string>();
  #resources: Configuration['resources'] | undefined;

  constructor(outbox: Outbox, runner: Runner) {
    this.#outbox = outbox;
    this.#runner = runner;
  }

  readonly traitsOf = (agent: string): FenceAgentTraits => this.#known.get(agent) ?? traitsByName(agent);

  /** Requests the metadata of the fence agents in a changed configuration. */
  loadFor({ resources, templates }: Configuration): void {
    if (this.#resources === resources) return;
    this.#resources = resources;
    const primitives = [...resources.flatMap(primitivesOf), ...templates];
    const agents = primitives.filter((each) => each.class === 'stonith' || each.class === 'fence');
    for (const agent of new Set(agents.map(({ type }) => type))) if (agent) this.#request(agent);
  }

  /** Handles the result of a `metadata` run. Returns false for any other run. */
  result({ runId, rcCode, output }: FenceResult): boolean {
    const agent = this.#inFlight.get(runId);
    if (agent === undefined) return false;
    this.#inFlight.delete(runId);
    const read = rcCode === 0 ? parseAgentMetadata(output) : undefined;
    if (!read?.ok) return true;
    this.#known.set(agent, traitsByMetadata(agent, read.metadata.actions, read.metadata.parameters));
    this.version++;
    return true;
  }

  #request(agent: string): void {
    if (this.#known.has(agent) || [...this.#inFlight.values()].includes(agent)) return;
    const runId = this.#runner.next();
    this.#inFlight.set(runId, agent);
    const run = { runId, agent, action: 'metadata', parameters: {}, timeoutMs: METADATA_TIMEOUT_MS };
    this.#outbox.emit({ kind: 'runFence', run });
  }
}
