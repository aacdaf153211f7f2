// @module-tag soak

import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { downloadCommand } from '../../harness/private-network.ts';
import { until } from '../../harness/timing.ts';

/** A code block of the guide, which is either run or written to a file. */
interface Snippet {
  readonly language: string;
  /** The file to write the block to, if any. */
  readonly file: string | undefined;
  readonly text: string;
}

const FENCE = /^```(\w+)(?: (\S+))?\n([\s\S]*?)^```$/gm;
/** An `ssh` stub that runs the command locally, because all nodes of the guide are on this host. */
const SSH = '#!/bin/sh\nshift\nexec sh -c "$*"\n';

describe('the guide for agent authors', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-guide-'));
  const written = join(directory, 'ticker-time');
  let project = directory;
  let cluster: LoopbackCluster;

  beforeAll(async () => {
    mkdirSync(join(directory, 'bin'));
    writeFileSync(join(directory, 'bin/ssh'), SSH);
    chmodSync(join(directory, 'bin/ssh'), 0o755);
    // The guide installs packages, and the registry is outside the test's network. The directory is first in the PATH.
    const npm = `#!/bin/sh\nPATH=\${PATH#*:} exec ${downloadCommand('npm').flat().join(' ')} "$@"\n`;
    writeFileSync(join(directory, 'bin/npm'), npm, { mode: 0o755 });
    cluster = await startLoopbackCluster({ settings: { ocfRoot: join(directory, 'ocf') } });
  });

  afterAll(async () => {
    await cluster?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  function run(script: string): string {
    const programs = [
      join(directory, 'bin'),
      join(ROOT, 'packages/cli/dist/bundle'),
      dirname(process.execPath),
    ];
    return execFileSync('/bin/sh', ['-ec', script], {
      cwd: project,
      encoding: 'utf8',
      env: {
        ...process.env,
        PATH: `${programs.join(':')}:${process.env.PATH}`,
        HOLDFAST_SOCKET: cluster.record.members[0]!.socket,
        NODE_OPTIONS: '',
        npm_config_prefer_offline: 'true',
        npm_config_loglevel: 'error',
      },
    });
  }

  test('produces a working promotable agent when followed literally', async () => {
    const guide = readFileSync(join(ROOT, 'docs/writing-agents.md'), 'utf8')
      .replaceAll('/usr/lib/ocf', join(directory, 'ocf'))
      .replaceAll('/tmp/ticker-time', written);
    const snippets = [...guide.matchAll(FENCE)].map(
      ([, language = '', file, text = '']): Snippet => ({ language, file, text }),
    );
    expect(snippets.length).toBeGreaterThan(6);
    const printed: string[] = [];
    for (const { language, file, text } of snippets) {
      if (file !== undefined) writeFileSync(join(project, file), text);
      else if (language === 'sh') printed.push(run(text));
      else if (language === 'text') expect(printed.at(-1)).toBe(text);
      if (text.includes('cd ticker')) project = join(directory, 'ticker');
    }
    const output = printed.join('');
    expect(output).toContain(' passed, 0 failed');
    expect(output).toMatch(/ocf:acme:ticker +n1 n2 n3\n/);
    expect(readFileSync(join(project, 'README.md'), 'utf8')).toContain('primitive NAME ocf:acme:ticker');
    await until('the time', 10_000, () => existsSync(written));
  });

  test('produces an agent that resumes writing after its promoted process is killed', async () => {
    const pid = await until('the promoted instance', 10_000, () => promotedProcess());
    process.kill(pid, 'SIGKILL');
    await until('another one', 60_000, () => ![undefined, pid].includes(promotedProcess()));
    const killedMs = Date.now();
    await until('the time again', 10_000, () => statSync(written).mtimeMs > killedMs);
  });

  /** Returns the PID of the promoted instance from the files that the guide's agent keeps in its run directory. */
  function promotedProcess(): number | undefined {
    for (const { agentsDirectory } of cluster.record.members) {
      const mark = readdirSync(agentsDirectory).find((name) => /^ticker-.*\.pid\.writes$/.test(name));
      if (mark === undefined) continue;
      const pidFile = join(agentsDirectory, mark.replace(/\.writes$/, ''));
      return Number(readFileSync(pidFile, 'utf8').split('\n')[0]);
    }
    return undefined;
  }
});
