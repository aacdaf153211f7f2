import { SBD_ATTRIBUTE } from '@holdfast/model';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import { DONE, refuse, VOID } from './command-outcome.ts';
import type { NodeRecord } from './node-record.ts';
import type { StateFields } from './state-fields.ts';

/** Applies an entry that changes the state of a node's current incarnation. Entries for older ones are ignored. */
export function applyIncarnationEntry(
  state: StateFields,
  command: Extract<
    ReplicatedCommand,
    {
      kind: 'admit' | 'probed' | 'watchdog' | 'timing' | 'reset' | 'attributes' | 'lost' | 'leaving' | 'left';
    }
  >,
): CommandOutcome {
  const member = state.members.get(command.node);
  if (!member) return refuse('NO_SUCH_OBJECT', { kind: 'node', id: command.node });
  const { incarnation } = command;
  if (command.kind === 'admit') return admit(state, member, command);
  if (incarnation !== member.incarnation) return DONE;
  switch (command.kind) {
    case 'probed':
      if (member.status === 'admitted')
        state.updateNode(member, { probed: true, ...(command.index && { probedIndex: command.index }) });
      return DONE;
    case 'watchdog':
      noteWatchdog(state, member, command.timeoutMs, command.round ?? member.watchdogRound + 1);
      return DONE;
    case 'timing':
      state.updateNode(member, { detectionMs: command.detectionMs });
      return DONE;
    case 'reset':
      if (member.status !== 'admitted' || member.watchdogMs === null) return VOID;
      state.updateNode(member, {
        status: 'lost',
        probed: false,
        leaving: false,
        resetIncarnation: incarnation,
      });
      return DONE;
    case 'attributes':
      if (member.status !== 'admitted') return DONE;
      state.attributes.change(member.name, command.changes);
      // The attributes are dropped when the node is lost, which is when fencing needs this one.
      if (SBD_ATTRIBUTE in command.changes)
        state.updateNode(member, { runsSbd: command.changes[SBD_ATTRIBUTE] === 'true' });
      return DONE;
    case 'leaving':
      if (member.status === 'admitted') state.updateNode(member, { leaving: true, demote: command.demote });
      return DONE;
    case 'lost':
      if (member.status === 'admitted')
        state.updateNode(member, { status: 'lost', probed: false, leaving: false });
      if (command.unsafe) {
        state.ownershipRecords.releaseNode(member.name, incarnation, command.keeps);
        state.claims.releaseNode(member.name, incarnation);
        state.audits.add({
          action: { kind: 'unsafeRecovery' },
          who: 'unsafe-recovery property',
          reason: `member ${member.name} lost`,
          atMs: command.atMs,
        });
      }
      return DONE;
    case 'left':
      // A start may have been granted since the leader checked, and a node that owns an instance has not left (S2).
      if (state.ownershipRecords.mayHold(member.name, command.keeps)) return VOID;
      state.updateNode(member, { status: 'left', probed: false, leaving: false });
      return DONE;
  }
}

function noteWatchdog(
  state: StateFields,
  member: NodeRecord,
  watchdogMs: number | null,
  watchdogRound: number,
): void {
  if (watchdogRound > member.watchdogRound) state.updateNode(member, { watchdogMs, watchdogRound });
}

/** Admits an incarnation, unless it was fenced or is older than the current one (rule 6, S9). */
function admit(
  state: StateFields,
  member: NodeRecord,
  command: Extract<ReplicatedCommand, { kind: 'admit' }>,
): CommandOutcome {
  const { incarnation, life = null, featureLevel = 1, atMs } = command;
  // Rule 16: reject a rolled-back store, and a different incarnation that reuses the current number.
  if (incarnation < member.incarnation || member.outdated) return DONE;
  if (incarnation === member.incarnation && member.life !== null && member.life !== life) return DONE;
  if (featureLevel < state.featureLevel) {
    return refuse('MEMBER_TOO_OLD', { node: member.name, level: featureLevel, needed: state.featureLevel });
  }
  if (incarnation === member.incarnation && member.status !== 'lost' && member.status !== 'admitted')
    return DONE;
  state.stopAll = false;
  // Only a new incarnation resets the watchdog record. One that was merely unreachable still has its watchdog armed.
  const watchdog =
    incarnation === member.incarnation ? {} : ({ watchdogMs: null, watchdogRound: 0 } as const);
  if (incarnation !== member.incarnation) state.attributes.forget(member.name);
  const fresh = { incarnation, life, featureLevel, probed: false, leaving: false };
  // A node that left in maintenance keeps its `sinceMs`: it does not count as absent, because its services kept
  // running.
  const wasAway =
    member.status !== 'admitted' &&
    !(member.status === 'left' && state.ownershipRecords.mayHold(member.name));
  const since = wasAway && atMs !== undefined ? { sinceMs: atMs } : {};
  const { runsSbd: _, ...unreported } = member;
  const known = incarnation === member.incarnation ? member : unreported;
  state.updateNode(known, { status: 'admitted', ...fresh, ...watchdog, ...since });
  return DONE;
}

