/** The policy engine gives Pacemaker's reasons for fencing, and the log and the history keep them. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/peer is no longer part of the cluster/g, 'the node stopped responding'],
  [/peer has not been seen by the cluster/g, 'the node has not been seen since the cluster started'],
  [/peer process is no longer available/g, 'the daemon of the node stopped responding'],
  [/peer failed Pacemaker membership criteria/g, 'the node could not be admitted to the cluster'],
  [/peer was in an unknown state/g, 'the state of the node was unknown'],
  [/peer pending timed out on joining the process group/g, 'the node took too long to join'],
  [/resource actions are unrunnable/g, 'its resources cannot be stopped or started'],
  [/deadman ticket was lost/g, 'a ticket with loss-policy=fence was lost'],
];

/** Replaces the policy engine's reasons for fencing in a text with plain words. */
export function withPlainFencingReasons(text: string): string {
  return REASONS.reduce((result, [internal, shown]) => result.replace(internal, shown), text);
}
