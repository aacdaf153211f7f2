/** @holdfast/fencing: fence devices, topology, retries and fencing confirmation. See README.md. */
export * from './agent-command.ts';
export * from './agent-runs.ts';
export * from './back-off.ts';
export * from './configured-devices.ts';
export * from './device-actions.ts';
export { deviceAgainst, deviceOn, hostAttributes, serializeDevices, variantsOf } from './device-rules.ts';
export * from './fence-agent-traits.ts';
export * from './fence-confirmation.ts';
export * from './fence-device.ts';
export * from './fence-durations.ts';
export * from './fence-host.ts';
export { FenceLifecycle } from './fence-machine.ts';
export * from './fence-request.ts';
export * from './fence-scheduler.ts';
export * from './fence-service.ts';
export * from './fence-topology.ts';
export { HostRotation } from './host-rotation.ts';
export * from './pcmk-parameters.ts';
