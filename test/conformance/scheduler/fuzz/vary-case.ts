import { parseCib } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { CASE_DIRECTORIES, listCases, readInput, type SchedulerCase } from '../case-files.ts';
import { GENERATED_NOW } from './generated-now.ts';
import { RandomChoices } from './random.ts';
import type { Cluster } from './variations/mutable-cluster.ts';
import { varyCluster } from './variations/vary-cluster.ts';
import { varyStructure } from './variations/vary-structure.ts';

let cases: readonly SchedulerCase[] | undefined;

/** Returns all recorded cases in list order. */
function allCases(): readonly SchedulerCase[] {
  cases ??= CASE_DIRECTORIES.flatMap((directory) => listCases(directory) ?? []);
  return cases;
}

/** A recorded case and the cluster that a seed derives from it by a few mutations. */
export interface VariedCase {
  readonly name: string;
  readonly recorded: ClusterInformation;
  /** Whether the case was mutated. False for the first seeds. */
  readonly varies: boolean;
  /** The mutated cluster. The first seeds, one per case, give the recorded cluster unchanged. */
  readonly cluster: ClusterInformation;
}

export function varyCase(seed: number): VariedCase {
  const list = allCases();
  const test = list[seed % list.length];
  if (test === undefined) throw new Error('there are no recorded cases; set HOLDFAST_SHARED');
  const recorded = readCluster(test);
  const { resources, nodes } = recorded.configuration;
  const varies = seed >= list.length && resources.length > 0 && nodes.length > 0;
  const cluster = varies ? vary(new RandomChoices(seed), withOwnLists(recorded)) : recorded;
  return { name: test.name, recorded, varies, cluster };
}

/** Mutates the values of a cluster, its structure, or both. */
function vary(random: RandomChoices, recorded: ClusterInformation): ClusterInformation {
  const cluster = random.chance(0.7) ? varyCluster(random, recorded) : structuredClone(recorded);
  if (random.chance(0.5)) varyStructure(random, cluster as Cluster);
  return cluster;
}

function readCluster(test: SchedulerCase): ClusterInformation {
  const cluster = parseCib(readInput(test));
  const { header } = cluster;
  return { ...cluster, header: { 'execution-date': String(GENERATED_NOW), ...header } };
}

/** Returns a deep copy. Parsed documents share their empty lists, so mutating one would change all of them. */
function withOwnLists(cluster: ClusterInformation): ClusterInformation {
  return JSON.parse(JSON.stringify(cluster));
}
