import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { HOLDFAST } from '../harness/paths.ts';

/** Runs `holdfast dashboard` for a node. Returns its single-use URL, and a function that ends it. */
export async function startLocalDashboard(socket: string): Promise<{ url: string; stop: () => void }> {
  const program = spawn(HOLDFAST, ['dashboard', '--socket', socket]);
  const url = await new Promise<string>((resolve, reject) => {
    program.once('exit', (code) => reject(new Error(`holdfast dashboard ended with ${code}`)));
    createInterface({ input: program.stdout }).on('line', (line) => {
      const [found] = /http:\S+/.exec(line) ?? [];
      if (found) resolve(found);
    });
  });
  return { url, stop: () => void program.kill() };
}
