import { existsSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { PLACES, placeOf, runnerOnNode } from '../../src/remote/command-place.ts';
import { takeHost } from '../../src/remote/host-arguments.ts';
import { runPacemakerCommand } from '../../src/tool/run-pacemaker-command.ts';

describe('--host', () => {
  afterEach(() => vi.unstubAllEnvs());

  it.each([
    ['--host a@n1 status --all', 'status --all'],
    ['status --host=a@n1 --all', 'status --all'],
    ['resource param web set --host a@n1 args -- --host', 'resource param web set args -- --host'],
    ['--host a@n1 tool crm_resource --host n2', 'tool crm_resource --host n2'],
  ])('is taken from "%s"', (line, rest) => {
    expect(takeHost(line.split(' '))).toEqual({ node: { host: 'a@n1' }, rest: rest.split(' ') });
  });

  it.each(['tool crm_resource --host n2', 'dev enter n1 psql --host n2'])(
    'is left to the program in "%s"',
    (line) => {
      expect(takeHost(line.split(' '))).toBeUndefined();
    },
  );

  it.each([
    ['--host', '-oPort=1'],
    ['--host=a@-v'],
    ['--host', 'a b'],
    ['--host='],
    ['status', '--host'],
    ['--host=a', '--host=b'],
    ['--host=a', '--socket=relative'],
    ['--host=a', '--socket=/a:22'],
  ])('refuses %s %s', (...argv) => {
    expect(() => takeHost(argv)).toThrow(expect.objectContaining({ code: 'USAGE' }));
  });

  it('has rules only for commands that exist', () => {
    const exists = (id: string) =>
      existsSync(new URL(`../../src/commands/${id.replace(':', '/')}.ts`, import.meta.url));
    expect(Object.keys(PLACES).filter((id) => !exists(id))).toEqual([]);
  });

  it('starts and stops daemons with pcs on the node', () => {
    const lines = ['cluster start', '--force cluster stop --all', 'resource disable web', 'nonsense'];
    expect(lines.map((line) => placeOf('pcs', line.split(' ')))).toEqual(['node', 'node', 'here', 'here']);
  });

  it('does not repeat a join token', () => {
    expect(() => runnerOnNode({ host: 'n1' }, 'cluster:join', ['x'.repeat(200)])).toThrow(
      /ssh -t n1 'holdfast cluster join'$/,
    );
  });

  it.each(['crm_resource --list-standards', 'crm_resource --force-check -r web'])(
    'refuses "tool %s"',
    async (line) => {
      vi.stubEnv('HOLDFAST_REMOTE_NODE', '{"host":"n1"}');
      vi.stubEnv('HOLDFAST_SOCKET', '/dev/null/none');
      const [program = '', ...args] = line.split(' ');
      expect(await runPacemakerCommand(program, args)).toMatchObject({
        code: 64,
        stderr: expect.stringContaining(`ssh -t n1 'holdfast tool ${line}'`),
      });
    },
  );
});
