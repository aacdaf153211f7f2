/** @holdfast/protocol/log: the commands of the replicated log. Every later version must read them. */

export type * from './command.ts';
export type * from './drain-change.ts';
export * from './stop-fencing-record.ts';
