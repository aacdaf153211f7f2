import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Warns about offline nodes that are still members of a lockspace. Blocked I/O fails no monitor of the other nodes. */
export function dlmWarnings({ replica: { state } }: StatusView): StatusWarning[] {
  return [...state.dlm.registrations()].flatMap(({ node }) => {
    const names = state.dlm.lockspacesOf(node).map(({ name }) => name);
    if (names.length === 0 || state.members.get(node)?.status === 'admitted') return [];
    const text =
      `${node} is offline but still holds DLM locks (${names.join(', ')}): I/O on the other nodes may block ` +
      'until its daemon returns, or until it is fenced or confirmed off. Do not mount or unmount meanwhile.';
    return [statusWarning('DLM_MEMBER_OFFLINE', text, { nodes: [node] })];
  });
}
