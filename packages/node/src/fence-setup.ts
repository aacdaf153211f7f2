import type { FenceLifecycle } from '@holdfast/fencing';
import {
  type FenceAttempt,
  type FenceDesk,
  type FenceDevice,
  type FenceOrder,
  fenceDevices,
  type TriedOrder,
} from '@holdfast/fencing';
import { type Configuration, optionValue, plainBlocks } from '@holdfast/model';
import type { FenceRun } from '@holdfast/ports';
import type { FenceCommand } from '@holdfast/protocol';
import type { FenceAgentKnowledge } from './member/fence-agent-knowledge.ts';
import type { Replica } from './replicated/replica.ts';

/**
 * Reads how nodes are fenced: devices, topology, timeouts and the attributes that choose a level. The leader and the
 * tiebreaker both build their requests here, so `holdfast node fence` tests exactly what a tie will do.
 */
export class FenceSetup {
  readonly #replica: Pick<Replica, 'state' | 'facts'>;
  readonly #agents: Pick<FenceAgentKnowledge, 'version' | 'traitsOf'>;
  #devices: readonly FenceDevice[] = [];
  #readFrom: { readonly configuration: Configuration; readonly agents: number } | undefined;

  constructor(
    replica: Pick<Replica, 'state' | 'facts'>,
    agents: Pick<FenceAgentKnowledge, 'version' | 'traitsOf'>,
  ) {
    this.#replica = replica;
    this.#agents = agents;
  }

  /** The devices that are not disabled. The array stays the same object until they may have changed. */
  get devices(): readonly FenceDevice[] {
    const { configuration } = this.#replica.state.configuration;
    const { version, traitsOf } = this.#agents;
    const before = this.#readFrom;
    if (before?.agents === version && hasSameDevices(before.configuration, configuration))
      return this.#devices;
    this.#readFrom = { configuration, agents: version };
    const timeoutMs =
      this.#replica.facts.value('fencing-timeout') || optionValue('fencing-timeout', undefined);
    this.#devices = fenceDevices(configuration, { traitsOf, timeoutMs });
    return this.#devices;
  }

  /** True if devices exist and fencing is not switched off. */
  get enabled(): boolean {
    return this.#replica.facts.value('fencing-enabled') && this.devices.length > 0;
  }

  /** The action with which the cluster fences a lost node. */
  get action(): 'off' | 'reboot' {
    return /^(off|poweroff)$/.test(this.#replica.facts.option('fencing-action') ?? '') ? 'off' : 'reboot';
  }

  /** Hands an order to a queue. Returns false if one about that node is under way, or must wait after a failure. */
  request(queue: FenceDesk, order: FenceOrder, nowMs: number, lifecycle?: FenceLifecycle): boolean {
    this.configure(queue);
    return queue.request(order, this.#attributesOf(order.target), nowMs, lifecycle);
  }

  /** The devices that an order would use, level by level. */
  levelsOf(
    queue: FenceDesk,
    target: string,
    action: TriedOrder['action'],
  ): ReturnType<FenceDesk['levelsOf']> {
    this.configure(queue);
    return queue.levelsOf({ target, action, attributes: this.#attributesOf(target) });
  }

  /** Brings a queue up to date with the configuration. */
  configure(queue: FenceDesk): void {
    queue.configure(this.devices, this.#replica.state.configuration.configuration.fencingTopology);
  }

  /** Permanent attributes only, as in Pacemaker. */
  #attributesOf(target: string): ReadonlyMap<string, string> {
    const { nodes } = this.#replica.state.configuration.configuration;
    const blockById = (id: string) =>
      nodes.flatMap(({ attributes }) => attributes).find((each) => each.id === id);
    const blocks = nodes.find(({ name }) => name === target)?.attributes ?? [];
    const attributes = new Map<string, string>();
    for (const { name, value } of plainBlocks(blocks, { blockById }).flatMap(({ pairs }) => pairs)) {
      if (name !== undefined && value !== undefined && !attributes.has(name)) attributes.set(name, value);
    }
    return attributes;
  }
}

function hasSameDevices(one: Configuration, other: Configuration): boolean {
  return (
    one.resources === other.resources &&
    one.templates === other.templates &&
    one.options === other.options &&
    one.resourceDefaults === other.resourceDefaults
  );
}

/** The command that has a node make one attempt. */
export function fenceCommand(
  { device, proves, targetCheck, ...attempt }: FenceAttempt,
  term: number,
): FenceCommand {
  return {
    kind: 'fence',
    term,
    attempt: attempt.attemptId,
    target: attempt.target,
    agent: device.agent,
    action: attempt.agentAction,
    targetName: attempt.targetName,
    targetArgument: device.targetArgument ?? null,
    targetCheck: targetCheck ?? null,
    parameters: device.parameters,
    timeoutMs: attempt.timeoutMs,
    device: device.id,
    targetIncarnation: attempt.targetIncarnation,
    proves: proves ?? null,
    ...(targetCheck === undefined ? {} : { checkAction: device.questions[targetCheck] }),
  };
}

/** The run of the fence agent that carries out a command. */
export function fenceRun(command: FenceCommand, runId: number): FenceRun {
  const { agent, action, target, targetName, targetArgument, targetCheck, checkAction } = command;
  return {
    runId,
    agent,
    action,
    target: targetName,
    nodeName: target,
    ...(targetArgument === null ? {} : { targetArgument }),
    ...(targetCheck === null ? {} : { targetCheck }),
    ...(checkAction === undefined ? {} : { checkAction }),
    parameters: command.parameters,
    timeoutMs: command.timeoutMs,
  };
}
