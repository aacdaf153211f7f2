import { expect, test } from 'vitest';
import { errorLineIn } from '../src/error-line.ts';

test.each([
  [
    'nginx: [emerg] unknown directive "x"\nnginx: configuration file test failed',
    'nginx: [emerg] unknown directive "x"',
  ],
  ['INFO: cannot find a pid file\nERROR: port 80 is in use\nINFO: done', 'ERROR: port 80 is in use'],
  ['umount: /data: target is busy.\n+ exit 1\n', 'umount: /data: target is busy.'],
  ['\u001b[31mSegmentation fault\u001b[0m', 'Segmentation fault'],
  [`error: ${'x'.repeat(400)}`, undefined],
])('the error line of %j is %j', (output, line) => {
  expect(errorLineIn(output.split('\n'), { orLast: true })).toBe(line);
});

test('output without a marked line has no error line by default', () => {
  expect(errorLineIn(['listening on port 80'])).toBeUndefined();
});
