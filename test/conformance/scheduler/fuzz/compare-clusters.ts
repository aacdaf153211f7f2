import { formatActionGraph, formatCib, parseCib } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { effectiveTime, formatDecisions, simulateDocument } from '@holdfast/simulate';
import type { CaseOutput } from '../case-files.ts';
import { differenceOf, factsOf, type Level, type LevelDifference } from '../levels.ts';
import { withoutDropped } from './dropped-settings.ts';
import { inOlderWords } from './older-words.ts';
import type { ReferenceSimulator } from './reference-simulator.ts';

/**
 * The document our simulator gets; the reference gets the same in older words. By older feature sets, or none, fail
 * counts would have other names, and digests leave out other parameters.
 */
export function documentOf(cluster: ClusterInformation): string {
  const header = { ...cluster.header, crm_feature_set: '3.16.0' };
  return formatCib(withoutDropped({ ...cluster, header }));
}

/** Reading its schemas takes the reference more than half its time; it is asked to only if something differs. */
function uncheckedDocumentOf(cluster: ClusterInformation): string {
  const older = inOlderWords(cluster);
  return documentOf({ ...older, header: { ...older.header, 'validate-with': 'none' } });
}

export interface Comparison {
  readonly level: Level;
  readonly difference: LevelDifference;
  /** All that the reference's answer says at this level. */
  readonly expected: readonly string[];
}

/**
 * For each of the clusters whether both sides answer alike at these levels, of which 3 is the highest, or the reference
 * gives no answer. Quick, because nothing is played back and the reference starts once for all.
 */
export function compareAhead(
  clusters: readonly ClusterInformation[],
  reference: ReferenceSimulator,
  levels: readonly Level[] = [1, 2],
): ('alike' | 'differs' | 'refused')[] {
  const answers = reference.decideAll(clusters.map(uncheckedDocumentOf));
  return clusters.map((cluster, index) => {
    const expected = answers[index];
    if (expected === undefined) return 'refused';
    const input = parseCib(documentOf(cluster));
    const { decisions, graph } = computeTransition(input, {
      nowSeconds: effectiveTime(input, {}),
      pacemakerCompatible: true,
    });
    const actual = { summary: formatDecisions(decisions), graph: formatActionGraph(graph), scores: '' };
    const differs = levels.some((level) => {
      const { missing, extra } = differenceOf(expected, actual, level);
      return missing.length + extra.length > 0;
    });
    return differs ? 'differs' : 'alike';
  });
}

/**
 * The levels at which our answer differs from the reference's, and how; `refused` if the reference gives no answer: it
 * refuses the document, ends with an assertion, or cannot play its own graph back. With `alsoEqual` all levels are there.
 */
export function compareCluster(
  cluster: ClusterInformation,
  reference: ReferenceSimulator,
  levels: readonly Level[],
  { alsoEqual = false }: { readonly alsoEqual?: boolean } = {},
): Comparison[] | 'refused' {
  const expected = reference.run(uncheckedDocumentOf(cluster));
  if (expected === undefined) return 'refused';
  const actual: CaseOutput = simulateDocument(documentOf(cluster), { pacemakerCompatible: true });
  const compared = levels.map((level) => ({
    level,
    difference: differenceOf(expected, actual, level),
    expected: factsOf(expected, level),
  }));
  const differing = compared.filter(
    ({ difference }) => difference.missing.length + difference.extra.length > 0,
  );
  if (differing.length > 0 && reference.run(documentOf(inOlderWords(cluster))) === undefined)
    return 'refused';
  return alsoEqual ? compared : differing;
}
