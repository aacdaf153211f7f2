/** Prints a digest of the output for generated clusters and every eighth case; see `determinism.test.ts`. */
import { createHash } from 'node:crypto';
import { formatSimulation, simulate, simulationToJson } from '@holdfast/what-if';
import { listCases } from './case-files.ts';
import { generateCluster } from './fuzz/generate-cluster.ts';
import { runCase } from './results.ts';

const digest = (value: object): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

for (let seed = 1; seed <= Number(process.argv[2] ?? 10); seed++) {
  const simulation = simulate(generateCluster(seed));
  console.log(seed, digest(formatSimulation(simulation)), digest(simulationToJson(simulation)));
}
for (const test of (listCases('scheduler-cases') ?? []).filter((_unused, index) => index % 8 === 0)) {
  console.log(test.name, digest(runCase(test)));
}