/** Applies the operations of a DLM controller. It sends them again if its node is not admitted at the moment. */
export function applyDlmBatch(
  state: StateFields,
  index: number,
  command: Extract<ReplicatedCommand, { kind: 'dlm' }>,
): CommandOutcome {
  const member = state.members.get(command.node);
  if (member?.status !== 'admitted' || member.incarnation !== command.incarnation)
    return refuse('REQUEST_INVALID', { problem: `the leader has not admitted ${command.node}` });
  // A forced recovery may have lost the entries that gave a barred node a lockspace or a lock (rules 10 and 26).
  const unfenced = state.recovery?.barred.find((name) => {
    const barred = state.members.get(name);
    return barred?.status === 'lost' && !barred.witness;
  });
  if (unfenced !== undefined)
    return refuse('REQUEST_INVALID', {
      problem: `${unfenced} must be fenced first, after the forced recovery`,
    });
  return { ok: true, value: state.dlm.apply(index, command, command.batch) };
}

/** Marks a node's store as rolled back, so that its identity no longer counts (rule 16). */
export function markOutdated(
  state: StateFields,
  command: Extract<ReplicatedCommand, { kind: 'outdated' }>,
): CommandOutcome {
  const { node, peerId, problem, atMs } = command;
  const member = state.members.get(node);
  if (member?.peerId !== peerId || member.outdated) return DONE;
  state.updateNode(member, { outdated: true });
  state.audits.add({ action: { kind: 'outdatedStore' }, who: node, reason: problem, atMs });
  return DONE;
}

/** Applies a fencing confirmation, which releases everything that the incarnation owned. */
export function applyConfirmation(
  state: StateFields,
  index: number,
  command: Extract<ReplicatedCommand, { kind: 'proof' }>,
): CommandOutcome {
  const { target, targetIncarnation } = command;
  const member = state.members.get(target);
  if (!member) return refuse('NO_SUCH_OBJECT', { kind: 'node', id: target });
  // Rule 8: the confirmation is void if the target has since joined with a newer incarnation.
  if (member.incarnation > targetIncarnation) return VOID;
  // Rule 11: a watchdog timeout confirms nothing unless the log records an armed watchdog.
  if (command.method === 'watchdog' && member.watchdogMs === null) return VOID;
  const { kind: _, keeps, ...confirmation } = command;
  const tookMs = confirmation.tookMs ?? state.confirmations.get(target)?.tookMs;
  state.confirmations.set(target, tookMs === undefined ? confirmation : { ...confirmation, tookMs });
  state.ownershipRecords.releaseNode(target, targetIncarnation, keeps);
  // Rule 18: a node that is only cut off from a fabric keeps running everything else, and keeps its claims and locks.
  if (command.method !== 'fabric') {
    state.claims.releaseNode(target, targetIncarnation);
    state.dlm.drop(index, target, targetIncarnation);
  }
  // Keep the status `left`, which needs no fencing, and `new`, which has no incarnation that could be fenced.
  if (member.status !== 'left' && member.status !== 'new')
    state.updateNode(member, { status: 'fenced', probed: false, leaving: false });
  return DONE;
}

/** Ends the power-on of the fencing confirmation of that time. A later confirmation keeps its own. */
export function applyPoweredOn(
  state: StateFields,
  { target, atMs, error }: Extract<ReplicatedCommand, { kind: 'poweredOn' }>,
): CommandOutcome {
  const known = state.confirmations.get(target);
  if (known?.atMs !== atMs) return VOID;
  const { powerOn: _, ...confirmation } = known;
  state.confirmations.set(
    target,
    error === undefined ? confirmation : { ...confirmation, powerOnError: error },
  );
  return DONE;
}

/**
 * Applies a forced recovery (rule 10): all other nodes are barred and count as lost. They keep their ownership records
 * until they are fenced, because even a forced recovery takes over nothing without a fencing confirmation (S10).
 */
export function recover(
  state: StateFields,
  { kind: _, ...decision }: Extract<ReplicatedCommand, { kind: 'recover' }>,
): CommandOutcome {
  const { survivor, epoch, operator, reason, atMs, lastIndex } = decision;
  const barred: string[] = [];
  for (const member of [...state.members.values()]) {
    if (member.name === survivor) continue;
    barred.push(member.name);
    if (member.status === 'admitted') {
      state.updateNode(member, { status: 'lost', probed: false, leaving: false });
    }
    // Rule 11: a watchdog timeout proves nothing to a forced majority, so clear it.
    state.updateNode(state.members.get(member.name)!, { watchdogMs: null });
  }
  // The survivor keeps the vote that the recovery has given it, even if an operator had taken it before.
  const own = state.members.get(survivor);
  if (own?.isVoteTaken) state.updateNode(own, { voter: true, isVoteTaken: false });
  state.stopAll = false;
  state.recovery = { ...decision, barred };
  const loss = { epoch: String(epoch), index: String(lastIndex), barred: barred.join(', ') };
  state.audits.add({
    action: { kind: 'forcedRecovery', node: survivor, ...loss },
    who: operator,
    reason,
    atMs,
  });
  return DONE;
}
