import { basename } from 'node:path';
import { ControlClient } from '@holdfast/client';
import { resolveSocket } from '../command/socket-path.ts';
import { completeWords } from './complete-words.ts';
import { knownNames } from './known-names.ts';

/** Request timeout. It is short because the user is waiting at the keyboard. */
const TIMEOUT_MS = 2000;

/** Implements `holdfast complete LINE`, which shell completion calls with the line up to the cursor. */
export async function quickComplete([line = '']: readonly string[]): Promise<void> {
  const [program = '', ...words] = line.trimStart().split(/\s+/);
  const socketPath = resolveSocket(undefined, process.env, process.cwd());
  const client = new ControlClient({ socketPath, timeoutMs: TIMEOUT_MS, origin: 'completion' });
  const found = await completeWords(words, knownNames(client), basename(program));
  if (found.length > 0) process.stdout.write(`${found.join('\n')}\n`);
}
