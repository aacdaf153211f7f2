import { deviceOn, type FenceDevice } from '@holdfast/fencing';
import type { NodeContext } from '../../node-context.ts';

/** Lowest feature level that supports device checks. Older nodes would report a check as their own fencing. */
const DEVICE_CHECKS_LEVEL = 4;
/** Margin added to the device's timeout before a response counts as lost, in milliseconds. */
export const RESPONSE_GRACE_MS = 2000;

/** A health check of a fence device, run by one node. It fences nothing. */
export interface DeviceCheckRequest {
  readonly attempt: number;
  readonly member: string;
  readonly device: FenceDevice;
}

/** Returns true if every node can distinguish a device check from fencing. */
export function mayCheckDevices({ replica }: NodeContext): boolean {
  return replica.state.featureLevel >= DEVICE_CHECKS_LEVEL;
}

/** Orders a node to check whether a fence device responds. */
export function startDeviceCheck(context: NodeContext, check: DeviceCheckRequest): void {
  sendCheck(context, check, check.device.monitor.timeoutMs);
}

/** Cancels a check, because many devices allow only one session at a time and fencing may need it. */
export function cancelDeviceCheck(context: NodeContext, check: DeviceCheckRequest): void {
  sendCheck(context, check, 0);
}

function sendCheck(
  { outbox, replica }: NodeContext,
  { attempt, member, device: configured }: DeviceCheckRequest,
  timeoutMs: number,
): void {
  const device = deviceOn(configured, member) ?? configured;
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
