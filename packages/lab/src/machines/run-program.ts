import { execFile } from 'node:child_process';

/** Runs a program to its end and gives its standard output. @throws Error with what it printed when it fails */
export function runProgram(command: string, args: readonly string[], timeoutMs = 20_000): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(command, args, { timeout: timeoutMs, maxBuffer: 16 * 1024 * 1024 }, (error, stdout, stderr) => {
      const told = (stderr || stdout).trim();
      if (error) reject(new Error(`${command}: ${told || `ended with ${error.code ?? error.signal}`}`));
      else resolve(stdout);
    });
  });
}

/** The same for a command whose first words tell where it runs. */
export function runPlaced([program = '', ...words]: readonly string[], timeoutMs?: number): Promise<string> {
  return runProgram(program, words, timeoutMs);
}
