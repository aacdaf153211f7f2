import { ControlClient } from '@holdfast/client';
import { parseStatements } from '@holdfast/formats';
import {
  EMPTY_CONFIGURATION,
  EMPTY_REVISIONED_CONFIGURATION,
  revisionedConfigurationToJson,
} from '@holdfast/model';
import { type ChangeVerdict, CONTROL_PATHS } from '@holdfast/protocol';
import { expect, test, vi } from 'vitest';
import { editConfiguration } from '../../src/configuration/edit-configuration.ts';

/** Makes a change through a daemon that gives this verdict, and returns what the user is asked to agree to. */
async function askedAfter(verdict: ChangeVerdict): Promise<unknown> {
  const now = { header: {}, configuration: EMPTY_CONFIGURATION, status: { nodes: [], tickets: [] } };
  const answers: Readonly<Record<string, unknown>> = {
    [CONTROL_PATHS.configuration]: revisionedConfigurationToJson(EMPTY_REVISIONED_CONFIGURATION),
    [CONTROL_PATHS.change]: { revision: 1, ...verdict },
    [CONTROL_PATHS.preview]: { now, after: null },
  };
  const client = new ControlClient({ answer: async (route) => answers[route.replace(/\?.*/, '')] });
  const consent = vi.fn(async () => undefined);
  await editConfiguration(client, (draft) => draft.update(parseStatements('primitive a Dummy')), { consent });
  return consent.mock.lastCall;
}

test('the client predicts the effects itself if the daemon sends no plan, as that of 0.13.0', async () => {
  expect(await askedAfter({ warnings: [] })).toEqual([{ steps: [] }, undefined]);
});

test('it predicts nothing if a report is missing, and says whose', async () => {
  expect(await askedAfter({ warnings: [], unreported: ['n3'] })).toEqual([undefined, ['n3']]);
});
