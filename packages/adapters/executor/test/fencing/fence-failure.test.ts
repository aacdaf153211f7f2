import { expect, test } from 'vitest';
import { explainFailure, shortenReason } from '../../src/fencing/fence-failure.ts';

const logged = (...lines: string[]) => lines.map((line) => `2026-01-02 03:04:05,678 ${line}\n\n`).join('');
const USAGE = "ERROR: Please use '-h' for usage";
const NO_STATUS = 'ERROR: Failed: Unable to obtain correct plug status or plug is not available';

function explain(stderr: string, agent = 'fence_x', parameters = {}): string {
  return explainFailure({ stdout: '', stderr }, { agent, parameters });
}

test('keeps each error line once, without timestamps, usage and debug output', () => {
  const stderr = logged(
    'INFO: Executing: x',
    'DEBUG: 1 out\nmore',
    'ERROR: one',
    'ERROR: two',
    'ERROR: one',
    USAGE,
  );
  expect(explain(stderr)).toBe('one; two');
});

test.each([
  ['ERROR: Ipmitool not found or not accessible', /install/],
  ['ERROR: Unable to run /usr/bin/sg_persist -V', /install/],
  ["ModuleNotFoundError: No module named 'boto3'", /install/],
  ['ERROR: Unable to connect/login to fencing device', /address and the credentials/],
  ['ERROR: Connection timed out', /address/],
  ['ERROR: Failed: You have to set login password', /credentials/],
  [NO_STATUS, /pcmk_host_map/],
])('names the likely cause of "%s"', (line, hint) => {
  expect(explain(logged(line, USAGE)).split(' (')[1]).toMatch(hint);
});

test('suggests lanplus only where it is off', () => {
  expect(explain(logged(NO_STATUS), 'fence_ipmilan')).toContain('lanplus=1');
  expect(explain(logged(NO_STATUS), 'fence_ipmilan', { lanplus: 'true' })).not.toContain('lanplus');
  expect(explain(logged(NO_STATUS), 'fence_ilo4')).not.toContain('lanplus');
});

test('a long reason keeps its beginning and its end', () => {
  const reason = shortenReason(`first ${'x'.repeat(100_000)} last`);
  expect(reason).toMatch(/^first x+ \.\.\. x+ last$/);
  expect(reason.length).toBeLessThan(1000);
});
