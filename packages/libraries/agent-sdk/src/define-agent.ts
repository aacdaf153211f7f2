import type { CopyReport } from '@holdfast/replication';
import type { AgentContext } from './agent-context.ts';
import type { ActionResult } from './exit-code.ts';
import type { Parameters } from './parameter.ts';

/** Result of a monitor. For a failed resource, the monitor throws AgentError instead. */
export type AgentState = 'running' | 'stopped' | 'promoted';

/** Timeout and interval that the agent recommends for an action, in milliseconds. */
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
  /** Recommended timeouts and intervals by action. @default 20 s, monitors every 10 s */
  readonly times?: Readonly<Record<string, ActionTimes>>;
  /**
   * File that starts with the pid of the main process while the resource runs. It can use OCF environment variables in
   * shell syntax: `${HA_RSCTMP}/web-${OCF_RESOURCE_INSTANCE}.pid`. Holdfast runs a monitor as soon as that process
   * exits. Handlers get the path as `context.pidFile`. @default none
   */
  readonly pidFile?: string;
  /**
   * Whether a process stays loaded and runs one action after another, which saves the startup of Node.js. An action
   * must then not depend on what another has left in a module's variables. @default false
   */
  readonly resident?: boolean;
  /** Whether a monitor may leave connections, timers and client programs open for the next one. @default false */
  readonly keepsConnections?: boolean;
  /** Validates the parameters and the host. Runs before start and for validate-all. @throws AgentError */
  readonly validate?: Handler<P>;
  /** Returns the resource's state on this node, without side effects. @throws AgentError if it has failed */
  readonly monitor: (context: AgentContext<P>) => Promise<AgentState>;
  /** Starts the resource and returns once it is ready. Only called while it is stopped. */
  readonly start: Handler<P>;
  /** Stops the resource, by force if necessary. Not called if it is already stopped. */
  readonly stop: Handler<P>;
  /** Promotes the instance. Only called while it is running unpromoted. */
  readonly promote?: Handler<P>;
  /** Demotes the instance. Only called while it is promoted or has failed. */
  readonly demote?: Handler<P>;
  readonly notify?: Handler<P>;
  readonly migrateTo?: Handler<P>;
  readonly migrateFrom?: Handler<P>;
  /** Describes the data on this node for `holdfast db check`, without changing it, whether or not the resource runs. */
  readonly inspect?: (context: AgentContext<P>) => Promise<Omit<CopyReport, 'node'>>;
  /** Applies changes to reloadable parameters. */
  readonly reload?: Handler<P>;
  /** Makes the running service read its own configuration again, for `holdfast resource reload`. */
  readonly reloadService?: Handler<P>;
  /**
   * Further actions by name, which are not part of a resource's life cycle and are not listed in the metadata. They get
   * no parsed parameters and read `context.environment` instead.
   */
  readonly actions?: Readonly<Record<string, (context: AgentContext) => Promise<ActionResult>>>;
}

/** Defines a resource agent. Parameter types are inferred from their definitions. */
export function defineAgent<const P extends Parameters>(agent: Agent<P>): Agent<P> {
  return agent;
}
