import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FENCE_AGENTS, ROOT } from '../paths.ts';
import { addressOf, type Network } from '../rack/switch.ts';
import { Machine, type MachineOptions } from './machine.ts';

/** Creates the hosts m1, m2 ... in `directory`. They are powered off, and resolve each other's names. */
export function createMachines(
  directory: string,
  count: number,
  options: Partial<MachineOptions>,
  links: readonly Network[] = ['link0', 'link1'],
  prefix = 'm',
): Machine[] {
  const indexes = Array.from({ length: count }, (_, at) => at + 1);
  const hosts = join(directory, 'hosts');
  const names = indexes.map((index) => `${addressOf('link0', index)} ${prefix}${index}\n`);
  writeFileSync(hosts, `127.0.0.1 localhost\n${names.join('')}`);
  return indexes.map((index) => {
    const name = `${prefix}${index}`;
    const addresses = links.map((link) => addressOf(link, index));
    const own = { name, directory: join(directory, name), addresses, hosts };
    mkdirSync(own.directory, { recursive: true });
    return new Machine({ ...own, root: ROOT, fenceAgents: FENCE_AGENTS, ...options });
  });
}
