import { type Decision, FENCING_OPERATIONS } from '@holdfast/policy-engine';
import { formatHeading, formatItems } from './status-line.ts';

/** Formats the transition summary, with one line per decision and aligned columns. */
export function formatDecisions(decisions: readonly Decision[], plain = false): string {
  const details = decisions.map((decision) => (isFencing(decision) ? '' : formatRoleAndNode(decision)));
  const nameWidth = widthFor(decisions.filter((each) => !isFencing(each)).map(({ subject }) => subject));
  const placeWidth = Math.max(5, ...details.map((detail) => detail.length));
  const lines = decisions.map((decision, index) => {
    const { verb, subject, reason, blocked } = decision;
    if (isFencing(decision)) return `${verb} ${subject}${reason === undefined ? '' : ` '${reason}'`}`;
    const place = (details[index] ?? '').padStart(placeWidth);
    const because = reason === undefined ? '' : `  due to ${reason}`;
    const end = blocked ? (reason === undefined ? '  blocked' : ' (blocked)') : '';
    return `${verb.padEnd(10)} ${subject.padEnd(nameWidth + 3)}( ${place} )${because}${end}`;
  });
  return formatHeading('Transition Summary', plain) + formatItems(lines, plain);
}

/** Returns the name column's width, computed exactly as in Pacemaker because scripts may cut lines by column. */
function widthFor(names: readonly string[]): number {
  return names.reduce((width, { length }) => (length > width ? length + 2 : width), 5);
}

function isFencing(decision: Decision): boolean {
  return FENCING_OPERATIONS.has(decision.verb);
}

/** Formats the node and role before and after a decision. Unchanged values appear only once. */
function formatRoleAndNode({ fromRole, toRole, fromNode, toNode }: Decision): string {
  if (toNode === undefined) return [fromRole, fromNode].filter((part) => part !== undefined).join(' ');
  const from = fromNode ?? toNode;
  const to = toNode;
  const roleFrom = fromRole ?? toRole;
  const roleTo = toRole ?? fromRole;
  if (roleFrom === undefined || roleTo === undefined) return from === to ? from : `${from} -> ${to}`;
  if (roleFrom === roleTo) return from === to ? `${roleFrom} ${from}` : `${from} -> ${to} ${roleFrom}`;
  return from === to ? `${roleFrom} -> ${roleTo} ${from}` : `${roleFrom} ${from} -> ${roleTo} ${to}`;
}
