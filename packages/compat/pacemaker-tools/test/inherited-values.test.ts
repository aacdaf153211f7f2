import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { showValue } from '../src/crm-resource/resource-parameters.ts';
import { readOptions } from '../src/read-options.ts';

const CONFIGURATION = `
  rsc_template T ocf:heartbeat:Dummy params fake=of-template utilization cpu=4 meta priority=8
  primitive x @T
  primitive y ocf:heartbeat:Dummy
  group g y params fake=of-group
  primitive pg ocf:heartbeat:pgsqlms meta migration-threshold=5
  clone pgs pg meta promotable=true notify=true
  rsc_defaults resource-stickiness=9`;

const RULES = [
  { names: ['get-parameter', 'g'], value: 'text' },
  { names: ['meta', 'm'], value: 'none' },
  { names: ['utilization', 'z'], value: 'none' },
] as const;

/** The expected values are those that `crm_resource` of Pacemaker 2.1.5 prints for this configuration. */
test.each([
  ['x', ['-g', 'fake'], 'of-template'],
  ['x', ['-z', '-g', 'cpu'], '4'],
  ['x', ['-m', '-g', 'priority'], '8'],
  ['y', ['-g', 'fake'], 'of-group'],
  ['pg', ['-m', '-g', 'notify'], 'true'],
  ['pg', ['-m', '-g', 'migration-threshold'], '5'],
  ['pg', ['-m', '-g', 'resource-stickiness'], '9'],
  ['pgs', ['-m', '-g', 'resource-stickiness'], '9'],
  ['pgs', ['-m', '-g', 'migration-threshold'], ''],
  ['pg', ['-g', 'notify'], ''],
])('crm_resource -r %s %j prints "%s"', (id, args, value) => {
  const draft = new ConfigurationDraft();
  draft.update(readStatements(CONFIGURATION, { source: 'test' }), 'create');
  const configuration = draft.configuration();
  const resource = { ...configuration.resources[0]!, id };
  expect(showValue(readOptions(args, RULES), configuration, resource).stdout.trim()).toBe(value);
});
