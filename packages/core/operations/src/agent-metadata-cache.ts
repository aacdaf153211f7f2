import { parseAgentMetadata } from '@holdfast/formats';
import { type GraphAction, OP_STATUS } from '@holdfast/model';
import type { AgentResult } from '@holdfast/ports';
import type { AgentOutbox, Runner } from './runner.ts';

/** The class, provider and type that identify an agent. */
export type AgentOf = Pick<NonNullable<GraphAction['resource']>, 'class' | 'provider' | 'type'>;

/** The parameter metadata of an agent that operation digests need. */
export interface AgentFacts {
  /** Parameters whose change needs a restart; undefined when the agent cannot reload anything. */
  readonly restartNames: readonly string[] | undefined;
  /** Parameters that the agent marks as private, and that are hidden from users. */
  readonly privateNames: readonly string[];
}

const METADATA_TIMEOUT_MS = 30_000;

/**
 * Caches the metadata of the OCF agents in use on this node. It is read on first use and is not persisted, because
 * agents are upgraded while the daemon is down. A failed read is retried on the next use.
 */
export class AgentMetadataCache {
  readonly #outbox: AgentOutbox;
  readonly #runner: Runner;
  readonly #onResult: () => void;
  readonly #known = new Map<string, AgentFacts>();
  readonly #inFlight = new Set<string>();

  /** @param onResult called after each attempt to read metadata */
  constructor(outbox: AgentOutbox, runner: Runner, onResult: () => void) {
    this.#onResult = onResult;
    this.#outbox = outbox;
    this.#runner = runner;
  }

  of(agent: AgentOf): AgentFacts | undefined {
    return this.#known.get(agentName(agent));
  }

  /** Requests an agent's metadata, unless it is cached or a request is in flight. */
  request(agent: AgentOf): void {
    const name = agentName(agent);
    if (agent.class !== 'ocf' || this.#known.has(name) || this.#inFlight.has(name)) return;
    this.#inFlight.add(name);
    const run = {
      class: agent.class,
      ...(agent.provider ? { provider: agent.provider } : {}),
      type: agent.type,
      resource: agent.type,
      operation: 'meta-data' as const,
      intervalMs: 0,
      timeoutMs: METADATA_TIMEOUT_MS,
      attributes: {},
    };
    this.#runner.start(run, (result) => {
      this.#inFlight.delete(name);
      this.#read(name, result);
      this.#onResult();
    });
  }

  #read(name: string, result: AgentResult): void {
    if (result.opStatus !== OP_STATUS.done || result.rcCode !== 0) return;
    const read = parseAgentMetadata(result.output ?? '');
    if (!read.ok) {
      this.#outbox.log('debug', 'metadata-unreadable', `invalid meta-data of ${name}: ${read.problem}`, {});
      // Cache empty metadata, because a retry would give the same output.
      this.#known.set(name, { restartNames: undefined, privateNames: [] });
      return;
    }
    const { parameters, actions } = read.metadata;
    const reloads = actions.some((action) => action.name === 'reload-agent');
    const restarting = parameters.filter(({ reloadable }) => !reloadable);
    this.#known.set(name, {
      restartNames: reloads ? restarting.map((each) => each.name) : undefined,
      privateNames: parameters.filter((each) => each.private).map((each) => each.name),
    });
  }
}

export function isSameAgent(one: AgentOf, other: AgentOf): boolean {
  return agentName(one) === agentName(other);
}

/** Returns an agent's unique name, `class:provider:type`. */
export function agentName(agent: AgentOf): string {
  return `${agent.class}:${agent.provider ?? ''}:${agent.type}`;
}
