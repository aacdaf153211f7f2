import { expect, onTestFinished, test, vi } from 'vitest';
import { whyNoContainers } from '../src/machines/systemd-container.ts';

vi.mock('node:fs', async (original) => ({
  ...(await original<typeof import('node:fs')>()),
  existsSync: (path: string) => !path.endsWith('/pivot_root'),
}));

test('a host without pivot_root, such as Debian unstable, is told which package to install', () => {
  const getuid = vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(0);
  onTestFinished(() => getuid.mockRestore());
  expect(whyNoContainers()).toMatch(/pivot_root is missing.*util-linux-extra/);
});
