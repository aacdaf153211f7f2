import { editDistance } from '@holdfast/text';

/** A candidate for a suggestion: a name and its short description. */
export interface Named {
  readonly name: string;
  readonly shortText: string;
}

/**
 * Suggests the name that was probably meant by `wrong`: one that differs by a typo, or else one whose name or
 * description contains it, preferring those in `wanted` (required but missing). Returns undefined if none is close.
 */
export function suggestName(
  wrong: string,
  names: readonly Named[],
  wanted: readonly string[] = [],
): string | undefined {
  const word = normalize(wrong);
  const limit = Math.min(2, Math.floor(word.length / 3));
  const near = names
    .filter(({ name }) => Math.abs(normalize(name).length - word.length) <= limit)
    .map(({ name }) => ({ name, distance: editDistance(word, normalize(name)) }))
    .filter((each) => each.distance <= limit)
    .sort((a, b) => a.distance - b.distance)[0];
  if (near) return near.name;
  if (word.length < 3) return only(wanted);
  const related = names.filter(
    ({ name, shortText }) =>
      (word.length > 4 && words(shortText).includes(word)) ||
      isPart(normalize(name), word) ||
      isPart(word, normalize(name)),
  );
  const needed = related.filter(({ name }) => wanted.includes(name));
  return only(needed.map(({ name }) => name)) ?? only(related.map(({ name }) => name)) ?? only(wanted);
}

/** Suggests the installed agent that was probably meant by `wrong`, among the agents of the same class. */
export function suggestAgent(wrong: string, installed: readonly string[]): string | undefined {
  const typeOf = (agent: string): string => agent.slice(agent.lastIndexOf(':') + 1);
  const sameClass = installed.filter((each) => each.split(':', 1)[0] === wrong.split(':', 1)[0]);
  const type = suggestName(
    typeOf(wrong),
    sameClass.map(typeOf).map((name) => ({ name, shortText: '' })),
  );
  return sameClass.find((each) => typeOf(each) === type);
}

/** Returns the name if there is exactly one, so that an ambiguous match gives no suggestion. */
function only(names: readonly string[]): string | undefined {
  return names.length === 1 ? names[0] : undefined;
}

function isPart(part: string, whole: string): boolean {
  return part.length > 2 && whole.includes(part);
}

function normalize(name: string): string {
  return name.toLowerCase().replace(/[-_]/g, '');
}

function words(text: string): string[] {
  return text.toLowerCase().split(/[^a-z0-9]+/);
}
