import { bootCluster, InMemoryWorld, joinNode } from '@holdfast/in-memory-cluster';
import { type Envelope, FEATURE_LEVEL } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

const NAMES = ['n1', 'n2', 'n3'];
const [OLD, NEW] = [FEATURE_LEVEL - 1, FEATURE_LEVEL];

/** An envelope in the newer format, which the older decoder rejects. */
type NewerEnvelope = Envelope & { readonly compact?: true };

interface MixedWorld extends InMemoryWorld {
  /** Number of frames that an older decoder rejected, and of frames sent in the newer format. */
  refused: number;
  newer: number;
}

/** Boots hosts of the old or the new version, each with the encoder and decoder of its version. */
function mixed(levels: readonly number[], names = NAMES): MixedWorld {
  const world = Object.assign(new InMemoryWorld(), { refused: 0, newer: 0 });
  for (const [at, name] of names.entries()) world.featureLevels.set(name, levels[at] ?? OLD);
  world.encode = (from, envelope): NewerEnvelope => {
    // Version N+1 must not produce the new format until the cluster has reached its feature level.
    if ((from.node?.inspect().featureLevel ?? OLD) < NEW) return envelope;
    world.newer++;
    return { ...envelope, compact: true };
  };
  world.decode = (to, envelope) => {
    const readable = world.featureLevels.get(to.name) === NEW || !(envelope as NewerEnvelope).compact;
    if (!readable) world.refused++;
    return readable ? envelope : undefined;
  };
  bootCluster(world, names);
  return world;
}

const levels = (world: InMemoryWorld) => NAMES.map((name) => world.host(name).node?.inspect().featureLevel);

/** Restarts a daemon with another feature level, as an upgrade of one node does. */
function install(world: InMemoryWorld, name: string, level: number): void {
  world.kill(name, false);
  world.run(300);
  world.featureLevels.set(name, level);
  world.boot(name);
}

describe('S14: versions N and N+1 in one cluster', () => {
  test('nodes of the same version use its feature level from the start', () => {
    const world = mixed([NEW, NEW, NEW]);
    expect(world.run(5000, () => levels(world).every((level) => level === NEW))).toBe(true);
    world.run(1000);
    expect(world.newer).toBeGreaterThan(0);
    expect(world.refused).toBe(0);
  });

  test('a rolling upgrade produces the new format only after the last node is upgraded', () => {
    const world = mixed([OLD, OLD, OLD]);
    for (const name of ['n3', 'n2']) {
      install(world, name, NEW);
      world.run(8000, () => world.host(name).node?.inspect().authority === true);
      world.run(1000);
      expect(levels(world)).toEqual([OLD, OLD, OLD]);
      expect(world.newer).toBe(0);
    }
    install(world, 'n1', NEW);
    expect(world.run(20_000, () => levels(world).every((level) => level === NEW))).toBe(true);
    world.run(1000);
    expect(world.newer).toBeGreaterThan(0);
    expect(world.refused).toBe(0);
  });

  test('the status names the nodes that hold back the feature level', () => {
    const world = mixed([OLD, OLD, OLD]);
    const old = world.leader()?.name ?? '';
    for (const name of NAMES.filter((each) => each !== old)) {
      install(world, name, NEW);
      world.run(8000, () => world.host(name).node?.inspect().authority === true);
    }
    // The old node is down, but it may return without having been upgraded.
    world.kill(old, true);
    world.run(8000, () => world.leader() !== undefined && world.leader()?.name !== old);
    world.run(2000);
    expect(levels(world).filter((level) => level !== undefined)).toEqual([OLD, OLD]);
    expect(world.leader()?.node?.status()?.warnings.join()).toContain(
      `until these nodes are upgraded: ${old}`,
    );
  });

  test('a node that is cleanly restarted before its upgrade is admitted again', () => {
    const world = mixed([OLD, OLD, OLD]);
    for (const name of ['n3', 'n2']) {
      install(world, name, NEW);
      world.run(8000, () => world.host(name).node?.inspect().authority === true);
    }
    world.feed(world.host('n1'), { kind: 'shutdown', timeoutMs: 20_000 });
    expect(world.run(20_000, () => world.host('n1').exit !== undefined)).toBe(true);
    world.run(5000);
    expect(levels(world)).toEqual([undefined, OLD, OLD]);
    expect(world.leader()?.node?.status()?.warnings.join()).toContain('until these nodes are upgraded: n1');
    world.boot('n1');
    expect(world.run(8000, () => world.host('n1').node?.inspect().authority === true)).toBe(true);
  });

  test('a downgrade works until the feature level is raised, after which the old node exits with an error', () => {
    const world = mixed([OLD, OLD, OLD]);
    install(world, 'n3', NEW);
    world.run(8000, () => world.host('n3').node?.inspect().authority === true);
    install(world, 'n3', OLD);
    expect(world.run(8000, () => world.host('n3').node?.inspect().authority === true)).toBe(true);
    for (const name of NAMES) {
      install(world, name, NEW);
      world.run(8000, () => world.host(name).node?.inspect().authority === true);
    }
    expect(world.run(20_000, () => levels(world).every((level) => level === NEW))).toBe(true);
    install(world, 'n3', OLD);
    expect(world.run(5000, () => world.host('n3').node === null)).toBe(true);
    expect(world.host('n3').exit?.reason).toBe('MEMBER_TOO_OLD');
    install(world, 'n3', NEW);
    expect(world.run(8000, () => world.host('n3').node?.inspect().authority === true)).toBe(true);
  });

  test('a joining node that is too old is not admitted, and exits', () => {
    const world = mixed([NEW, NEW, NEW]);
    world.run(5000, () => levels(world).every((level) => level === NEW));
    // The new format is turned off here, because the node must be able to decode the leader's rejection.
    world.encode = (_from, envelope) => envelope;
    world.featureLevels.set('n4', OLD);
    joinNode(world, 'n1', 'n4', [...NAMES, 'n4']);
    expect(world.run(10_000, () => world.host('n4').exit !== undefined)).toBe(true);
    expect(world.host('n4').exit?.reason).toBe('MEMBER_TOO_OLD');
    expect(world.host('n1').node?.inspect().voters).toEqual(NAMES);
    expect(levels(world)).toEqual([NEW, NEW, NEW]);
  });
});
