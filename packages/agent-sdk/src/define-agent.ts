import type { AgentContext } from './agent-context.ts';
import type { Parameters } from './parameter.ts';

/** State that a monitor finds. A resource that is neither in order nor cleanly stopped is a thrown AgentError. */
export type AgentState = 'running' | 'stopped' | 'promoted';

/** Times that the author advises, in milliseconds. */
export interface ActionTimes {
  readonly timeoutMs: number;
  /** Recurring monitors only. */
  readonly intervalMs?: number;
}

type Handler<P extends Parameters> = (context: AgentContext<P>) => Promise<void>;

/** A resource agent. */
export interface Agent<P extends Parameters = Parameters> {
  /** Name in the configuration, the TYPE of `ocf:PROVIDER:TYPE`. */
  readonly name: string;
  readonly version: string;
  readonly shortText: string;
  readonly longText: string;
  readonly parameters: P;
  /** Advised times by action. @default 20 s, monitors every 10 s */
  readonly times?: Readonly<Record<string, ActionTimes>>;
  /**
   * File that begins with the id of the main process while the resource runs. Variables of the OCF environment are
   * written as in a shell: `${HA_RSCTMP}/web-${OCF_RESOURCE_INSTANCE}.pid`. Holdfast runs a monitor as soon as that process
   * ends, and the handlers have the path as `context.pidFile`. @default none
   */
  readonly pidFile?: string;
  /**
   * Holdfast may have the monitors of all its resources answered by one process that stays, which saves a start of Node
   * each time. For monitors that look at the world anew each time, by `context` alone: neither `process.env` nor values kept
   * in variables of the module. @default false
   */
  readonly hosted?: boolean;
  /**
   * Holdfast keeps a few processes of the agent started, so that a failover does not wait for Node. Each runs one
   * action. The agent's modules must not read the OCF environment while they load. @default false
   */
  readonly prestarted?: boolean;
  /** Checks parameters and host. Runs before start and for validate-all. @throws AgentError */
  readonly validate?: Handler<P>;
  /** Finds the state of the resource on this host, and changes nothing. @throws AgentError when it has failed */
  readonly monitor: (context: AgentContext<P>) => Promise<AgentState>;
  /** Brings the resource up and returns when it serves. Only called while it is stopped. */
  readonly start: Handler<P>;
  /** Brings it down, by force if it must be. Only called while it is not stopped. */
  readonly stop: Handler<P>;
  /** Only called while it runs unpromoted. */
  readonly promote?: Handler<P>;
  /** Only called while it is promoted or has failed. */
  readonly demote?: Handler<P>;
  readonly notify?: Handler<P>;
  readonly migrateTo?: Handler<P>;
  readonly migrateFrom?: Handler<P>;
  /** Takes over changed reloadable parameters. */
  readonly reload?: Handler<P>;
}

/** Defines a resource agent; the types of its parameters follow from their definitions. */
export function defineAgent<const P extends Parameters>(agent: Agent<P>): Agent<P> {
  return agent;
}
