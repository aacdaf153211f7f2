import { readConfiguration } from '@holdfast/formats';
import type { FaultKind } from '../faults/fault-set.ts';
import { repeatRandomly } from '../faults/repeat-randomly.ts';
import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import type { ClusterDesign } from './cluster-design.ts';

const STREAM = 0x61766169;
const [ANSWERS, SILENT] = [0, 7];

/** The services that prefer availability and are meant to run once. */
export const FLOATING = ['float', 'gate', 'relay'] as const;

/** The faults after which a service may rightly stay down, or stay on two nodes. */
export const EXCUSES: readonly FaultKind[] = [
  'agentFailure',
  'agentHang',
  'agentGarbage',
  'agentLie',
  'standby',
  'maintenance',
];

/** Adds an address in front of a clone, and a group with another address. All prefer availability. */
export function withAvailableResources(design: ClusterDesign, seed: number): ClusterDesign {
  const random = new SeededRandom(seed ^ STREAM);
  const monitor = 'op monitor interval=5s';
  const preferred = random.pick(design.hostNames.filter((name) => !design.roles.get(name)?.witness));
  const { resources, constraints } = readConfiguration(`
    primitive proxy ocf:pacemaker:Dummy ${monitor}
    clone proxies proxy meta guarantee=availability
    primitive float ocf:holdfast:vip params ip=192.0.2.10 ${monitor} meta guarantee=availability
    colocation float-with-proxy inf: float proxies
    order proxy-first Mandatory: proxies float
    location float-prefers float ${random.pick([0, 50, 500])}: ${preferred}
    primitive gate ocf:heartbeat:IPaddr2 params ip=192.0.2.11 ${monitor}
    primitive relay ocf:pacemaker:Dummy ${monitor}
    group edge gate relay meta guarantee=availability resource-stickiness=${random.pick([0, 100])}`);
  return {
    ...design,
    resources: [...design.resources, ...resources],
    constraints: [...design.constraints, ...constraints],
    available: new Set([...FLOATING, 'proxy']),
  };
}

/** Answers the probes of addresses, and crashes the services. In half of the seeds, clients share the first link. */
export function startClientNetwork(world: World, seed: number, untilMs: number): void {
  const random = new SeededRandom(seed ^ (STREAM + 1));
  const isShared = random.chance(0.5);
  for (const [host, services] of world.services) {
    const answers = (other: string, resource: string) =>
      other !== host &&
      world.services.get(other)?.isActive(resource) &&
      !(isShared && (world.host(other).paused || !world.network.isConnected(host, other, 0)));
    services.behavior = {
      begin: ({ operation }) => (operation === 'probe-address' ? 150 : undefined),
      execute: ({ operation, resource }) => {
        if (operation !== 'probe-address') return undefined;
        return world.design.hostNames.some((other) => answers(other, resource)) ? ANSWERS : SILENT;
      },
      powerLost: () => undefined,
    };
  }
  repeatRandomly(world, { random, meanMs: 30_000, untilMs }, () =>
    world.services.get(random.pick(world.design.hostNames))?.crash(random.pick([...FLOATING, 'proxy'])),
  );
}
