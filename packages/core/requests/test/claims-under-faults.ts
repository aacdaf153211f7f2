import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { ClaimReport } from '@holdfast/protocol';
import { seededRandom } from '../../node/src/random.ts';
import { heal, inject } from '../../node/test/chaos.ts';

const NAMES = ['n1', 'n2', 'n3'];

/** One running instance's own view: it holds the claim from the granting response until it stops. */
interface InstanceView {
  readonly asked: Set<number>;
  hasClaim: boolean;
}

/**
 * Lets the instances of a clone request the same claim in every monitor while hosts, daemons and networks fail. Checks,
 * from the instances' own view, that two never hold it at once and that one holds it eventually.
 */
export function claimsUnderFaults(seed: number): string[] {
  const random = seededRandom(seed);
  const world = new InMemoryWorld();
  const instances = new Map<string, InstanceView>();
  const problems: string[] = [];
  world.random = random;
  world.rebootMs = 3000;

  const owners = () => [...instances].filter(([, { hasClaim }]) => hasClaim).map(([name]) => name);
  const checkOwners = (): boolean => {
    for (const name of NAMES) {
      const isRunning = world.hosts.get(name)?.active.has('crew') ?? false;
      if (!isRunning) instances.delete(name);
      else if (!instances.has(name)) instances.set(name, { asked: new Set(), hasClaim: false });
    }
    for (const [name, instance] of instances) {
      for (const id of instance.asked) {
        const answer = world.answers.get(id);
        if (!answer) continue;
        instance.asked.delete(id);
        if (!answer.ok || (answer.value as ClaimReport | null)?.node !== name) continue;
        instance.hasClaim = true;
      }
    }
    if (owners().length > 1 && problems.length === 0)
      problems.push(`at ${world.nowMs}: ${owners().join(' and ')}`);
    return false;
  };
  world.onRun = (host, { operation, resource }) => {
    if (operation !== 'monitor' || resource !== 'crew') return;
    const claim = { kind: 'claim', name: 'speaker', copy: 'crew', value: host, origin: 'agent' } as const;
    world.after(1, () => {
      if (world.host(host).node) instances.get(host)?.asked.add(world.request(host, claim));
    });
  };

  bootCluster(world, NAMES);
  const clone = { kind: 'clone', id: 'crews', child: primitive('crew'), meta: [], params: [] } as const;
  const resources = [fenceDevice(), clone, primitive('web'), primitive('db')];
  const change = world.configure('n1', { resources });
  world.run(10_000, () => checkOwners() || (world.answers.has(change) && world.where('crew').length === 3));
  const pick = () => NAMES[Math.floor(random() * NAMES.length)] ?? 'n1';
  const endMs = world.nowMs + 40_000;
  while (world.nowMs < endMs) {
    inject(world, random, pick, NAMES);
    if (random() < 0.2) world.host(pick()).active.delete('crew');
    world.run(100 + random() * 3000, checkOwners);
  }
  heal(world, NAMES);
  // Wait for the cleanups and reboots that `heal` schedules.
  world.run(25_000, checkOwners);
  const isWhole = () => world.where('crew').length === 3 && owners().length === 1;
  if (!world.run(60_000, () => checkOwners() || isWhole())) problems.push(`in the end: [${owners()}]`);
  return problems;
}
