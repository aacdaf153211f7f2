import type { RandomChoices } from './random.ts';

/** The probability of each optional feature. They are low, so that most clusters combine only a few. */
const CHANCES = {
  groups: 0.4,
  clones: 0.4,
  promotable: 0.35,
  clonedGroups: 0.15,
  bundles: 0.1,
  guests: 0.08,
  remote: 0.1,
  tickets: 0.12,
  sets: 0.2,
  rules: 0.2,
  utilization: 0.12,
  migration: 0.15,
  failures: 0.4,
  maintenance: 0.12,
  templates: 0.1,
  tags: 0.1,
  notifications: 0.15,
  digests: 0.15,
  health: 0.06,
  shutdownLocks: 0.05,
  removed: 0.12,
  pending: 0.12,
  fenceDevices: 0.15,
  defaults: 0.12,
} as const;

export type Feature = keyof typeof CHANCES;
export type Features = Readonly<Record<Feature, boolean>>;

export function pickFeatures(random: RandomChoices): Features {
  const entries = Object.entries(CHANCES).map(([name, chance]) => [name, random.chance(chance)]);
  return Object.fromEntries(entries) as Features;
}

/** Picks only two to four features, so that their interactions are tested thoroughly. */
export function pickFewFeatures(random: RandomChoices): Features {
  const names = Object.keys(CHANCES);
  const few = new Set(Array.from({ length: random.integer(2, 4) }, () => random.pick(names)));
  return Object.fromEntries(names.map((name) => [name, few.has(name)])) as Features;
}
