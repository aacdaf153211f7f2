import type { ControlClient } from '@holdfast/client';
import { readConfiguration } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { simulate } from '@holdfast/what-if';
import { expect, test } from 'vitest';
import { lastInstanceWarnings } from '../../src/configuration/last-instance-warnings.ts';

/** Returns the warnings for the standby of n1, which runs the only instance of a clone. */
function warningsWith(line: string): Promise<string[]> {
  const text = `node n1\nnode n2\nproperty stonith-enabled=false\nprimitive web ocf:acme:web
clone webs web meta clone-max=1\nlocation home webs 100: n1\n${line}`;
  const online = { inCcm: 'true', crmd: 'online', join: 'member', expected: 'member' };
  const nodes = ['n1', 'n2'].map((name) => ({
    id: name,
    name,
    ...online,
    transientAttributes: [],
    resources: [],
  }));
  const empty: ClusterInformation = {
    header: { 'have-quorum': '1' },
    configuration: readConfiguration(text),
    status: { nodes, tickets: [] },
  };
  const client = {
    status: async () => ({
      resources: [{ id: 'web', agent: 'ocf:acme:web', nodes: ['n1'], parents: ['webs'] }],
    }),
    preview: async () => ({ now: simulate(empty).playback.information }),
  } as unknown as ControlClient;
  return lastInstanceWarnings(client, ['n1']);
}

test('a standby warns if it stops the last instance of a clone', async () => {
  expect(await warningsWith('location never webs -inf: n2')).toEqual([
    expect.stringMatching(/^the last instance of web will stop \(.*standby/),
  ]);
}, 60_000);

test('a standby does not warn if that instance moves', async () => {
  expect(await warningsWith('')).toEqual([]);
}, 60_000);
