import type { ChildProcess } from 'node:child_process';
import { AgentError } from '@holdfast/agent-sdk';

/** Waits until a program has exited. @throws AgentError with its last error message unless it succeeded */
export function exitOf(name: string, child: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let output = '';
    child.stderr?.on('data', (chunk: Buffer) => {
      // Keep only the tail: the client echoes the failed statement, and mariadb-backup logs every file.
      output = `${output}${chunk}`.slice(-2000);
    });
    child.once('error', reject);
    child.once('close', (code, signal) => {
      const lines = output.trim().split('\n');
      const message = lines.findLast((line) => /error|failed/i.test(line)) ?? lines.at(-1);
      if (code === 0) resolve();
      else reject(new AgentError(`${name} exited with ${code ?? signal}: ${message}`));
    });
  });
}
