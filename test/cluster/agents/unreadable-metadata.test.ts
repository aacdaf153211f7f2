// @module-tag soak

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';

const METADATA = '<resource-agent name="x"><parameters/><actions/></resource-agent>';
const agentThat = (metadata: string): string =>
  `#!/bin/sh\ncase $1 in\nmeta-data) ${metadata} ;;\nmonitor) exit 7 ;;\nesac\n`;
const SOUND = agentThat(`echo '${METADATA}'`);

/** Each agent's program, and what an explanation must contain. */
const BROKEN: Readonly<Record<string, readonly [string, RegExp]>> = {
  dos: [SOUND.replaceAll('\n', '\r\n'), /dos has CRLF line ends/],
  interpreter: ['#!/opt/absent/python\n', /the interpreter \/opt\/absent\/python of \S+ is missing/],
  syntax: [`#!/bin/sh\nif true; then\n${SOUND}`, /syntax exited with 2: .*syntax error/i],
  module: ['#!/usr/bin/env python3\nimport absent_module\n', /No module named 'absent_module'/],
  xml: [
    agentThat(`echo '${METADATA.replace('<actions/>', '<actions>')}'`),
    /xml printed invalid metadata: ./,
  ],
};

describe('agents whose metadata cannot be read', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-unreadable-'));
  const fileOf = (type: string, node = 'n1'): string => join(directory, node, 'resource.d/t', type);
  let cluster: LoopbackCluster;

  function install(type: string, program: string, { node = 'n1', mode = 0o755 } = {}): void {
    mkdirSync(fileOf('', node), { recursive: true });
    writeFileSync(fileOf(type, node), program, { mode });
  }

  /** Returns all that a command prints on n1, and its exit code. */
  const holdfast = (command: string) => cluster.machine('n1').holdfast(`${command} 2>&1; echo "exit $?"`);
  const primitive = (type: string) => `primitive ${type} ocf:t:${type} meta target-role=Stopped`;

  beforeAll(async () => {
    for (const [type, [program]] of Object.entries(BROKEN)) install(type, program);
    cluster = await startLoopbackCluster({ settings: ({ name }) => ({ ocfRoot: join(directory, name) }) });
  });

  afterAll(async () => {
    await cluster?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test('cluster check runs an unchanged agent again, on every node', async () => {
    const library = join(directory, 'library');
    writeFileSync(library, '');
    for (const node of ['n1', 'n3']) install('sound', SOUND, { node });
    install('sound', SOUND.replace('\n', `\n. ${library}\n`), { node: 'n2' });
    expect(await holdfast(`configure ${primitive('sound')}`)).not.toContain('ocf:t:sound');
    expect(await cluster.machine('n2').holdfast('agent show ocf:t:sound')).toContain('Parameters');
    expect(await holdfast('cluster check')).not.toContain('ocf:t:sound');
    rmSync(library);
    expect(await holdfast('cluster check')).toMatch(/ocf:t:sound cannot run on n2: .*library.*exit 1/s);
  });

  test.each(Object.entries(BROKEN))('are explained by every command: %s', async (type, [, cause]) => {
    const configured = await holdfast(`configure ${primitive(type)}`);
    expect(configured).toMatch(cause);
    expect(configured).toContain('exit 0');
    const [verified, shown, tested, checked] = await Promise.all([
      holdfast('verify'),
      holdfast(`agent show ocf:t:${type}`),
      holdfast(`agent test ${fileOf(type)}`),
      holdfast('cluster check'),
    ]);
    for (const output of [verified, shown, tested, checked]) expect(output).toMatch(cause);
    expect(shown).toContain('exit 105');
    expect(tested).toMatch(/exit 1$/m);
  });

  test('a file without the execute permission is refused with that cause', async () => {
    install('plain', SOUND, { mode: 0o644 });
    for (const command of [`configure ${primitive('plain')}`, 'agent show ocf:t:plain'])
      expect(await holdfast(command)).toMatch(/plain is not executable \(chmod \+x\).*exit (78|105)/s);
  });

  test('an agent that only another node has is explained by that node', async () => {
    install('remote', BROKEN.dos![0], { node: 'n3' });
    expect(await holdfast(`configure ${primitive('remote')}`)).toMatch(/cannot run on n3.*CRLF.*exit 0/s);
  });

  test('an agent that hangs is reported with the time limit', async () => {
    install('slow', agentThat('sleep 600'));
    expect(await holdfast('agent show ocf:t:slow')).toContain('slow did not finish within 5000 ms');
  });
});
