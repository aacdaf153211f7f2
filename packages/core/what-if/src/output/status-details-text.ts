import {
  formatDateText,
  formatScore,
  INFINITY_SCORE,
  type OperationRecord,
  ocfCodeText,
} from '@holdfast/model';
import type { ClusterState, NodeInstance } from '@holdfast/policy-engine';
import { historiesByNode, type ShownHistory, shownFailures, taskName } from './failure-details.ts';
import { type ShownAttribute, shownAttributes } from './node-attributes.ts';
import { nodeTitle } from './node-list.ts';
import { printedId } from './primitive-line.ts';
import { type StatusContext, type StatusLine, statusLine } from './status-line.ts';

/** Lists the attributes of each node that has any. */
export function attributeLines(context: StatusContext): StatusLine[] {
  return shownAttributes(context.state).map(({ node, attributes }) =>
    nodeHeading(node, attributes.map(attributeLine), context),
  );
}

function nodeHeading(node: NodeInstance, children: StatusLine[], context: StatusContext): StatusLine {
  const title = `${nodeTitle(node, context)}:`;
  return { text: `Node: ${title}`, compactText: title, children };
}

function attributeLine({ name, value, expected }: ShownAttribute): StatusLine {
  const found = Number.parseInt(value, 10);
  const notes: string[] = [];
  if (expected !== undefined && found <= 0) notes.push('Connectivity is lost');
  else if (expected !== undefined && found < expected)
    notes.push(`Connectivity is degraded (Expected=${expected})`);
  return {
    text: [name.padEnd(32), value.padEnd(10), ...notes].join('\t: '),
    compactText: [name, value, ...notes].join(': '),
    children: [],
  };
}

/** Lists the resources of each node with their fail counts, or with their operations and optionally their timing. */
export function historyLines(
  context: StatusContext,
  detail: 'failcounts' | 'operations' | 'timing',
): StatusLine[] {
  const { state, formatTime = formatDateText } = context;
  const historyLine = ({ resource, failCount, lastFailureSeconds, operations }: ShownHistory): StatusLine => {
    const threshold = Math.min(resource.migrationThreshold, INFINITY_SCORE);
    const count = failCount > 0 ? ` fail-count=${formatScore(failCount)}` : '';
    const last = lastFailureSeconds > 0 ? ` last-failure='${formatTime(lastFailureSeconds)}'` : '';
    const text = `${printedId(resource)}: migration-threshold=${threshold}${count}${last}`;
    const lines = operations.map((record) => operationLine(record, detail === 'timing' && formatTime));
    return statusLine(lines.length > 0 ? `${text}:` : text, lines);
  };
  return historiesByNode(state, detail !== 'failcounts').map(({ node, resources }) =>
    nodeHeading(node, resources.map(historyLine), context),
  );
}

function operationLine(record: OperationRecord, formatTime: false | typeof formatDateText): StatusLine {
  const { callId, intervalMs, lastRcChange, execTimeMs = 0, queueTimeMs = 0, rcCode } = record;
  const facts = intervalMs > 0 ? [`interval="${intervalMs}ms"`] : [];
  if (formatTime && lastRcChange !== undefined) {
    facts.push(`last-rc-change="${formatTime(lastRcChange)}"`);
    facts.push(`exec-time="${execTimeMs}ms"`, `queue-time="${queueTimeMs}ms"`);
  }
  if (formatTime) facts.push(`rc=${rcCode} (${ocfCodeText(rcCode) ?? 'unknown'})`);
  return statusLine(`(${callId}) ${taskName(record)}${facts.length === 0 ? '' : `: ${facts.join(' ')}`}`);
}

/** Lists the failed operations with every recorded detail. */
export function failedOperationLines(state: ClusterState): StatusLine[] {
  return shownFailures(state).map(({ record, node, exitText, statusText }) => {
    const parts = [`call=${record.callId}`, `status='${statusText}'`];
    if (record.exitReason !== undefined && record.exitReason !== '')
      parts.push(`exitreason='${record.exitReason}'`);
    if (record.lastRcChange !== undefined) {
      parts.push(`last-rc-change='${formatDateText(record.lastRcChange)}'`);
      parts.push(`queued=${record.queueTimeMs ?? 0}ms`, `exec=${record.execTimeMs ?? 0}ms`);
    }
    const key = record.operationKey === '' ? record.id : record.operationKey;
    return statusLine(`${key} on ${node.name} '${exitText}' (${record.rcCode}): ${parts.join(', ')}`);
  });
}
