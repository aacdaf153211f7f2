/** @holdfast/client: the typed control API client. See README.md. */

export {
  headlineOf,
  levelOf,
  type Problem,
  type ProblemCode,
  type ProblemLevel,
  problemsOf,
  sentenceOf,
} from '@holdfast/health';
export { type ErrorCode, HoldfastError } from '@holdfast/model';
export type * from '@holdfast/protocol';
export { warningsOf } from '@holdfast/protocol';
export type * from './client-options.ts';
export * from './control-client.ts';
