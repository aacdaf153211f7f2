import { spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { checkTcp, httpProblem, httpStatus, unsafeForRoot } from '@holdfast/executor/host';
import { isGoodStatus } from '@holdfast/pool';
import { startCheck } from '../../shared/scripts/start-check.ts';

/** Maximum number of characters kept of a check command's stderr. */
const MAX_STDERR_CHARS = 1000;

export const CHECK_KINDS = ['tcp', 'http', 'https', 'dns', 'command', 'none'] as const;

/** One health check, the same for all servers of a pool. */
export interface ServerCheck {
  readonly kind: (typeof CHECK_KINDS)[number];
  /** The URL path and query (http), the name to resolve (dns), or the command for `/bin/sh -c`. */
  readonly ask: string;
  /** HTTP status codes that count as healthy, as in `200-299 401`. */
  readonly statuses: string;
  /** Value of the HTTP Host header. Defaults to the server's address. */
  readonly host?: string;
  readonly timeoutMs: number;
}

/** Runs one health check. Never throws. @returns the error, or undefined if the server is healthy */
export async function checkServer(
  check: ServerCheck,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<string | undefined> {
  const { kind, ask, timeoutMs } = check;
  if (kind === 'none') return undefined;
  if (kind === 'tcp') return checkTcp({ host, port }, timeoutMs);
  if (kind === 'dns') return runDnsCheck(host, port, check);
  if (kind === 'command') return checkCommand(ask, timeoutMs, { POOL_SERVER: host, POOL_PORT: String(port) });
  return runHttpCheck(check, host, port);
}

async function runHttpCheck(check: ServerCheck, host: string, port: number): Promise<string | undefined> {
  const { kind, ask, statuses, timeoutMs } = check;
  const path = ask.startsWith('/') ? ask : `/${ask}`;
  const headers = { host: check.host ?? (isIP(host) === 6 ? `[${host}]` : host) };
  try {
    const target = { protocol: `${kind}:`, host, port, path, headers };
    const status = await httpStatus(target, AbortSignal.timeout(timeoutMs));
    return isGoodStatus(statuses, status) ? undefined : `returned HTTP status ${status}`;
  } catch (error) {
    return httpProblem(error, timeoutMs);
  }
}

async function runDnsCheck(host: string, port: number, check: ServerCheck): Promise<string | undefined> {
  const resolver = new Resolver({ timeout: check.timeoutMs, tries: 1 });
  resolver.setServers([isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`]);
  try {
    await resolver.resolveSoa(check.ask);
    return undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // ENODATA is a valid response, so the name server is working.
    return code === 'ENODATA' ? undefined : `DNS query for ${check.ask} failed: ${code}`;
  }
}

async function checkCommand(
  command: string,
  timeoutMs: number,
  env: Readonly<Record<string, string>>,
): Promise<string | undefined> {
  const unsafe = await unsafeForRoot(command);
  if (unsafe) return unsafe;
  // The command is passed in the environment, or a check with `pgrep -f` would find its own shell.
  const child = await startCheck(() =>
    spawn('/bin/sh', ['-c', 'eval "$POOL_CHECK"'], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { ...process.env, ...env, POOL_CHECK: command },
      // Use a separate process group and kill it afterwards, or each check of a hung server would leak a process.
      detached: true,
    }),
  );
  if (typeof child === 'string') return child;
  return new Promise((resolve) => {
    const killGroup = () => {
      try {
        process.kill(-child.pid!, 'SIGKILL');
      } catch {
        // The process group has already exited.
      }
    };
    let timedOut = false;
    const timer = setTimeout(() => {
      timedOut = true;
      killGroup();
    }, timeoutMs);
    let errorOutput = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errorOutput = (errorOutput + text).slice(-MAX_STDERR_CHARS);
    });
    child.once('exit', killGroup);
    child.once('close', (code) => {
      clearTimeout(timer);
      if (timedOut) resolve(`the check command timed out after ${timeoutMs} ms`);
      else if (code === 0) resolve(undefined);
      else resolve(errorOutput.trim().split('\n').at(-1) || `the check command exited with status ${code}`);
    });
  });
}
