import { type AgentMetadata, parseAgentMetadata } from '@holdfast/formats';
import type { AgentRun } from '@holdfast/ports';
import type { AgentDescriptions } from './agent-descriptions.ts';

/** Milliseconds before retrying an agent that returned no metadata, since each attempt runs the agent. */
const RETRY_MS = 10 * 60_000;

/** Identifies a resource agent or, with the class `stonith`, a fence agent. */
export type Agent = Pick<AgentRun, 'class' | 'provider' | 'type'>;

/** Caches the parsed metadata of the OCF agents and fence agents used on this node, once per agent version. */
export class MetadataCache {
  readonly #descriptions: AgentDescriptions;
  readonly #parsed = new Map<
    string,
    { readonly text: string; readonly metadata: AgentMetadata | undefined }
  >();
  /** Agents that returned no metadata, with the earliest time of the next attempt. */
  readonly #retryAtMs = new Map<string, number>();

  constructor(descriptions: AgentDescriptions) {
    this.#descriptions = descriptions;
  }

  /** Returns the cached metadata; undefined if it has not been read yet or the agent has none. */
  of(agent: Agent): AgentMetadata | undefined {
    return this.#parsed.get(nameOf(agent))?.metadata;
  }

  /** Returns the current metadata, reading it again if the agent has changed. */
  async read(agent: Agent): Promise<AgentMetadata | undefined> {
    if (agent.class !== 'ocf' && agent.class !== 'stonith') return undefined;
    const name = nameOf(agent);
    if ((this.#retryAtMs.get(name) ?? 0) > performance.now()) return undefined;
    const [described] = await this.#descriptions.describe([name]);
    const text = described?.metadata;
    if (!text) {
      this.#retryAtMs.set(name, performance.now() + RETRY_MS);
      return undefined;
    }
    const known = this.#parsed.get(name);
    if (known?.text === text) return known.metadata;
    const result = parseAgentMetadata(text);
    const metadata = result.ok ? result.metadata : undefined;
    this.#parsed.set(name, { text, metadata });
    return metadata;
  }
}

function nameOf({ class: standard, provider = 'heartbeat', type }: Agent): string {
  return standard === 'stonith' ? `stonith:${type}` : `${standard}:${provider}:${type}`;
}
