import { setTimeout as sleep } from 'node:timers/promises';
import { type AgentContext, AgentError } from '@holdfast/agent-sdk';
import { type NetworkInterface, parseInterfaces } from './network.ts';

export const LIST_ADDRESSES: readonly string[] = ['-json', 'address', 'show'];

/** The kernel skips entries if addresses are deleted during a listing. `ip` then prints this, but exits with 0. */
const INTERRUPTED = /Dump was interrupted/;
const RETRY_MS = 20;
/** The part of an operation's timeout that is left for reporting. */
const RESERVE_MS = 1000;

/**
 * Returns all interfaces with all their addresses.
 * @param errorOf makes the error for a run of `ip` that has failed
 * @throws AgentError
 */
export async function listAddresses(
  context: AgentContext,
  errorOf = (code: number, stderr: string) => new AgentError(`ip exited with code ${code}: ${stderr}`),
): Promise<NetworkInterface[]> {
  for (;;) {
    const { code, stdout, stderr } = await context.run('ip', LIST_ADDRESSES);
    if (code !== 0) throw errorOf(code, stderr.trim());
    if (!INTERRUPTED.test(stderr)) return parseInterfaces(stdout);
    if (context.remainingMs < RESERVE_MS)
      throw new AgentError('the addresses of this host keep changing, so no complete listing could be made');
    await sleep(RETRY_MS);
  }
}
