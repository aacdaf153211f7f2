import { readConfiguration } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';
import { expect, test } from 'vitest';
import { guardUnrecordedInstances } from '../src/earlier/unrecorded-instances.ts';
import { newMember } from '../src/replicated/node-record.ts';
import { ReplicatedState } from '../src/replicated/replicated-state.ts';

// These are the cases of the frozen rule that no released store contains.

/** Returns the instances that a lost node owns after a change at feature level 7. */
function owned(before: string | Configuration, after: string | Configuration, witness = false): string[] {
  const read = (given: typeof before) => (typeof given === 'string' ? readConfiguration(given) : given);
  const state = new ReplicatedState();
  const node = { name: 'n1', peerId: 'p', addresses: [], voter: true, witness, incarnation: 1 };
  state.updateNode(newMember(node), { status: 'lost' });
  state.featureLevel = 7;
  state.configuration = { ...state.configuration, configuration: read(before) };
  guardUnrecordedInstances(state, 1, read(after));
  return [...state.owners.keys()];
}

const WEB = 'primitive web ocf:acme:web';
const cloned = (meta = '', primitive = WEB): string =>
  `${primitive}\nclone all web ${meta && `meta ${meta}`}`;

test('a lost witness owns nothing', () => {
  expect(owned(cloned(), WEB)).toEqual(['web']);
  expect(owned(cloned(), WEB, true)).toEqual([]);
});

test('a cloned fence device gets no owner', () => {
  const device = 'primitive web stonith:fence_acme';
  expect(owned(cloned('', device), '')).toEqual([]);
  expect(owned(cloned('', device), device)).toEqual([]);
  expect(owned(cloned('', device), cloned('clone-max=1', device))).toEqual([]);
});

test('the former names of a promotable clone count', () => {
  // The reader would convert `ms` to a clone with `promotable=true`.
  const master = (limit: number): Configuration => {
    const read = readConfiguration(cloned(`master-max=${limit}`));
    return { ...read, resources: read.resources.map((each) => ({ ...each, legacyMaster: true })) };
  };
  expect(owned(master(2), master(1))).toEqual(['web#promoted']);
});

test.each(['promoted-max', 'masters'])('a bundle whose %s becomes 1 has an owner of that role', (name) => {
  const bundle = (limit: number): string =>
    `${WEB}\nbundle all podman image=web replicas=3 ${name}=${limit} network control-port=3121 primitive web`;
  expect(owned(bundle(2), bundle(1))).toEqual(['web#promoted']);
});
