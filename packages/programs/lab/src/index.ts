/** @holdfast/lab: see README.md. */
export { runDev } from './run-dev.ts';
