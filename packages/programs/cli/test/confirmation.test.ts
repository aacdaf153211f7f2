import { afterEach, expect, test, vi } from 'vitest';
import { consentFor } from '../src/command/confirmation.ts';

const streams = [process.stdin, process.stdout].map((stream) => ({ stream, isTTY: stream.isTTY }));
afterEach(() => {
  for (const { stream, isTTY } of streams) stream.isTTY = isTTY;
});

test('a terminal asks before a change whose effects a missing report hides', async () => {
  for (const { stream } of streams) stream.isTTY = true;
  const confirm = vi.fn(async () => false);
  const consent = consentFor({ ask: false, yes: false, confirm });
  await consent?.(undefined);
  expect(confirm).not.toHaveBeenCalled();
  await expect(consent?.(undefined, ['n3'])).rejects.toMatchObject({ code: 'NOT_CONFIRMED' });
  expect(confirm).toHaveBeenCalledWith(expect.stringContaining('without a report from n3'));
});
