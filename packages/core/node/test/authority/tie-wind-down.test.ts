import { clusterWith, POWER, serviceOn } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

describe('a tie that has ended', () => {
  const device = (id: string) =>
    `primitive ${id} stonith:fence_test meta provides=power params pcmk_host_check=none ip=${id}`;

  test.each([
    ['one attempt', `${device('ipmi')} pcmk_reboot_retries=1`],
    ['one device with default settings', POWER],
    ['two levels', `${device('ipmi')}\n${device('pdu')}\nfencing_topology ipmi pdu`],
  ])('starts no further agent against the peer after a failed one: %s', (_, devices) => {
    const world = clusterWith(2, serviceOn('db', 'n1'), devices, 'property fencing-timeout=60s');
    // The switch is down: the agent fails after 12 s. Power queries are answered at once.
    world.onFence = (_host, { action }) => {
      world.fenceWorks = action !== 'reboot' || world.cuts.size === 0;
      world.deviceCheckMs = action === 'reboot' ? 12_000 : 20;
    };
    world.cut('n1', 'n2');
    expect(world.run(20_000, () => world.fenceRuns.length > 0)).toBe(true);
    world.cuts.clear();
    world.run(11_000);
    expect(['n1', 'n2'].map((name) => world.host(name).node?.inspect().authority)).toEqual([true, true]);
    world.run(10_000);
    expect({ runs: world.fenceRuns.slice(1), isOff: world.host('n2').isOff }).toEqual({
      runs: [],
      isOff: false,
    });
  });

  test('is decided by its order in flight if the peer is lost again', () => {
    const world = clusterWith(2, serviceOn('db', 'n1'), POWER, 'property fencing-timeout=60s');
    world.fenceMs = { power: 24_000, answer: 0 };
    world.cut('n1', 'n2');
    expect(world.run(20_000, () => world.fenceRuns.length > 0)).toBe(true);
    world.cuts.clear();
    const hasAuthority = () => world.host('n1').node?.inspect().authority === true;
    expect(world.run(11_000, hasAuthority)).toBe(true);
    world.cut('n1', 'n2');
    expect(world.run(11_000, () => !hasAuthority())).toBe(true);
    expect(world.run(25_000, hasAuthority)).toBe(true);
    expect(world.host('n1').node?.inspect().voters).toEqual(['n1']);
    expect(world.fenceRuns).toHaveLength(1);
  });
});
