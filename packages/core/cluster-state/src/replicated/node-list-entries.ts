import { authorOf } from '@holdfast/operator-state';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import { DONE, refuse, VOID } from './command-outcome.ts';
import { mayBeReplaced, newMember } from './node-record.ts';
import type { StateFields } from './state-fields.ts';

/** Applies a `ticket` command, which stores an invitation to join. */
export function invite(
  state: StateFields,
  command: Extract<ReplicatedCommand, { kind: 'ticket' }>,
): CommandOutcome {
  const { peerId, name, voter, witness, expiresAtMs, more } = command;
  const further = more === undefined ? {} : { more };
  state.invitations.set(peerId, { peerId, name, voter, witness, expiresAtMs, ...further });
  state.nodeVersion++;
  state.listVersion++;
  return DONE;
}

/** Adds an invited node to the member list, possibly replacing a node of the same name that is down. */
export function addMember(
  state: StateFields,
  index: number,
  command: Extract<ReplicatedCommand, { kind: 'addMember' }>,
): CommandOutcome {
  const { name, peerId, addresses, voter, witness, ticketPeerId, atMs } = command;
  const known = state.members.get(name);
  // The same node is retrying because its first response was lost.
  if (known?.peerId === peerId) return DONE;
  if (ticketPeerId !== null) {
    const invitation = state.invitations.get(ticketPeerId);
    if (!invitation)
      return refuse('TOKEN_INVALID', { problem: 'it has already been used or was never issued' });
    if (invitation.expiresAtMs < atMs)
      return refuse('TOKEN_EXPIRED', { expiredAt: new Date(invitation.expiresAtMs).toISOString() });
    if (invitation.name !== null && invitation.name !== name) {
      return refuse('TOKEN_INVALID', { problem: `it was issued for node ${invitation.name}` });
    }
  }
  // A node that left in maintenance cannot be replaced: its services count as running until it restarts or is fenced.
  // Nor can a member of a DLM lockspace, whose kernel may still run after fabric fencing.
  const isInUse = known?.status === 'left' ? state.mayBeInUse(name) : state.dlm.lockspacesOf(name).length > 0;
  if (known && (!mayBeReplaced(known) || isInUse)) {
    return refuse('TOKEN_INVALID', { problem: `a node named ${name} already exists` });
  }
  if (ticketPeerId !== null) state.invitations.delete(ticketPeerId);
  if (known) state.replaced.add({ peerId: known.peerId, name, atMs });
  if (known) state.claims.releaseNode(name, known.incarnation);
  if (known) state.dlm.drop(index, name, known.incarnation);
  const incarnation = known?.incarnation ?? state.removed.lastIncarnation(name);
  state.members.set(name, newMember({ name, peerId, addresses, voter, witness, incarnation }));
  state.nodeVersion++;
  state.listVersion++;
  return DONE;
}

/** Applies a change of a node's addresses. */
export function moveNode(
  state: StateFields,
  command: Extract<ReplicatedCommand, { kind: 'addresses' }>,
): CommandOutcome {
  const { node, addresses } = command;
  const member = state.members.get(node);
  if (!member) return refuse('NO_SUCH_OBJECT', { kind: 'node', id: node });
  state.updateNode(member, { addresses });
  state.audits.add({
    ...authorOf(command),
    action: { kind: 'addresses', node, addresses: addresses.join(', ') },
  });
  return DONE;
}

/** Records an operator's decision about a node's vote. */
export function setVote(
  state: StateFields,
  command: Extract<ReplicatedCommand, { kind: 'vote' }>,
): CommandOutcome {
  const { node, voter } = command;
  const member = state.members.get(node);
  if (!member) return refuse('NO_SUCH_OBJECT', { kind: 'node', id: node });
  state.updateNode(member, { voter, isVoteTaken: !voter });
  state.audits.add({ ...authorOf(command), action: { kind: 'vote', node, state: voter ? 'on' : 'off' } });
  return DONE;
}

/** Removes a node that is down from the member list. */
export function removeMember(
  state: StateFields,
  index: number,
  command: Extract<ReplicatedCommand, { kind: 'removeMember' }>,
): CommandOutcome {
  const { node } = command;
  const member = state.members.get(node);
  if (!member) return DONE;
  // Rule 8: the resources that the node may still run must be confirmed stopped first.
  const isDown = member.status === 'new' || member.status === 'left' || member.status === 'fenced';
  if (!isDown || state.mayBeInUse(node)) return VOID;
  state.members.delete(node);
  state.confirmations.delete(node);
  state.claims.releaseNode(node, member.incarnation);
  state.dlm.drop(index, node, member.incarnation);
  state.removed.add(node, member.incarnation);
  state.nodeVersion++;
  state.listVersion++;
  const author = authorOf(command);
  const removedBy = author.host === undefined ? author.who : `${author.who} on ${author.host}`;
  state.replaced.add({ peerId: member.peerId, name: node, atMs: author.atMs, removedBy });
  state.audits.add({ ...author, action: { kind: 'removed', node } });
  return DONE;
}
