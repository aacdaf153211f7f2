import { formatActionGraph, formatCib, parseCib } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { effectiveTime, formatDecisions, simulateDocument } from '@holdfast/what-if';
import type { CaseOutput } from '../case-files.ts';
import { differenceOf, factsOf, type Level, type LevelDifference } from '../levels.ts';
import { withoutDropped } from './dropped-settings.ts';
import { withLegacyNames } from './legacy-names.ts';
import type { PacemakerSimulator } from './pacemaker-simulator.ts';

/**
 * Returns the CIB for Holdfast's simulator. Pacemaker gets the same CIB with legacy names. The feature set is fixed
 * because with an older one, or none, fail counts have other names and digests omit other parameters.
 */
export function documentOf(cluster: ClusterInformation): string {
  const header = { ...cluster.header, crm_feature_set: '3.16.0' };
  return formatCib(withoutDropped({ ...cluster, header }));
}

/**
 * Returns the CIB for Pacemaker with validation disabled. Loading the schemas takes more than half of its run time, so
 * the CIB is validated only when the results differ.
 */
function uncheckedDocumentOf(cluster: ClusterInformation): string {
  const older = withLegacyNames(cluster);
  return documentOf({ ...older, header: { ...older.header, 'validate-with': 'none' } });
}

export interface Comparison {
  readonly level: Level;
  readonly difference: LevelDifference;
  /** All facts in Pacemaker's output at this level. */
  readonly expected: readonly string[];
}

/**
 * Returns for each cluster whether Holdfast and Pacemaker agree at the given levels (at most 3), or whether Pacemaker
 * produced no output. It is fast because no graph is executed and Pacemaker starts only once.
 */
export function compareBatch(
  clusters: readonly ClusterInformation[],
  pacemaker: PacemakerSimulator,
  levels: readonly Level[] = [1, 2],
): ('alike' | 'differs' | 'refused')[] {
  const answers = pacemaker.decideAll(clusters.map(uncheckedDocumentOf));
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
 * Returns the levels at which Holdfast differs from Pacemaker, or all levels with `alsoEqual`. Returns `refused` if
 * Pacemaker rejects the CIB, fails an assertion, or cannot execute its own graph.
 */
export function compareCluster(
  cluster: ClusterInformation,
  pacemaker: PacemakerSimulator,
  levels: readonly Level[],
  { alsoEqual = false }: { readonly alsoEqual?: boolean } = {},
): Comparison[] | 'refused' {
  const expected = pacemaker.run(uncheckedDocumentOf(cluster));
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
  if (differing.length > 0 && pacemaker.run(documentOf(withLegacyNames(cluster))) === undefined)
    return 'refused';
  return alsoEqual ? compared : differing;
}
