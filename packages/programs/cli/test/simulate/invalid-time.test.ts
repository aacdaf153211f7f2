import { expect, test } from 'vitest';
import { Simulate } from '../../src/commands/simulate.ts';
import { runAt } from '../run-command.ts';

test('a time that cannot be read is refused, and not replaced by the present', async () => {
  await expect(runAt('/nonexistent/holdfast.sock', Simulate, ['--time', 'tomorrow'])).resolves.toMatchObject({
    code: 64,
    err: expect.stringContaining('invalid --time "tomorrow"'),
  });
});
