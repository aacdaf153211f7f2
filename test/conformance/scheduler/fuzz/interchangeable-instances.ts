import type { Clone, ClusterInformation } from '@holdfast/model';
import type { LevelDifference } from '../levels.ts';
import { effectOf, factAbout, leavesOf, sameNet } from './instance-decisions.ts';

/**
 * Removes the differences in anonymous clones that consist only of instance numbers: the same number of instances
 * arrive at and leave each node in the same roles, and the actions are equal apart from the numbers.
 */
export function withoutRenumbering(
  { configuration }: ClusterInformation,
  decisions: LevelDifference,
  difference: LevelDifference,
): LevelDifference {
  let left = difference;
  for (const resource of configuration.resources) {
    if (resource.kind !== 'clone' || isUnique(resource) || !isRenumbered(resource, decisions)) continue;
    left = withoutSame(factAbout(resource), left);
  }
  return left;
}

/** The agent classes that support unique instances. Clones of other classes are always anonymous. */
const UNIQUE_CLASSES: ReadonlySet<string | undefined> = new Set(['ocf', 'stonith']);

function isUnique({ meta, child }: Clone): boolean {
  const members = child.kind === 'group' ? child.members : [child];
  if (!members.every((each) => each.template !== undefined || UNIQUE_CLASSES.has(each.class))) return false;
  return meta.some(({ pairs }) =>
    pairs.some(
      ({ name, value }) =>
        (name === 'globally-unique' && value === 'true') || (name === 'clone-node-max' && Number(value) > 1),
    ),
  );
}

function isRenumbered(clone: Clone, { missing, extra }: LevelDifference): boolean {
  return leavesOf(clone).every((id) => {
    const theirs = effectOf(`${id}:\\d+`, missing);
    const ours = effectOf(`${id}:\\d+`, extra);
    const touched = [ours, theirs].map((each) =>
      [...each.left, ...each.disturbed, ...each.roles].sort().join(),
    );
    return sameNet(theirs, ours) && touched[0] === touched[1];
  });
}

function withoutSame(about: RegExp, { missing, extra }: LevelDifference): LevelDifference {
  const isOther = (fact: string) => !about.test(fact);
  const isDecision = (fact: string) => fact.startsWith('*');
  const rest = extra.filter((fact) => isOther(fact) || !isDecision(fact));
  const unmatched = missing.filter((fact) => {
    if (isOther(fact)) return true;
    if (isDecision(fact)) return false;
    const at = rest.findIndex((other) => about.test(other) && unnumbered(other) === unnumbered(fact));
    if (at >= 0) rest.splice(at, 1);
    return at < 0;
  });
  return { missing: unmatched, extra: rest };
}

/** Strips the instance numbers from an action, giving for example `rsc_op web_start_0 on n1`. */
function unnumbered(fact: string): string {
  return fact.replace(/ \[[^\]]*\]/, '').replace(/:\d+/g, '');
}
