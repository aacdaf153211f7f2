/** @holdfast/transition: executes transition graphs. See README.md. */

export { ActionDelays, startDelayMs } from './action-delays.ts';
export { DeliveredNotifications } from './delivered-notifications.ts';
export * from './graph-walker.ts';
export { isProbe } from './ranked-queue.ts';
export * from './throttle.ts';
export * from './transition-lifecycle.ts';
