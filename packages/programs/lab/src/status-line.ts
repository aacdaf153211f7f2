import { instancesOf } from '@holdfast/admin';
import type { StatusReport } from '@holdfast/client';

/** Formats a compact status: one line for the nodes, and one for each set of resources on the same nodes. */
export function statusLines(status: StatusReport): string[] {
  const nodes = status.nodes.map((node) => {
    const marks = [
      node.state,
      ...(node.name === status.leader ? ['leader'] : []),
      ...(node.standby ? ['standby'] : []),
    ];
    return `${node.name} ${marks.join(', ')}`;
  });
  const lines = [`${status.quorate ? 'quorate' : 'NO QUORUM'} | ${nodes.join(' | ')}`];
  const resourcesByNodes = new Map<string, string[]>();
  for (const resource of status.resources) {
    const byState = new Map<string, string[]>();
    // Group the instances by role, because one instance of a database is the primary.
    for (const { node, role, failed } of instancesOf(resource)) {
      const state = `${role === 'Started' ? '' : ` ${role}`}${failed ? ' failed' : ''}`;
      byState.set(state, [...(byState.get(state) ?? []), node]);
    }
    if (byState.size === 0) byState.set(` ${resource.role}${resource.failed ? ' failed' : ''}`, ['-']);
    for (const [state, nodes] of byState) {
      const where = nodes.join('+');
      const text = `${resource.id}${state}${resource.blocked ? ' BLOCKED' : ''}`;
      resourcesByNodes.set(where, [...(resourcesByNodes.get(where) ?? []), text]);
    }
  }
  for (const [where, resources] of [...resourcesByNodes].sort()) {
    lines.push(`  ${where === '-' ? 'nowhere' : `on ${where}`}: ${resources.join(', ')}`);
  }
  for (const fence of status.fencing.pending)
    lines.push(`  fencing ${fence.target}: ${fence.state} (${fence.reason})`);
  for (const warning of status.warnings) lines.push(`  ! ${warning}`);
  return lines;
}
