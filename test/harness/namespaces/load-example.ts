import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectValues } from '../../../packages/libraries/admin/src/example/collect-values.ts';
import { loadExample } from '../../../packages/libraries/admin/src/example/example-files.ts';
import { fillExample } from '../../../packages/libraries/admin/src/example/fill-example.ts';
import { ROOT } from '../paths.ts';
import { baseConfiguration, type NamespaceCluster } from './namespace-cluster.ts';

/** Returns the configuration of an example for the hosts of a rack, with the rack's fence device. */
export async function exampleFor(
  cluster: NamespaceCluster,
  name: string,
  values: Readonly<Record<string, string>> = {},
): Promise<string> {
  const example = loadExample(name);
  const machines = cluster.machines.map((each) => each.name);
  const given = new Map(Object.entries({ ...values, ...(!example.base && { power: 'none' }) }));
  const text = fillExample(
    example,
    machines,
    await collectValues(example, { machines, given, log: () => {} }),
  );
  return `${baseConfiguration(cluster).replace(/^primitive vip .*/m, '')}${text}`;
}

/** Returns a file of an example, with the addresses of the rack's public network. */
export function exampleFile(path: string): string {
  return readFileSync(join(ROOT, 'examples', path), 'utf8').replaceAll('192.0.2.', '10.77.2.');
}
