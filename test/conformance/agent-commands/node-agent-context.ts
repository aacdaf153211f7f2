import { AgentContext, type CommandResult } from '@holdfast/agent-sdk';
import type { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { viewOf } from './small-cluster-view.ts';

/** An agent context whose cluster commands are served by one simulated node. */
export class NodeAgentContext extends AgentContext {
  readonly #world: InMemoryWorld;
  readonly #node: string;

  constructor(world: InMemoryWorld, node: string, more: Readonly<Record<string, string>> = {}) {
    const environment = { OCF_RESOURCE_INSTANCE: 'db:1', ...more };
    super({ parameters: {}, operation: 'monitor', environment, log: () => undefined });
    this.#world = world;
    this.#node = node;
  }

  override run(program: string, args: readonly string[]): Promise<CommandResult> {
    return runProgram({ program, args, environment: this.environment }, viewOf(this.#world, this.#node));
  }
}
