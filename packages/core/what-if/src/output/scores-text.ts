import { formatScore } from '@holdfast/model';
import type { ScoreLine } from '@holdfast/policy-engine';

/** Formats scores as Pacemaker does: one line per phase, resource and node, in recorded order. */
export function formatScores(scores: readonly ScoreLine[]): string {
  return scores.map((line) => `${formatScoreLine(line)}\n`).join('');
}

/** Formats one score as Pacemaker does. */
export function formatScoreLine({ phase, resource, node, score }: ScoreLine): string {
  const place = node === undefined ? '(inactive)' : `on ${node}`;
  if (phase === 'promotion') return `${resource} promotion score ${place}: ${formatScore(score)}`;
  return `${phase}: ${resource} allocation score ${place}: ${formatScore(score)}`;
}
