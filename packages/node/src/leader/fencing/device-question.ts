import type { FenceDevice } from '@holdfast/fencing';
import type { NodeContext } from '../../node-context.ts';

/** From this feature level on members know a question from fencing; older ones tell people that they were fenced. */
const KNOWS_QUESTIONS = 4;
/** Added to the device's time before an answer counts as lost. Milliseconds. */
export const ANSWER_GRACE_MS = 2000;

/** A question to a fence device that one member asks; it hurts nobody. */
export interface DeviceQuestion {
  readonly attempt: number;
  readonly member: string;
  readonly device: FenceDevice;
}

/** True if every member knows a question from fencing. */
export function mayAskDevices({ replica }: NodeContext): boolean {
  return replica.state.featureLevel >= KNOWS_QUESTIONS;
}

/** Has a member ask a device whether it answers. */
export function askDevice(context: NodeContext, question: DeviceQuestion): void {
  tell(context, question, question.device.monitor.timeoutMs);
}

/** Ends a question: many devices speak with one at a time, and fencing may need it. */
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
