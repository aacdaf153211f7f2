import type { DeviceAction, FenceAction, FenceDevice } from './fence-device.ts';
import type { DeviceLevel } from './fence-topology.ts';

/** One agent run within a fencing level. All of them must succeed. */
export interface FenceStep {
  readonly device: FenceDevice;
  readonly action: FenceAction;
  /** Set for an `off` that stands for a `reboot`, which the device could also carry out alone. */
  readonly replacesReboot?: true;
}

/**
 * Returns the steps of one level. A reboot is confirmed as soon as the power is off, so that recovery does not wait for
 * a host that cannot be switched on. Several devices (redundant power supplies) must all be off before any is switched
 * on, or the target never loses power.
 */
export function levelSteps(level: DeviceLevel, action: FenceAction): FenceStep[] {
  return level.map((device) => {
    if (action !== 'reboot') return { device, action };
    if (level.length > 1 || !canReboot(device)) return { device, action: 'off' };
    return device.splitsReboot ? { device, action: 'off', replacesReboot: true } : { device, action };
  });
}

/**
 * Returns the ids of the devices that must be switched on after the steps of a reboot. Fabric fencing is not undone
 * here: the node is unfenced when it rejoins (rule 18).
 */
export function devicesToSwitchOn(steps: readonly FenceStep[]): string[] {
  return steps
    .filter(({ action, device }) => action === 'off' && device.traits.switchesOn)
    .filter(({ device }) => device.actions.reboot.agentAction !== 'off')
    .map(({ device }) => device.id);
}

/** Returns the agent's action, the timeout and the number of attempts of a step. */
export function settingsOf({ device, action, replacesReboot }: FenceStep): DeviceAction {
  return replacesReboot ? { ...device.actions.reboot, agentAction: 'off' } : device.actions[action];
}

/** Returns whether the agent supports `reboot`, or `pcmk_reboot_action` configures a replacement. */
function canReboot({ traits, actions }: FenceDevice): boolean {
  return traits.reboots || actions.reboot.agentAction !== 'reboot';
}
