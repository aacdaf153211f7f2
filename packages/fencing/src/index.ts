/** @holdfast/fencing: fence devices, topology, retries and fencing confirmation. See README.md. */
export * from './back-off.ts';
export * from './fence-agent-traits.ts';
export * from './fence-desk.ts';
export * from './fence-device.ts';
export * from './fence-host.ts';
export { FenceLifecycle } from './fence-machine.ts';
export * from './fence-plan.ts';
export * from './fence-proof.ts';
export * from './fence-request.ts';
export * from './fence-topology.ts';
export * from './host-argument.ts';
