import { ACTIONS } from './actions.ts';
import type { Engine } from './engines.ts';
import { FAULTS } from './faults.ts';
import { HABITS } from './habits.ts';
import type { RandomChoices } from './random-choices.ts';

/** When to power off a node that the status reports as safe to lose. */
export type LossCheck = 'never' | 'before the repair' | 'after the repair';

export interface EpisodePlan {
  readonly number: number;
  /** The habit that lasts for the whole episode. Every second episode has one. */
  readonly habit: string | undefined;
  /** Names of faults and of at most one action, each with its delay from the start of the episode. */
  readonly steps: readonly { readonly kind: string; readonly delayMs: number }[];
  /** How long the faults last after the last step. */
  readonly holdMs: number;
  readonly lossCheck: LossCheck;
}

const LOSS_CHECKS: readonly LossCheck[] = [
  'never',
  'never',
  'never',
  'before the repair',
  'after the repair',
];

/** Returns the item for an episode. Each is drawn once per round. */
export function drawInRounds<T>(seed: RandomChoices, number: number, items: readonly T[]): T {
  const round = Math.floor((number - 1) / items.length);
  return seed.fork(`round ${round}`).shuffle(items)[(number - 1) % items.length]!;
}

/** Plans an episode from the seed and its number alone. */
export function planEpisode(
  seed: RandomChoices,
  number: number,
  { supports = () => true }: Engine,
): EpisodePlan {
  const faults = Object.keys(FAULTS).filter(supports);
  const kinds = [...faults, ...Object.keys(ACTIONS).filter(supports)];
  const first = drawInRounds(seed, number, kinds);
  const choices = seed.fork(`plan ${number}`);
  const second = choices.pick((first in FAULTS ? kinds : faults).filter((kind) => kind !== first));
  const overlapping = choices.pick([[], [{ kind: second, delayMs: choices.between(0, 8000) }]]);
  const steps = [{ kind: first, delayMs: 0 }, ...overlapping];
  const holdMs = steps.some(({ kind }) => kind in FAULTS) ? choices.between(1000, 20_000) : 0;
  if (number % 2 === 1)
    return { number, habit: undefined, steps, holdMs, lossCheck: choices.pick(LOSS_CHECKS) };
  const habits = seed.fork('habits').shuffle(Object.keys(HABITS).filter(supports));
  // After a fault, the status often promises nothing that the loss of a node could test.
  const habit = habits[(number / 2) % habits.length];
  return { number, habit, steps: choices.pick([[], steps]), holdMs, lossCheck: 'before the repair' };
}

export function describePlan({ number, habit, steps, lossCheck }: EpisodePlan): string {
  const kinds = steps.map(({ kind, delayMs }) => (delayMs > 0 ? `${kind} after ${delayMs} ms` : kind));
  return `episode ${number}: ${[habit ?? [], kinds].flat().join(', ')}${lossCheck === 'never' ? '' : `; a node is lost ${lossCheck}`}`;
}
