import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import { hostOf, type LinkSettings } from '../configuration/local-configuration.ts';

/**
 * Longest that a start waits for an address: a network card behind a slow switch, DHCP, a VPN. After that the daemon
 * ends, so that systemd counts it as failed, and is started again. Milliseconds.
 */
const PATIENCE_MS = 120_000;
const LOOK_MS = 500;

/** Surroundings of a start that may have to wait. */
export interface AddressWait {
  /** Told once, with what is waited for. */
  readonly onWait: (problem: string) => void;
  readonly isStopping: () => boolean;
  /** @default 120,000 */
  readonly patienceMs?: number;
}

/**
 * Waits until this member can listen on one link at least; the addresses of others may come at any time later.
 * @throws HoldfastError SETTING_UNUSABLE when it cannot in time
 */
export async function awaitAddress(links: readonly LinkSettings[], wait: AddressWait): Promise<void> {
  const { patienceMs = PATIENCE_MS } = wait;
  const untilMs = performance.now() + patienceMs;
  for (let isFirst = true; isFirst || !wait.isStopping(); isFirst = false) {
    const problem = await problemWith(links);
    if (problem === undefined) return;
    if (performance.now() >= untilMs) throw unusableLinks(links, problem);
    if (isFirst) wait.onWait(`waits up to ${patienceMs / 1000} s for its address: ${problem}`);
    await setTimeout(LOOK_MS);
  }
}

/** @throws HoldfastError SETTING_UNUSABLE when this member could not listen now */
export async function demandAddress(links: readonly LinkSettings[]): Promise<void> {
  const problem = await problemWith(links);
  if (problem !== undefined) throw unusableLinks(links, problem);
}

function unusableLinks(links: readonly LinkSettings[], problem: string): HoldfastError {
  const value = links.map(({ listen }) => listen).join(', ');
  return new HoldfastError('SETTING_UNUSABLE', { setting: 'links', value, problem });
}

/** One link is enough to begin with, unless another one is refused for more than a missing address. */
async function problemWith(links: readonly LinkSettings[]): Promise<string | undefined> {
  const refusals = await Promise.all(links.map(({ listen }) => refusalOf(listen)));
  const problems = refusals.filter((each) => each !== undefined);
  const worse = problems.find(({ code }) => code !== 'EADDRNOTAVAIL');
  return (worse ?? (problems.length === links.length ? problems[0] : undefined))?.message;
}

/** The system says so itself: an address may belong here without being on an interface, like all of 127.0.0.0/8. */
function refusalOf(listen: string): Promise<NodeJS.ErrnoException | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', resolve);
    const port = Number(listen.slice(listen.lastIndexOf(':') + 1));
    server.listen({ host: hostOf(listen), port }, () => server.close(() => resolve(undefined)));
  });
}
