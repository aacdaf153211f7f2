import { expect, test } from 'vitest';
import { parseProcessStat, readProcessStat } from '../src/index.ts';

const stat = (state: string, threads: number) =>
  `7 (a) R (b) ${state} 1 5 6 0 -1 4194560 0 0 0 0 0 0 0 0 20 0 ${threads} 0 4711 0 0\n`;

test('the name of a command may look like further fields', () => {
  expect(parseProcessStat(stat('S', 1))).toEqual({
    state: 'S',
    parentPid: 1,
    groupId: 5,
    sessionId: 6,
    startedAt: '4711',
  });
});

test('a process lives while one of its threads does', () => {
  expect(parseProcessStat(stat('Z', 2))).toBeDefined();
  expect(parseProcessStat(stat('Z', 1))).toBeUndefined();
});

test('reads a process and its thread, and throws for a process that does not exist', () => {
  expect(readProcessStat(process.pid)?.parentPid).toBe(process.ppid);
  expect(readProcessStat(process.pid, process.pid)?.parentPid).toBe(process.ppid);
  expect(() => readProcessStat(9_999_999)).toThrow('ENOENT');
});
