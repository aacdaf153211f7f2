import type { StatusReport } from '@holdfast/client';
import { formatNodes } from './format-status.ts';
import { instancesOf, isIsolated } from './resource-state.ts';
import type { Paint } from './terminal-colours.ts';
import { wrapText } from './wrap-text.ts';

/** Lists each node with its running resources, followed by the resources that run nowhere. */
export function formatByNode(status: StatusReport, paint: Paint, width: number): string[] {
  const resourcesByNode = new Map<string, string[]>(status.nodes.map(({ name }) => [name, []]));
  const nowhere: string[] = [];
  for (const resource of status.resources) {
    const instances = instancesOf(resource);
    if (instances.length === 0) nowhere.push(resource.id);
    for (const { node, role, failed } of instances) {
      const about = failed ? ' (FAILED)' : role === 'Started' ? '' : ` (${role})`;
      resourcesByNode.set(node, [...(resourcesByNode.get(node) ?? []), `${resource.id}${about}`]);
    }
  }
  const { nodes, leader, answeredBy } = status;
  const isAlone = isIsolated(status);
  const lines = nodes.flatMap((node) => [
    ...formatNodes([node], leader, paint),
    ...(!isAlone || node.name === answeredBy ? listOf(resourcesByNode.get(node.name) ?? [], width) : []),
  ]);
  const title = isAlone ? `  * Not running on ${answeredBy}:` : '  * Not known to be running:';
  return nowhere.length === 0 ? lines : [...lines, title, ...listOf(nowhere, width)];
}

function listOf(names: readonly string[], width: number): string[] {
  return wrapText(names.join(', ') || 'no resources', width - 6).map((line) => `      ${line}`);
}
