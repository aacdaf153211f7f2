import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FENCE_CHART } from '../../packages/core/fencing/src/fence-machine.ts';
import { LIFECYCLE_CHART } from '../../packages/core/node/src/lifecycle/lifecycle-machine.ts';
import { TIE_CHART } from '../../packages/core/node/src/tie/tie-machine.ts';
import { DRILL_CHART } from '../../packages/monitoring/drills/src/drill-machine.ts';
import { pathOfPackage } from '../../scripts/packages.mjs';
import { ROOT } from './source-files.ts';

interface Chart {
  readonly initial: string;
  readonly states: Readonly<
    Record<string, { readonly on?: Readonly<Record<string, string>>; type?: 'final' }>
  >;
}

const DIAGRAM = /```mermaid\nstateDiagram-v2\n[^`]*```/;

/** Draws one arrow for all events that connect the same two states. */
function diagramOf({ initial, states }: Chart): string {
  const arrows = Object.entries(states).flatMap(([from, { on = {}, type }]) => [
    ...[...Map.groupBy(Object.keys(on), (event) => on[event])].map(
      ([to, events]) => `${from} --> ${to}: ${events.join(', ')}`,
    ),
    ...(type === 'final' ? [`${from} --> [*]`] : []),
  ]);
  return `\`\`\`mermaid\n${['stateDiagram-v2', `[*] --> ${initial}`, ...arrows].join('\n  ')}\n\`\`\``;
}

it.each<[string, Chart]>([
  ['node/src/tie', TIE_CHART],
  ['fencing', FENCE_CHART],
  ['node', LIFECYCLE_CHART],
  ['drills', DRILL_CHART],
])('the README of %s shows its statechart', (name, chart) => {
  const [own = '', ...directory] = name.split('/');
  const file = join(ROOT, pathOfPackage(own), ...directory, 'README.md');
  const wanted = diagramOf(chart);
  if (process.env.HOLDFAST_REWRITE === '1')
    writeFileSync(file, readFileSync(file, 'utf8').replace(DIAGRAM, wanted));
  const shown = DIAGRAM.exec(readFileSync(file, 'utf8'))?.[0];
  expect(shown, 'the diagram is out of date; rewrite it with HOLDFAST_REWRITE=1').toBe(wanted);
});
