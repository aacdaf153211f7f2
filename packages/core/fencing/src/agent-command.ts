import type { FenceRun } from '@holdfast/ports';
import type { FenceCommand } from '@holdfast/protocol';
import { type FenceDevice, targetName } from './fence-device.ts';
import type { FenceAttempt } from './fence-scheduler.ts';

/** What a fence agent is to do, whichever node runs it. */
export type AgentCommand = Omit<FenceCommand, 'kind' | 'term' | 'attempt'>;

type Attempt = Omit<FenceAttempt, 'attemptId' | 'host'>;

const QUERY_TIMEOUT_MS = 20_000;

/** Builds the command that checks whether a device responds to `host`. It fences nothing. */
export function checkCommand(device: FenceDevice, host: string, timeoutMs: number): AgentCommand {
  const { id, agent, parameters, monitor } = device;
  const noTarget = { target: host, targetName: '', targetArgument: 'none', targetCheck: null };
  return {
    device: id,
    agent,
    action: monitor.agentAction,
    parameters,
    timeoutMs,
    ...noTarget,
    asksOnly: true,
  };
}

/** Builds the command that asks a device whether a node's power is on. */
export function powerQueryCommand(device: FenceDevice, target: string): AgentCommand {
  const { agentAction: action, timeoutMs = QUERY_TIMEOUT_MS } = device.questions.status;
  const named = { targetName: targetName(device, target), targetArgument: device.targetArgument || null };
  return { ...checkCommand(device, target, timeoutMs), action, ...named };
}

/** Builds the command that switches a node on after a reboot was confirmed at `off`. */
export function powerOnCommand(device: FenceDevice, target: string, targetIncarnation: number): AgentCommand {
  const run = { ...device.actions.on, targetName: targetName(device, target) };
  return attemptCommand({ target, targetIncarnation, device, ...run });
}

/** Builds the command that makes a node execute one fencing attempt. */
export function attemptCommand({ device, proves, powerOn, targetCheck, ...attempt }: Attempt): AgentCommand {
  const query = targetCheck && device.questions[targetCheck];
  return {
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
    ...(powerOn && { powerOn }),
    ...(query && { checkAction: query.agentAction, checkAttempts: query.attempts }),
    ...(query?.timeoutMs === undefined ? {} : { checkTimeoutMs: query.timeoutMs }),
  };
}

/** Builds the fence agent invocation for a command. */
export function fenceRun(command: AgentCommand, runId: number): FenceRun {
  const { agent, action, target, targetName, targetArgument, targetCheck, checkAction } = command;
  return {
    runId,
    agent,
    ...(command.device === undefined ? {} : { device: command.device }),
    action,
    target: targetName,
    nodeName: target,
    ...(targetArgument === null ? {} : { targetArgument }),
    ...(targetCheck === null ? {} : { targetCheck }),
    ...(checkAction === undefined ? {} : { checkAction }),
    ...(command.checkAttempts === undefined ? {} : { checkAttempts: command.checkAttempts }),
    ...(command.checkTimeoutMs === undefined ? {} : { checkTimeoutMs: command.checkTimeoutMs }),
    parameters: command.parameters,
    timeoutMs: command.timeoutMs,
  };
}
