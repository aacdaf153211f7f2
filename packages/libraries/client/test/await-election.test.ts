import { HoldfastError } from '@holdfast/model';
import { expect, test } from 'vitest';
import { ControlClient } from '../src/index.ts';

const PENDING = new HoldfastError('NO_LEADER', { election: 'pending' });

/** Returns a client whose requests fail with these errors first. */
function failing(errors: HoldfastError[], timeoutMs = 60_000): ControlClient {
  const answer = async () => {
    if (errors.length > 0) throw errors.shift();
    return null;
  };
  return new ControlClient({ answer, awaitElection: { timeoutMs } });
}

test('a request is repeated while an election is pending', async () => {
  await expect(failing([PENDING, PENDING]).cleanup()).resolves.toBeNull();
});

test.each([new HoldfastError('NO_LEADER'), new HoldfastError('TIMEOUT')])(
  '$code by itself ends the wait',
  async (error) => {
    await expect(failing([PENDING, error]).cleanup()).rejects.toBe(error);
  },
);

test("the wait has an end, and a call's own timeout turns it off", async () => {
  await expect(failing([PENDING], 0).cleanup()).rejects.toBe(PENDING);
  await expect(failing([PENDING]).cleanup({}, { timeoutMs: 60_000 })).rejects.toBe(PENDING);
});
