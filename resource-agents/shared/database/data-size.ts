import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type AgentContext, unlessAbsent } from '@holdfast/agent-sdk';

/** How long an action other than a monitor waits for a new measurement. */
const WAIT_MS = 3000;
/** The lock outlasts `du` by this multiple of its duration, which limits the load that a large database causes. */
const PAUSE_FACTOR = 200;
/** `du` exits with 1 if the server deletes a file meanwhile. Its last line, the total, shows that it has finished. */
const SCRIPT = `exec 9> "$1.lock" && flock -n 9 && cd "$0" || exit
start=$(date +%s); nice du -ak -d 1 . > "$1.new"; tail -n 1 "$1.new" | grep -q '	[.]$' && mv "$1.new" "$1"
cd / && seconds=$(($(date +%s) - start - 1)) && [ $seconds -gt 0 ] || exit
exec sleep $((seconds > 18 ? 3600 : seconds * ${PAUSE_FACTOR}))`;

/**
 * Returns the bytes that a directory's entries took at the last measurement, or undefined before the first. Starts the
 * next measurement in the background, because a million files on cold storage take longer than any monitor may.
 * @param isCounted selects the entries by name
 */
export async function dataSize(
  context: AgentContext,
  directory: string,
  isCounted: (name: string) => boolean,
): Promise<number | undefined> {
  const { dev, ino } = statSync(directory);
  const file = join(context.runFolder, `size-${context.instance}-${dev}-${ino}`);
  mkdirSync(context.runFolder, { recursive: true });
  // Without the agent's environment, nothing takes the process for a part of this action or of the resource.
  const options = {
    detached: true,
    stdio: 'ignore',
    env: { PATH: context.environment.PATH },
    cwd: '/',
  } as const;
  const child = spawn('/bin/sh', ['-c', SCRIPT, directory, file], options);
  child.on('error', () => undefined);
  if (context.operation !== 'monitor')
    await new Promise((resolve) => {
      const timer = setTimeout(resolve, WAIT_MS);
      child.on('exit', () => resolve(clearTimeout(timer)));
    });
  child.unref();
  const lines = unlessAbsent(() => readFileSync(file, 'utf8'))?.matchAll(/^(\d+)\t(\.\/.*)$/gm);
  if (lines === undefined) return undefined;
  return [...lines].reduce(
    (sum, [, size, path = '']) => sum + (isCounted(basename(path)) ? Number(size) * 1024 : 0),
    0,
  );
}
