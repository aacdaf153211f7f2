import { expect, test } from 'vitest';
import { reserveSubnet } from '../src/free-address.ts';

test('a reserved subnet is not reused before its release, even if no daemon listens on it', async () => {
  const reserve = () => reserveSubnet('/the/same/directory', { nodes: 3, links: 2, port: 7419 });
  const first = await reserve();
  const second = await reserve();
  first.release();
  second.release();
  expect(Math.abs(second.subnet - first.subnet)).toBeGreaterThanOrEqual(2);
  const third = await reserve();
  third.release();
  expect(third.subnet).toBe(first.subnet);
});
