import { describe, expect, it } from 'vitest';
import { randomNumbers } from '../cluster/random/random-numbers.ts';
import { causesFor, matches, surprisesOf } from './expected-failures.ts';
import { Situation } from './situation.ts';
import { CELLS, type Cell, coveringSample, nameOf, smallSample } from './table.ts';

const DB = { id: 'db', guarantee: 'exclusivity' } as const;
const ADDRESS = { id: 'address', guarantee: 'availability' } as const;

const cellNamed = (name: string) => CELLS.find((cell) => nameOf(cell) === name) as Cell;

/** Returns the situation of a cell after its condition has begun and some hosts have lost power. */
function afterLoss(name: string, ...lost: readonly string[]): Situation {
  const situation = new Situation(cellNamed(`${name}/change`));
  for (const { id, node } of situation.layout.services) situation.lastHost.set(id, node);
  situation.conditionBegins();
  for (const node of lost) situation.down.add(node);
  return situation;
}

describe('what healthy nodes can safely run', () => {
  it.each([
    ['two-devices/none/leader', ['n1'], []],
    ['two-devices/dead-device/leader', ['n1'], ['n1']],
    ['two-devices/read-only-disk/idle', [], []],
    ['two-unfenced/read-only-disk/idle', [], ['n2']],
    ['two-s3/none/leader', ['n1'], []],
    ['three-devices/dead-device/idle', ['n3'], []],
    ['three-devices/dead-device/active', ['n2'], ['n2']],
    ['three-watchdogs/hanging-disk/idle', ['n2'], ['n2', 'n3']],
    ['five/small-mtu/leader', ['n2'], []],
  ])('%s after the loss of %j lacks %j for an exclusive service', (name, lost, missing) => {
    expect(afterLoss(name, ...lost).missingFor(DB)).toEqual(missing);
  });

  it('a restarted daemon breaks a tie with the S3 tiebreaker, but not with a fence device', () => {
    const missingAfterRestart = (setup: string) => {
      const situation = afterLoss(`${setup}/read-only-disk/idle`);
      situation.restarted('n1');
      return situation.missingFor(DB);
    };
    expect(missingAfterRestart('two-s3')).toEqual([]);
    expect(missingAfterRestart('two-devices')).toEqual(['n2']);
  });

  it('a service that prefers availability needs only a healthy node that is not in standby', () => {
    const situation = afterLoss('two-unfenced/none/leader', 'n1');
    expect(situation.missingFor(ADDRESS)).toEqual([]);
    situation.spared.add('n2');
    expect(situation.missingFor(ADDRESS)).toEqual(['n1', 'n2']);
  });
});

describe('the expected failures', () => {
  it.each(['simulated', 'real'] as const)('of the %s driver name only cells that exist', (driver) => {
    const patterns = Object.values(causesFor(driver)).flatMap(({ cells }) =>
      cells.map((line) => line.split(' ')[0] ?? ''),
    );
    expect(patterns.filter((pattern) => !CELLS.some((cell) => matches(pattern, nameOf(cell))))).toEqual([]);
  });

  it('of one driver do not hold for the other', () => {
    const causes = { example: { description: '', cells: [], only: { real: ['five/*/*/* down'] } } };
    expect(causesFor('real', causes).example?.cells).toEqual(['five/*/*/* down']);
    expect(causesFor('simulated', causes)).toEqual({});
  });

  it('excuse neither another symptom nor a cell that passes', () => {
    const causes = { example: { description: '', cells: ['five/off/*/reboot,pause down twice?'] } };
    const surprises = (name: string, ...symptoms: ('down' | 'twice' | 'reset')[]) =>
      surprisesOf(name, new Map(symptoms.map((each) => [each, 'seen'])), causes);
    expect(surprises('five/off/idle/pause', 'down')).toEqual([]);
    expect(surprises('five/off/idle/pause', 'down', 'twice', 'reset')).toEqual(['reset: seen']);
    expect(surprises('five/off/idle/pause')).toEqual([expect.stringContaining('did not occur')]);
    expect(surprises('five/off/idle/change', 'down')).toEqual(['down: seen']);
  });
});

it('the covering sample has every event under every condition', () => {
  const pairsIn = (cells: readonly Cell[]) =>
    new Set(cells.map(({ condition, event }) => `${condition} ${event}`));
  expect(pairsIn(coveringSample())).toEqual(pairsIn(CELLS));
});

it('each seed has a small sample of its own, with every setup, condition, place and event', () => {
  const valuesIn = (cells: readonly Cell[]) => new Set(cells.flatMap((cell) => nameOf(cell).split('/')));
  const samples = Array.from({ length: 20 }, (_, seed) => smallSample(randomNumbers(seed)));
  for (const sample of samples) expect(valuesIn(sample)).toEqual(valuesIn(CELLS));
  expect(new Set(samples.map((sample) => sample.map(nameOf).join())).size).toBe(samples.length);
  expect(smallSample(randomNumbers(0))).toEqual(samples[0]);
});
