import { becomeFollower, type Core, emit } from './core.ts';
import {
  inLeaderLease,
  onPreVoteReply,
  onPreVoteRequest,
  onTimeoutNow,
  onVoteReply,
  onVoteRequest,
  reportRefusal,
} from './election.ts';
import { onAppendRequest, onCommitNotice, onHeartbeat } from './follower.ts';
import { maybeCommit, maybeTransferLeadership, onHeartbeatReply } from './leadership.ts';
import type { Message } from './message.ts';
import { onAppendRefusal, onAppendReply } from './replication.ts';
import { onSnapshotPart } from './snapshot-receiving.ts';
import { onSnapshotPartReply } from './snapshot-sending.ts';

/** Handles one message: compares terms (Raft thesis §3.3), then dispatches on the message type. */
export function receive(core: Core, from: string, message: Message): void {
  if (message.term > core.term && !adoptTerm(core, from, message)) return;
  if (message.term < core.term) {
    rejectStaleTerm(core, from, message);
    return;
  }
  dispatch(core, from, message);
}

/** Adopts a message's newer term, except for pre-votes. Returns whether to dispatch the message. */
function adoptTerm(core: Core, from: string, message: Message): boolean {
  switch (message.type) {
    case 'pre-vote':
      onPreVoteRequest(core, from, message);
      return false;
    case 'pre-vote-reply':
      if (message.granted) {
        onPreVoteReply(core, from, message);
        return false;
      }
      break;
    case 'vote':
      // Ignore the request during the lease, or a member cut off from the leader could depose it (Raft thesis §4.2.3;
      // rule 5).
      if (!inLeaderLease(core) || message.transfer) break;
      reportRefusal(core, from, message, 'leader-lease');
      return false;
    default:
      break;
  }
  becomeFollower(core, message.term, undefined);
  return true;
}

function rejectStaleTerm(core: Core, from: string, message: Message): void {
  switch (message.type) {
    case 'append':
    case 'heartbeat':
    case 'commit':
    case 'snapshot-part':
      // The newer term in the reply makes the deposed leader step down (Raft thesis §3.3).
      emit(core, from, { type: 'stale-term', term: core.term });
      break;
    case 'pre-vote':
      onPreVoteRequest(core, from, message);
      break;
    case 'vote':
      reportRefusal(core, from, message, 'stale-term');
      emit(core, from, { type: 'vote-reply', term: core.term, granted: false });
      break;
    default:
      break;
  }
}

function dispatch(core: Core, from: string, message: Message): void {
  switch (message.type) {
    case 'heartbeat':
      onHeartbeat(core, from, message);
      break;
    case 'heartbeat-reply':
      onHeartbeatReply(core, from, message);
      // Retry the transfer here, as the leader's own write may have committed the last entry after the last append
      // reply.
      maybeTransferLeadership(core, from);
      break;
    case 'append':
      onAppendRequest(core, from, message);
      break;
    case 'append-reply':
      if (onAppendReply(core, from, message)) maybeCommit(core);
      maybeTransferLeadership(core, from);
      break;
    case 'append-refusal':
      onAppendRefusal(core, from, message);
      break;
    case 'commit':
      onCommitNotice(core, from, message);
      break;
    case 'snapshot-part':
      onSnapshotPart(core, from, message);
      break;
    case 'snapshot-part-reply':
      onSnapshotPartReply(core, from, message);
      break;
    case 'pre-vote':
      onPreVoteRequest(core, from, message);
      break;
    case 'pre-vote-reply':
      onPreVoteReply(core, from, message);
      break;
    case 'vote':
      onVoteRequest(core, from, message);
      break;
    case 'vote-reply':
      onVoteReply(core, from, message);
      break;
    case 'timeout-now':
      onTimeoutNow(core, message);
      break;
    case 'stale-term':
      break;
  }
}
