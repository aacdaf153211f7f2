/** @holdfast/membership: a failure detector based on heartbeats and indirect probes. See README.md. */
export { Membership, type PeerDefinition } from './membership.ts';
export type * from './message.ts';
export { isMembershipMessage } from './message-check.ts';
export type { MembershipOptions } from './options.ts';
export type { MembershipEvent, PeerState } from './outputs.ts';
