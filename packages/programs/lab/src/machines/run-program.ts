import { execFile } from 'node:child_process';

/** Runs a program and returns its standard output. @throws Error with the program's output if it fails */
export function runProgram(command: string, args: readonly string[], timeoutMs = 20_000): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(command, args, { timeout: timeoutMs, maxBuffer: 16 * 1024 * 1024 }, (error, stdout, stderr) => {
      const output = (stderr || stdout).trim();
      if (error) reject(new Error(`${command}: ${output || `failed with ${error.code ?? error.signal}`}`));
      else resolve(stdout);
    });
  });
}

/** Runs a command given as one array, typically with an `nsenter` prefix, and returns its standard output. */
export function runArgv([program = '', ...args]: readonly string[], timeoutMs?: number): Promise<string> {
  return runProgram(program, args, timeoutMs);
}
