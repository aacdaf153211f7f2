import { expect, test } from 'vitest';
import { runTool } from '../pool/balancer.ts';

test('the error of a tool without output tells a timeout from an exit code', async () => {
  await expect(runTool('sleep', ['60'])).rejects.toThrow('sleep: was killed or did not finish within 5 s');
  await expect(runTool('false', [])).rejects.toThrow('false: failed with code 1');
});
