import type { NodeInstance, PolicyResult, UtilizationLine } from '@holdfast/policy-engine';
import { formatScoreLine } from '../output/index.ts';

export interface PlacementOptions {
  readonly scores: boolean;
  readonly utilization?: boolean;
}

/** Formats scores and utilization in order of assignment. */
export function placementLines(result: PolicyResult, { scores, utilization }: PlacementOptions): string[] {
  const lines: string[] = [];
  if (utilization)
    for (const node of result.state.nodes) lines.push(capacityText('Original', node, node.utilization));
  for (const line of result.placement) {
    if ('score' in line) {
      if (scores) lines.push(formatScoreLine(line));
    } else if (utilization) lines.push(utilizationText(line));
  }
  if (utilization)
    for (const node of result.state.nodes) lines.push(capacityText('Remaining', node, node.capacityLeft));
  return lines;
}

function capacityText(label: string, node: NodeInstance, capacity: ReadonlyMap<string, number>): string {
  return `${label}: ${node.name} capacity:${amountsText(capacity)}`;
}

function utilizationText({ resource, node, amounts: taken }: UtilizationLine): string {
  return `pcmk__finalize_assignment: ${resource} utilization on ${node}:${amountsText(taken)}`;
}

function amountsText(values: ReadonlyMap<string, number>): string {
  return [...values].map(([name, value]) => ` ${name}=${value}`).join('');
}
