/** @holdfast/transition: executes transition graphs. See README.md. */
export * from './graph-walker.ts';
export * from './throttle.ts';
export * from './transition-lifecycle.ts';
export { isProbe } from './waiting-line.ts';
