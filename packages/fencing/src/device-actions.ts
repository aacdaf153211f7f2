import type { FenceAction, FenceDevice } from './fence-device.ts';
import type { DeviceLevel } from './fence-topology.ts';

/** One agent run within a fencing level. */
export interface FenceStep {
  readonly device: FenceDevice;
  readonly action: FenceAction;
  /** Whether the step is required to confirm fencing. A final `on` is best effort and may fail. */
  readonly proves: boolean;
}

/**
 * Returns the steps of one level. A reboot through several devices (redundant power supplies) must turn all of them off
 * before turning any on, or the target never loses power. An agent without `reboot` also uses `off` and `on`. Fabric
 * fencing is not undone here: the node is unfenced when it rejoins (rule 18).
 */
export function levelSteps(level: DeviceLevel, action: FenceAction): FenceStep[] {
  if (action !== 'reboot' || (level.length < 2 && level.every(canReboot))) {
    return level.map((device) => ({ device, action, proves: true }));
  }
  const switched = level.filter(({ traits }) => traits.switchesOn);
  return [
    ...level.map((device) => ({ device, action: 'off' as const, proves: true })),
    ...switched.map((device) => ({ device, action: 'on' as const, proves: false })),
  ];
}

/** Returns whether the agent supports `reboot`, or `pcmk_reboot_action` configures a replacement. */
function canReboot({ traits, actions }: FenceDevice): boolean {
  return traits.reboots || actions.reboot.agentAction !== 'reboot';
}
