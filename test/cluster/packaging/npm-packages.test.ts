// @module-tag soak
// @module-tag slow

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { OWN_PORT } from '../../harness/loopback/loopback-addresses.ts';
import { ROOT } from '../../harness/paths.ts';
import { downloadCommand } from '../../harness/private-network.ts';
import { until } from '../../harness/timing.ts';

/** An agent and a client as a third party would write them, outside this repository. */
const PROGRAM = `
import { defineAgent, parameter, runAgent } from '@holdfast/agent-sdk';
import { ControlClient, HoldfastError, type StatusReport } from '@holdfast/client';

const flag = defineAgent({
  name: 'flag', version: '1.0', shortText: 'A flag', longText: 'A flag that is up while it runs.',
  parameters: { path: parameter.string({ text: 'Where it is', required: true }) },
  times: { start: { timeoutMs: 1000 }, monitor: { timeoutMs: 1000, intervalMs: 1000 } },
  monitor: async ({ parameters }) => (parameters.path.length > 0 ? 'running' : 'stopped'),
  start: async () => {},
  stop: async () => {},
});
if (process.argv[2] === 'meta-data') await runAgent(flag);
else {
  const client = new ControlClient({ socketPath: process.argv[2]! });
  try {
    const status: StatusReport = await client.status();
    console.log(status.nodes.length);
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    console.log(error.code);
  }
}
`;
const TYPES = {
  module: 'nodenext',
  target: 'es2025',
  strict: true,
  noUncheckedIndexedAccess: true,
  types: ['node'],
};

describe('the npm packages', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-npm-'));
  const project = join(directory, 'project');
  /** This file exists while the development cluster is running. */
  const record = join(project, '.holdfast/dev/cluster.json');
  const environment = {
    ...process.env,
    NODE_OPTIONS: '',
    // Hide that the tests run under npm, so that commands behave as if a user typed them.
    npm_command: undefined,
    npm_config_loglevel: 'error',
  };
  let cluster: ChildProcess | undefined;

  function run(command: string, ...args: string[]): string {
    return execFileSync(command, args, { cwd: project, env: environment, encoding: 'utf8' });
  }

  beforeAll(() => {
    mkdirSync(project);
    const packing = ['pack', '--pack-destination', directory, '--loglevel=error'];
    const libraries = ['-w', '@holdfast/client', '-w', '@holdfast/agent-sdk'];
    for (const which of [[], libraries])
      execFileSync('npm', [...packing, ...which], { cwd: ROOT, env: environment, stdio: 'pipe' });
    const archives = readdirSync(directory).filter((name) => name.endsWith('.tgz'));
    expect(archives).toHaveLength(3);
    writeFileSync(join(project, 'package.json'), '{ "name": "shop", "type": "module" }');
    const paths = archives.map((name) => join(directory, name));
    execFileSync(
      ...downloadCommand(
        'npm',
        'install',
        '--ignore-scripts',
        '--prefer-offline',
        '--no-audit',
        '--no-fund',
        ...paths,
      ),
      {
        cwd: project,
        env: environment,
      },
    );
  });

  async function stopCluster(): Promise<void> {
    // Stop the cluster explicitly, because a signal terminates `npx` at once, before the daemons exit.
    if (existsSync(record)) run('npx', 'holdfast', 'dev', 'stop');
    await until('the end of the cluster', 30_000, () => !existsSync(record));
    cluster?.kill('SIGTERM');
  }

  afterAll(async () => {
    await stopCluster();
    rmSync(directory, { recursive: true, force: true });
  });

  test('provide the commands and the development cluster', async () => {
    expect(run('npx', 'holdfastd', '--version')).toMatch(/^holdfastd \d/);
    expect(run('npx', 'crm', '--help')).toContain('crm');
    let printed = '';
    cluster = spawn('npx', ['holdfast', 'dev', '--port', String(OWN_PORT)], {
      cwd: project,
      env: environment,
    });
    cluster.stdout?.on('data', (data) => {
      printed += data;
    });
    cluster.stderr?.on('data', (data) => {
      printed += data;
    });
    await until('the first cluster', 120_000, () => {
      if (printed.includes('npx holdfast dev kill n1')) return true;
      throw new Error(printed);
    });
    await until('its service', 60_000, async () => (await fetch(`http://127.0.0.1:${OWN_PORT}/`)).ok);
    // An exported HOLDFAST_SOCKET takes precedence over the development cluster of the directory.
    const socket = process.env.HOLDFAST_SOCKET
      ? ['--socket', join(project, '.holdfast/dev/n1/holdfast.sock')]
      : [];
    expect(run('npx', 'holdfast', 'status', ...socket)).toContain('3 of 3 nodes online');
  });

  test('provide the SDK for custom agents', () => {
    expect(run('npx', 'holdfast', 'agent', 'new', 'counter')).toContain('npm install');
    const made = readdirSync(join(project, 'counter'));
    expect(made).toEqual(expect.arrayContaining(['agent.ts', 'package.json']));
    expect(made.filter((name) => name.endsWith('.tgz'))).toHaveLength(1);
  });

  test('include type declarations and work outside the workspace', () => {
    writeFileSync(join(project, 'program.ts'), PROGRAM);
    writeFileSync(
      join(project, 'tsconfig.json'),
      JSON.stringify({ compilerOptions: TYPES, files: ['program.ts'] }),
    );
    run(process.execPath, join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', project);
    expect(run(process.execPath, 'program.js', 'meta-data')).toContain('<parameter name="path"');
    expect(run(process.execPath, 'program.js', join(project, '.holdfast/dev/n1/holdfast.sock')).trim()).toBe(
      '3',
    );
    expect(run(process.execPath, 'program.js', '/nonexistent').trim()).toBe('NOT_CONNECTED');
  });

  test('include the client, with which the example of docs/api.md runs', () => {
    const manual = readFileSync(join(project, 'node_modules/holdfast/docs/api.md'), 'utf8');
    expect(existsSync(join(project, 'node_modules/holdfast/docs/openapi.json'))).toBe(true);
    const [, install = ''] = /^(npm install --install-links .*)$/m.exec(manual) ?? [];
    const [, example = ''] = /^```ts\n(.*?)^```$/ms.exec(manual) ?? [];
    // A project of its own, with the files of the `holdfast` package where a node has them.
    const cwd = join(directory, 'monitor');
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'package.json'), '{ "name": "monitor", "type": "module" }');
    writeFileSync(join(cwd, 'example.ts'), example);
    writeFileSync(
      join(cwd, 'tsconfig.json'),
      JSON.stringify({ compilerOptions: TYPES, files: ['example.ts'] }),
    );
    const [, ...args] = install
      .replace('/usr/lib/holdfast', join(project, 'node_modules/holdfast'))
      .split(' ');
    const options = { cwd, env: environment, encoding: 'utf8' } as const;
    execFileSync(...downloadCommand('npm', ...args, '--prefer-offline', '--no-audit', '--no-fund'), options);
    execFileSync(process.execPath, [join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', cwd], options);
    const socket = join(project, '.holdfast/dev/n1/holdfast.sock');
    expect(execFileSync(process.execPath, ['example.js', socket], options)).toMatch(/^web: Started on n\d$/m);
  });
});
