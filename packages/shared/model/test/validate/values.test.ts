import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  formatDuration,
  formatScore,
  isTrue,
  OCF,
  parseBoolean,
  parseDurationMs,
  parseScore,
  scoreOr,
  stateOfExitCode,
} from '../../src/index.ts';
import { valueProblem } from '../../src/validate/value-syntax.ts';

fc.configureGlobal({ seed: 20_261_219 });
const amount = fc.nat(1_000_000);

describe('durations', () => {
  it('are parsed with every unit in every spelling', async () => {
    const units = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
    const spelt = {
      ms: ['msec'],
      s: ['sec', 'seconds'],
      m: ['min', 'minutes'],
      h: ['hr', 'hours'],
      d: ['days'],
    };
    const unit = fc.constantFrom(...(Object.keys(units) as (keyof typeof units)[]));
    await fc.assert(
      fc.property(amount, unit, fc.constantFrom('', ' ', '.5'), fc.nat(2), (number, name, between, at) => {
        const text = `${number}${between}${[name, ...spelt[name]][at] ?? name}`;
        expect(parseDurationMs(text)).toBe(number * units[name]);
        expect(parseDurationMs(text.toUpperCase())).toBe(number * units[name]);
      }),
    );
  });

  it('round-trip through formatting and parsing', async () => {
    await fc.assert(fc.property(fc.nat(), (ms) => parseDurationMs(formatDuration(ms)) === ms));
  });

  it('can always be parsed if validation accepts them', async () => {
    const part = fc.constantFrom(
      '1',
      '20',
      'P',
      'T',
      'm',
      's',
      'D',
      'h',
      'W',
      'min',
      'ms',
      ' ',
      '+',
      '-',
      'x',
      '.',
    );
    const text = fc.array(part, { maxLength: 6 }).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(text, (written) => {
        if (valueProblem(written, 'positive-duration') === undefined)
          expect(parseDurationMs(written)).not.toBeUndefined();
      }),
      { numRuns: 2000 },
    );
  });

  it('that validation rejects come with a suggested spelling', () => {
    expect(valueProblem('2minutes', 'duration')).toBe('is not a duration (such as 2min)');
    expect(valueProblem('0.5h', 'duration')).toBe('is not a duration (such as 30min)');
    expect(valueProblem('1.5s', 'duration')).toBe('is not a duration (such as 1500ms)');
    expect(valueProblem('1d', 'duration')).toBeUndefined();
    expect(parseDurationMs('1d')).toBe(86_400_000);
    expect(parseDurationMs('soon')).toBeUndefined();
  });
});

describe('scores and booleans', () => {
  it('round-trip through formatting and parsing', async () => {
    const score = fc.integer({ min: -1_000_000, max: 1_000_000 });
    await fc.assert(fc.property(score, (value) => parseScore(formatScore(value)) === value));
    expect([scoreOr('1.9', 0), scoreOr('red', 7), scoreOr(undefined, 3)]).toEqual([1, 7, 3]);
  });

  it('parse as true, false or undefined', () => {
    expect(['true', 'ON', 'y', '1'].map(isTrue)).toEqual([true, true, true, true]);
    expect(['no', 'OFF', 'n', '0', 'maybe', ''].map(parseBoolean)).toEqual([
      false,
      false,
      false,
      false,
      undefined,
      undefined,
    ]);
  });
});

it('the exit code of a monitor determines role and condition', () => {
  expect(stateOfExitCode(OCF.failedPromoted)).toEqual({ active: true, promoted: true, condition: 'failed' });
  expect(stateOfExitCode(OCF.degradedPromoted)).toEqual({
    active: true,
    promoted: true,
    condition: 'degraded',
  });
  expect(stateOfExitCode(OCF.notRunning)?.active).toBe(false);
  expect(stateOfExitCode(OCF.error)).toBeUndefined();
});

/** Intervals to compare with Pacemaker. Days are omitted because Pacemaker wrongly subtracts one day from them. */
const INTERVALS = [
  ...[
    '10',
    '10s',
    '10S',
    '10 s',
    ' 10s',
    '10s ',
    '1.5s',
    '0.5s',
    '0.5h',
    '1500ms',
    '1500msec',
    '2m',
    '2min',
    '2minutes',
    '1h',
  ],
  ...[
    '1hr',
    '2 h',
    '10sec',
    '10sx',
    '10x',
    '1w',
    '1500us',
    '999us',
    's',
    'soon',
    '0',
    '0x10',
    '010',
    '10m30s',
  ],
  ...[
    'PT1M',
    'PT1M30S',
    'P10S',
    'P1H',
    'PT36H',
    'PT1.5S',
    'PT',
    'P',
    'P1M',
    'INFINITY',
    '.5s',
    '1e3',
    '-10s',
  ],
];

describe.skipIf(!existsSync('/usr/sbin/crm_simulate'))('Pacemaker (crm_simulate of Debian 12)', () => {
  it('parses intervals the same way', () => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-values-'));
    try {
      const file = join(directory, 'cib.xml');
      const graph = join(directory, 'graph.xml');
      writeFileSync(file, cibWithIntervals(INTERVALS));
      execFileSync('/usr/sbin/crm_simulate', ['-x', file, '-S', '-G', graph], { stdio: 'ignore' });
      const found = new Map<string, number>();
      for (const [, id = '', ms] of readFileSync(graph, 'utf8').matchAll(/"(r\d+)_monitor_([1-9]\d*)"/g))
        found.set(id, Number(ms));
      const read = INTERVALS.map((text) => parseDurationMs(text) || 0);
      expect(read).toEqual(INTERVALS.map((_text, at) => found.get(`r${at}`) ?? 0));
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

function cibWithIntervals(intervals: readonly string[]): string {
  const resources = intervals.map(
    (interval, at) =>
      `<primitive id="r${at}" class="ocf" provider="pacemaker" type="Dummy"><operations>` +
      `<op id="r${at}-m" name="monitor" interval="${interval}"/></operations></primitive>`,
  );
  return `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
    <configuration><crm_config><cluster_property_set id="o"><nvpair id="s" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config><nodes><node id="1" uname="n1"/></nodes>
    <resources>${resources.join('')}</resources><constraints/></configuration>
    <status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
    <lrm id="1"><lrm_resources/></lrm></node_state></status></cib>`;
}
