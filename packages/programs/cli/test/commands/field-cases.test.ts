import { join } from 'node:path';
import { printConfiguration } from '@holdfast/formats';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ConfigureDelete } from '../../src/commands/configure/delete.ts';
import { ConfigureLoad } from '../../src/commands/configure/load.ts';
import { Simulate } from '../../src/commands/simulate.ts';
import { Verify } from '../../src/commands/verify.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { type Outcome, type Runnable, runAt } from '../run-command.ts';

const CASES = join(import.meta.dirname, '../testdata/field-cases');

/** Configuration files with the mistakes and encodings of hand-written input, with the expected results. */
describe('field cases', () => {
  let server: FakeControlServer;

  beforeEach(async () => {
    server = new FakeControlServer();
    await server.listen();
  });
  afterEach(async () => {
    await server.close();
    process.exitCode = 0;
  });

  const run = (command: Runnable, ...argv: string[]): Promise<Outcome> => runAt(server.socket, command, argv);
  const load = (name: string): Promise<Outcome> => run(ConfigureLoad, 'replace', join(CASES, name));
  const configured = (): string => printConfiguration(server.state.configuration);
  const simulate = (name: string, ...argv: string[]): Promise<Outcome> =>
    run(Simulate, join(CASES, name), '--node-up', 'n1', '--node-up', 'n2', ...argv);

  test.each([
    ['latin1.crm', 'the input is not valid UTF-8', 'line 1, column 37'],
    ['smart-quotes.crm', '“ is not an ASCII quote: use " or \'', 'line 1, column 33'],
    ['zero-width.crm', 'the text contains a zero-width space (U+200B)', 'line 1, column 11'],
    [
      'topology-comma.crm',
      'misplaced comma: use ipmi,pdu for one fencing level, or ipmi pdu for two levels',
      'line 5, column 22',
    ],
  ])('%s: %s', async (name, problem, place) => {
    for (const outcome of [await run(Verify, join(CASES, name)), await simulate(name), await load(name)]) {
      expect(outcome.code).toBe(65);
      expect(outcome.err).toContain(problem);
      expect(outcome.err).toContain(place);
    }
    expect(server.state.counter).toBe(0);
  });

  test('every property and defaults statement takes effect', async () => {
    const name = 'several-property-lines.crm';
    await load(name);
    expect(configured()).toMatch(/symmetric-cluster=false[\s\S]*stonith-enabled=false/);
    expect(configured()).toMatch(/resource-stickiness=10[\s\S]*failure-timeout=5min/);
    expect((await simulate(name)).out).not.toContain('Start      d1');
  });

  test('a legacy option has the same effect as in an old CIB, and its conversion is reported', async () => {
    const name = 'old-options.crm';
    const note =
      'default-resource-stickiness is deprecated: rsc_defaults resource-stickiness=100 is set instead';
    expect((await run(Verify, join(CASES, name))).out).toContain(note);
    const { out } = await simulate(name, '--op', 'd1_start_0@n2=0', '--scores');
    expect(out).toContain('d1 allocation score on n2: 100');
  });

  test('a template and the last resource that uses it can be removed together', async () => {
    await load('replace-template-1.crm');
    expect(await load('replace-template-2.crm')).toMatchObject({ code: 0 });
    expect(configured()).toContain('primitive d2 ');
    await load('replace-template-1.crm');
    expect(await run(ConfigureDelete, 't', 'd1')).toMatchObject({ code: 0 });
    expect(configured()).not.toContain('d1');
  });

  test('a resource based on a stonith template counts as a fence device', async () => {
    const { out, code } = await run(Verify, join(CASES, 'fence-template.crm'));
    expect([code, out]).toEqual([0, 'the configuration is valid\n']);
  });

  test('reads XML in its declared encoding, and statements in UTF-16', async () => {
    await load('latin1.xml');
    expect(configured()).toContain('fake="Tür"');
    expect(await load('utf16.crm')).toMatchObject({ code: 0 });
    expect(configured()).toBe('primitive d1 ocf:pacemaker:Dummy \\\n\top monitor interval=10s\n');
  });
});
