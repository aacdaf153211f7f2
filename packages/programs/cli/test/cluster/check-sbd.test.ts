import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { checkSbdTimeouts } from '../../src/cluster/check-sbd.ts';

const header = (watchdog: number, msgwait: number) => `Sector size        : 512
Timeout (watchdog) : ${watchdog}
Timeout (allocate) : 2
Timeout (loop)     : 1
Timeout (msgwait)  : ${msgwait}
`;

test.each([
  ['sound timeouts', header(15, 30), '', []],
  ['a disk that cannot be read', '', '', []],
  ['a msgwait without margin', header(15, 20), '', ['advice']],
  ['a msgwait that the watchdog outlasts', header(15, 10), '', ['problem']],
  ['a msgwait that outlasts the fencing timeout', header(45, 90), '', ['problem']],
  ['a long msgwait with a timeout of the device', header(45, 90), 'pcmk_reboot_timeout=100s', []],
])('the findings for %s', async (_, dumped, parameters, levels) => {
  const configuration = readConfiguration(
    `primitive disk stonith:fence_sbd params devices=/dev/x ${parameters}`,
  );
  const findings = await checkSbdTimeouts(configuration, async () => dumped);
  expect(findings.map(({ level }) => level)).toEqual(levels);
});
