/** @holdfast/requests: see README.md. */

export { REQUEST_HANDLERS } from './request-handlers.ts';
export { operationsOf, secretReferenceError } from './secret-reference-error.ts';
