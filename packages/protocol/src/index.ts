/** @holdfast/protocol: peer messages, control API types and their encodings. See README.md. */

export { errorResponse, httpStatus } from './api-error.ts';
export type * from './author.ts';
export * from './bundle-reports.ts';
export type * from './claim.ts';
export * from './cluster-event.ts';
export * from './cluster-identity.ts';
export * from './container-image.ts';
export type * from './control.ts';
export type * from './control-api.ts';
export type * from './control-bodies.ts';
export * from './control-paths.ts';
export * from './daemon-requests.ts';
export * from './dashboard-auth.ts';
export type * from './dlm.ts';
export * from './drills.ts';
export * from './feature-level.ts';
export * from './framing.ts';
export * from './history.ts';
export * from './incident.ts';
export * from './join-protocol.ts';
export * from './join-token.ts';
export type * from './member-timing.ts';
export * from './object-store-check.ts';
export * from './peer/index.ts';
export type * from './site-ticket.ts';
export * from './status-report.ts';
export * from './status-warning.ts';
