import { OCF, OP_STATUS, unexpectedCodeText } from '@holdfast/model';
import {
  type ClusterEvent,
  type EventFields,
  encodeAuditAction,
  type HistoryEvent,
  isTypedEvent,
  type TypedEvent,
} from '@holdfast/protocol';
import { durationText } from '@holdfast/text';
import { auditText } from './audit-wording.ts';

/** Formats an event as a sentence without a full stop. Unknown events use their own message. */
export function eventText(event: HistoryEvent | ClusterEvent): string {
  return isTypedEvent(event) ? typedText(event) : event.message;
}

function typedText(typed: TypedEvent): string {
  switch (typed.event) {
    case 'audit':
      return changeText(typed.fields);
    case 'attributes': {
      const { node, changes } = typed.fields;
      const all = Object.entries(changes).map(([name, value]) =>
        value === null ? `${name} (deleted)` : `${name}=${value}`,
      );
      return `node attributes of ${node} changed: ${all.join(', ')}`;
    }
    case 'transition': {
      const { transition, actions, causes } = typed.fields;
      return `transition ${transition} with ${actions} action${actions === 1 ? '' : 's'}: ${causes.join('; ')}`;
    }
    case 'transition-ended': {
      const { transition, phase, done, failed, tookMs } = typed.fields;
      const failures = failed > 0 ? `, ${failed} failed` : '';
      return `transition ${transition} ${PHASES[phase] ?? phase} after ${durationText(tookMs)}: ${done} done${failures}`;
    }
    case 'operation-ended':
      return operationText(typed.fields);
    case 'fence-run-ended': {
      const { device, action, target, node, ok, tookMs } = typed.fields;
      const result = ok ? 'succeeded' : 'FAILED';
      return `${device} on ${node}: ${action} of ${target} ${result} after ${durationText(tookMs)}`;
    }
    case 'fencing': {
      const { target, action, reason, requestedBy } = typed.fields;
      return `${requestedBy} requested fencing of ${target} (${action}): ${reason}`;
    }
    case 'fenced':
      return `${typed.fields.target} was ${typed.fields.action === 'on' ? 'unfenced' : 'fenced'} by ${typed.fields.device ?? 'its watchdog'}`;
    case 'member-lost': {
      const { node, unsafe } = typed.fields;
      return `${node} was lost${unsafe ? '; its resources are recovered without fencing confirmation' : ''}`;
    }
    case 'member-admitted': {
      const { node, incarnation } = typed.fields;
      return `${node} ${incarnation > 1 ? 'rejoined' : 'joined'} the cluster (incarnation ${incarnation})`;
    }
    case 'leader-changed': {
      const { leader, term } = typed.fields;
      return leader === null ? 'no leader is known' : `${leader} became the leader (term ${term})`;
    }
    case 'leader-lost':
      return `the leader ${typed.fields.leader} was lost`;
    case 'quorum-lost':
      return `${typed.fields.node} lost quorum: no contact with ${typed.fields.missing.join(', ')}`;
    case 'quorum-reached': {
      const { node, lostForMs } = typed.fields;
      if (lostForMs === undefined) return `${node} has quorum`;
      return `${node} regained quorum after ${durationText(lostForMs)}`;
    }
    default:
      return typed.message;
  }
}

const PHASES: Readonly<Record<string, string>> = {
  complete: 'completed',
  stopped: 'was aborted by a failure',
  superseded: 'was superseded',
};

function changeText(fields: EventFields['audit']): string {
  if (fields.version === undefined) return auditText(fields);
  // A version is described by its command, whichever kind of change has made it.
  return `${auditText({ ...fields, action: encodeAuditAction({ kind: 'configure' }) })} (version ${fields.version})`;
}

/** Describes a finished operation and its duration, including the agent's exit reason if it failed. */
function operationText(fields: EventFields['operation-ended']): string {
  const { resource, operation, node, failed, tookMs, rcCode, targetRc = OCF.ok, opStatus, reason } = fields;
  const remark = stopRemarkOf(fields) === undefined ? '' : `: ${reason}`;
  if (!failed) return `${resource}: ${operation} on ${node} succeeded after ${durationText(tookMs)}${remark}`;
  if (operation === 'monitor' && rcCode === OCF.notRunning)
    return `${resource} was found stopped on ${node}${reason === null ? '' : `: ${reason}`}`;
  if (isFoundRunning(fields))
    return `${resource} was found ${rcCode === OCF.promoted ? 'promoted' : 'running'} on ${node}`;
  const found = unexpectedCodeText(rcCode, targetRc) ?? `exit code ${rcCode}`;
  const code = opStatus === OP_STATUS.timeout ? 'timed out' : found;
  return `${resource}: ${operation} on ${node} FAILED after ${durationText(tookMs)}: ${reason ?? code}`;
}

/** Returns what the agent has said of a successful stop, such as that it had to kill the service. */
export function stopRemarkOf(fields: EventFields['operation-ended']): string | undefined {
  const { resource, operation, node, failed, reason } = fields;
  return operation === 'stop' && !failed && reason ? `stop of ${resource} on ${node}: ${reason}` : undefined;
}

/** Returns whether a monitor found a resource running that should be stopped, which is not an outage. */
export function isFoundRunning({
  operation,
  rcCode,
  targetRc,
  opStatus,
}: EventFields['operation-ended']): boolean {
  if (operation !== 'monitor' || opStatus !== OP_STATUS.done) return false;
  if (rcCode === OCF.promoted) return targetRc === OCF.notRunning;
  return rcCode === OCF.ok && targetRc !== OCF.promoted;
}
