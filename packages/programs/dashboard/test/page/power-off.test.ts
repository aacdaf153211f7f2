import { expect, it } from 'vitest';
import { actionArguments, actionForArguments, parseAction } from '../../src/actions/operator-action.ts';
import { availableActions } from '../../src/page/available-actions.ts';
import { viewCluster } from '../../src/view/view-cluster.ts';
import { sampleStatus } from '../sample-status.ts';

const CONFIRM = { about: 'member', kind: 'confirm', name: 'n2' };

it('offers the confirmation for every lost node, and for no other', () => {
  const [node] = sampleStatus().nodes;
  const states = ['online', 'unclean', 'unclean', 'fenced', 'unknown'] as const;
  const view = viewCluster(
    sampleStatus({ nodes: states.map((state, at) => ({ ...node!, name: `n${at + 1}`, state })) }),
  );
  const offered = view.members.filter(({ name }) =>
    availableActions({ about: 'member', name }, view, { kind: 'loading' }).some(
      ({ kind }) => kind === 'confirm',
    ),
  );
  expect(offered.map(({ name }) => name)).toEqual(['n2', 'n3']);
});

it('passes --powered-off only if the operator has stated it', () => {
  const flagsOf = (poweredOff: unknown) =>
    actionArguments(parseAction({ ...CONFIRM, poweredOff, reason: '--yes' })).slice(3);
  expect(flagsOf(true)).toEqual(['--powered-off', '--reason=--yes']);
  expect(flagsOf('false')).toEqual(['--reason=--yes']);
  expect(actionForArguments(['node', 'confirm', 'n2', '--powered-off', '--reason', 'TEXT'])).toEqual(CONFIRM);
});

it.each([undefined, ' ', 'a\nb'])('refuses the reason %j', (reason) => {
  expect(() => parseAction({ ...CONFIRM, poweredOff: true, reason })).toThrow(/needs a reason/);
});

it('offers the confirmation without quorum only where the status suggests it', () => {
  const [own, peer] = sampleStatus().nodes;
  const alone = { quorate: false, leader: null, nodes: [own!, { ...peer!, state: 'unclean' as const }] };
  expect(viewCluster(sampleStatus(alone)).members[1]?.awaitsConfirmation).toBeUndefined();
  const remedy = {
    precondition: 'If it is off',
    arguments: ['node', 'confirm', 'n2', '--powered-off', '--reason', 'TEXT'],
  };
  const warningDetails = [
    { code: 'FENCING_UNCONFIRMED', text: 'unknown', level: 'critical', nodes: ['n2'], resources: [], remedy },
  ] as never;
  expect(
    viewCluster(sampleStatus({ ...alone, warnings: ['unknown'], warningDetails })).members[1]
      ?.awaitsConfirmation,
  ).toBe(true);
});
