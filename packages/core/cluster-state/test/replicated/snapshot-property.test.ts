// @module-tag system

import { Session } from 'node:inspector';
import { runToCompletion } from '@holdfast/model';
import { expect, test } from 'vitest';
import { ConfigurationFacts } from '../../../../shared/model/src/configuration/configuration-facts.ts';
import { rivalsOf } from '../../../node/src/permissions/may-start.ts';
import { ReplicatedState } from '../../src/replicated/replicated-state.ts';
import { readSnapshot } from '../../src/replicated/snapshot-data.ts';
import { INSTANCES, NODES, RandomLog } from './random-log.ts';

/** Fields on whose values no decision depends: change counters, the current log index, and a waiting lock's cache. */
const LOCAL_FIELDS = new Set([
  'ReplicatedState.nodeVersion',
  'ReplicatedState.listVersion',
  'SiteTickets.placementVersion',
  'AuditTrail.count',
  'ReplicatedDlm.#index',
  'Object.blocker',
]);

const session = new Session();
session.connect();

/** Returns an object's `#private` fields via the inspector. A field missing from snapshots is likely private. */
function privateFields(object: object): [string, unknown][] {
  const found: [string, unknown][] = [];
  Object.assign(globalThis, { inspected: object, found });
  session.post('Runtime.evaluate', { expression: 'inspected' }, (_error, { result: { objectId = '' } }) => {
    session.post('Runtime.getProperties', { objectId, ownProperties: true }, (_failure, answer) => {
      const { privateProperties = [] } = answer as { privateProperties?: typeof answer.result };
      for (const { name, value } of privateProperties) {
        if (value === undefined || value.type === 'function') continue;
        const functionDeclaration = 'function (name, value) { found.push([name, value]); }';
        session.post('Runtime.callFunctionOn', {
          objectId,
          functionDeclaration,
          arguments: [{ value: name }, value],
        });
      }
    });
  });
  return found;
}

/** Returns every field of a value as plain data, ignoring the order of maps and sets. */
function dump(value: unknown): unknown {
  if (typeof value === 'bigint') return `${value}`;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(dump);
  if (value instanceof Set) return [...value].sort().map(dump);
  // The revisions of the configuration are an overlay map, whose layout depends on its history.
  if (value instanceof Map || value.constructor.name === 'OverlayMap')
    return dump(Object.fromEntries((value as Map<string, unknown>).entries()));
  const { name } = value.constructor;
  const fields = [...Object.entries(value), ...(name === 'Object' ? [] : privateFields(value))];
  return Object.fromEntries(
    fields.filter(([key]) => !LOCAL_FIELDS.has(`${name}.${key}`)).map(([key, each]) => [key, dump(each)]),
  );
}

function gateAnswers(state: ReplicatedState) {
  const facts = new ConfigurationFacts(state.configuration.configuration);
  return INSTANCES.flatMap((instance) =>
    NODES.map((node) => {
      const incarnation = state.members.get(node)?.incarnation ?? 0;
      return { instance, rivals: rivalsOf(state, facts, { instance, node, incarnation }) };
    }),
  );
}

test('rule 22: a state restored from a snapshot equals the original in every field, and stays equal', () => {
  const changed = new Set<string>();
  const empty = dump(new ReplicatedState()) as Record<string, unknown>;
  let formerNames = 0;
  // Restoring over the previous seed's state reveals any field that `restore` fails to replace.
  const restored = new ReplicatedState();
  for (let seed = 1; seed <= 30; seed++) {
    const state = new ReplicatedState();
    const log = new RandomLog(seed, state);
    const compare = () => {
      const fields = dump(state) as Record<string, unknown>;
      expect(dump(restored), `seed ${seed}`).toEqual(fields);
      const answers = gateAnswers(state);
      expect(gateAnswers(restored), `seed ${seed}`).toEqual(answers);
      for (const [name, value] of Object.entries(fields))
        if (JSON.stringify(value) !== JSON.stringify(empty[name])) changed.add(name);
      formerNames += answers.filter(({ instance, rivals }) =>
        rivals.some((each) => each.instance[0] !== instance[0]),
      ).length;
    };
    for (let count = 0; count < 10 * seed; count++) log.append([state]);
    restored.restore(runToCompletion(readSnapshot(state.snapshotText())));
    compare();
    for (let count = 0; count < 40; count++) log.append([state, restored]);
    compare();
  }
  // Every field must be changed by some random command, or it would not be tested.
  expect(Object.keys(empty).filter((name) => !changed.has(name))).toEqual([]);
  expect(formerNames).toBeGreaterThan(50);
  expect(JSON.stringify(empty)).toContain('#retirements');
});
