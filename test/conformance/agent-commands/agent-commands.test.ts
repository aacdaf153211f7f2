// @module-tag system

import { fileURLToPath } from 'node:url';
import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeAll, describe, expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { errorText, readRecording, splitCommand } from './recorded-calls.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const RECORDINGS = [
  'nodes',
  'cluster-options',
  'permanent-attributes',
  'attributes-until-reboot',
  'promotion-scores',
  'attrd-updater',
  'resources',
  'standby',
  'configuration',
  'error-codes',
  'dates',
];

describe("the commands that agents call match Pacemaker's recorded output", () => {
  const world = new InMemoryWorld();

  beforeAll(() => bootRecordedCluster(world));

  test.each(RECORDINGS)('%s', async (name) => {
    const cluster = viewOf(world, 'n1');
    const path = fileURLToPath(new URL(`./${name}.txt`, import.meta.url));
    for (const { command, code, stdout, stderr, afterPause } of readRecording(path)) {
      if (afterPause) world.run(1000);
      const { environment, words } = splitCommand(command);
      const [program = '', ...args] = words;
      const answer = await runProgram(
        { program, args, environment: { TZ: process.env.TZ, ...environment } },
        cluster,
      );
      // Holdfast has its own usage messages, so stderr is not compared for usage errors (exit code 64).
      const errors = (text: string) => (code === 64 ? '' : errorText(text));
      expect({ command, code: answer.code, stdout: answer.stdout, stderr: errors(answer.stderr) }).toEqual({
        command,
        code,
        stdout,
        stderr: errors(stderr),
      });
    }
  });
});
