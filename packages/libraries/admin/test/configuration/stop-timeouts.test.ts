import { readConfiguration } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { expect, test } from 'vitest';
import { agentFindings } from '../../src/check/agent-findings.ts';

const SERVICE = 'primitive app ocf:holdfast:service params command=app stop_timeout=2min';
const FILE = {
  describeAgents: () => Promise.reject(new HoldfastError('NEEDS_CLUSTER', { operation: 'it' })),
};

async function problemsOf(text: string, before = ''): Promise<string[]> {
  const { errors } = await agentFindings(FILE, readConfiguration(text), readConfiguration(before));
  return errors.map(({ problem }) => problem);
}

test.each([SERVICE, `${SERVICE} op stop timeout=1min\ngroup shop app`])(
  'a stop_timeout that the stop would cut short is refused: %s',
  async (text) => {
    expect(await problemsOf(text)).toEqual([expect.stringMatching(/^app: .*op stop timeout=125s$/)]);
  },
);

test.each([`${SERVICE} op stop timeout=125s`, `${SERVICE}\nop_defaults timeout=3min`])(
  'a stop_timeout that fits is accepted: %s',
  async (text) => {
    expect(await problemsOf(text)).toEqual([]);
  },
);

test('a stored service with such a timeout can still be edited', async () => {
  expect(await problemsOf(`${SERVICE} meta target-role=Stopped`, SERVICE)).toEqual([]);
});
