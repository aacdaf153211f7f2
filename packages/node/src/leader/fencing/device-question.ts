import type { FenceDevice } from '@holdfast/fencing';
import type { NodeContext } from '../../node-context.ts';

/** Lowest feature level that supports device checks. Older nodes would report a check as their own fencing. */
const KNOWS_QUESTIONS = 4;
/** Margin added to the device's timeout before a response counts as lost, in milliseconds. */
export const ANSWER_GRACE_MS = 2000;

/** A health check of a fence device, run by one node. It fences nothing. */
export interface DeviceQuestion {
  readonly attempt: number;
  readonly member: string;
  readonly device: FenceDevice;
}

/** Returns true if every node can distinguish a device check from fencing. */
export function mayAskDevices({ replica }: NodeContext): boolean {
  return replica.state.featureLevel >= KNOWS_QUESTIONS;
}

/** Orders a node to check whether a fence device responds. */
export function askDevice(context: NodeContext, question: DeviceQuestion): void {
  tell(context, question, question.device.monitor.timeoutMs);
}

/** Cancels a check, because many devices allow only one session at a time and fencing may need it. */
export function endQuestion(context: NodeContext, question: DeviceQuestion): void {
  tell(context, question, 0);
}

function tell(
  { outbox, replica }: NodeContext,
  { attempt, member, device }: DeviceQuestion,
  timeoutMs: number,
): void {
  outbox.send(member, {
    kind: 'fence',
    term: replica.consensus.term,
    attempt,
    target: member,
    agent: device.agent,
    action: device.monitor.agentAction,
    targetName: '',
    targetArgument: 'none',
    targetCheck: null,
    parameters: device.parameters,
    timeoutMs,
    device: device.id,
    asksOnly: true,
  });
}
