import type { ControlClient } from '@holdfast/client';
import { readConfiguration } from '@holdfast/formats';
import { HoldfastError, revisionedConfiguration, revisionedConfigurationToJson } from '@holdfast/model';
import { expect, test } from 'vitest';
import { collectSupportBundle } from '../../src/history/support-bundle.ts';

test('a support bundle contains neither passwords nor the full URL of a webhook', async () => {
  const configuration = readConfiguration(`primitive db ocf:acme:db params password=SECRET1
alert chat webhook attributes token=SECRET2 to https://chat.example.com/hooks/SECRET3
alert admins mail to ops@example.com`);
  const silent = async () => {
    throw new HoldfastError('NOT_CONNECTED', { path: '/x', problem: 'away' });
  };
  const client = {
    configuration: async () => revisionedConfigurationToJson(revisionedConfiguration(configuration, 1)),
    describeAgents: silent,
    support: silent,
    status: silent,
    history: silent,
    historyVersion: silent,
  } as unknown as ControlClient;
  const files = await collectSupportBundle(client, { sinceMs: 0, untilMs: 1 });
  const text = [...files.values()].join('\n');
  expect(text).not.toContain('SECRET');
  expect(text).toContain('to "https://chat.example.com/******"');
  expect(text).toContain('ops@example.com');
});
