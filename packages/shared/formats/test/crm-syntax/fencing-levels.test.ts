import { expect, test } from 'vitest';
import { printConfiguration, readConfiguration } from '../../src/index.ts';

const DEVICES = 'primitive ipmi stonith:fence_ipmilan\nprimitive pdu stonith:fence_apc\n';
const level = (id: string, target: string, index: number, devices: string) =>
  `<fencing-level id="${id}" ${target} index="${index}" devices="${devices}"/>`;
const LEVELS = [
  level('a', 'target="n1"', 1, 'ipmi'),
  level('b', 'target="n1"', 3, 'pdu'),
  level('c', 'target-attribute="rack" target-value="1"', 2, 'ipmi,pdu'),
];

test('levels whose numbers have gaps are all printed, and load again', () => {
  const configuration = readConfiguration(
    `${DEVICES}xml <fencing-topology>${LEVELS.join('')}</fencing-topology>`,
  );
  expect(configuration.fencingTopology).toHaveLength(3);
  for (const oneLine of [true, false])
    expect(readConfiguration(printConfiguration(configuration, { oneLine }))).toEqual(configuration);
});

test('each xml statement of a single level adds to the topology and keeps its number', () => {
  const text = [...LEVELS, level('d', 'target="n1"', 1, 'pdu')].map((each) => `xml ${each}`).join('\n');
  const { fencingTopology } = readConfiguration(`${DEVICES}${text}`);
  expect(fencingTopology.map(({ id, index }) => `${id}${index}`)).toEqual(['b3', 'c2', 'd1']);
});
