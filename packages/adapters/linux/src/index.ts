/** @holdfast/linux: the C library and /proc. */

export { type CFunction, cFunction, declareStruct, errno } from './libc.ts';
export { listPids, readBootId } from './proc.ts';
export { parseProcessStat, readProcessStat } from './process-stat.ts';
