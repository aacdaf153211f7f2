import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { HoldfastError, hostOfAddress, portOfAddress } from '@holdfast/model';
import { DEFAULT_CONFIGURATION_PATH, type LinkSettings } from '../configuration/local-configuration.ts';

/**
 * How long startup waits for an address, which a slow switch, DHCP or a VPN can delay. After this time the daemon
 * exits, so that systemd counts it as failed and restarts it. Milliseconds.
 */
const ADDRESS_TIMEOUT_MS = 120_000;
const POLL_INTERVAL_MS = 500;

/** The callbacks and timeout for `awaitAddress`. */
export interface AddressWait {
  /** Called once when waiting starts, with the reason. */
  readonly onWait: (problem: string) => void;
  readonly isStopping: () => boolean;
  /** The timeout in milliseconds. @default 120,000 */
  readonly timeoutMs?: number;
}

/** Waits until this node can listen on at least one link. @throws HoldfastError SETTING_UNUSABLE on timeout */
export async function awaitAddress(links: readonly LinkSettings[], wait: AddressWait): Promise<void> {
  const { timeoutMs = ADDRESS_TIMEOUT_MS } = wait;
  const untilMs = performance.now() + timeoutMs;
  for (let isFirst = true; isFirst || !wait.isStopping(); isFirst = false) {
    const problem = await problemWith(links);
    if (problem === undefined) return;
    if (performance.now() >= untilMs) throw unusableLinks(links, problem);
    if (isFirst) wait.onWait(`waiting up to ${timeoutMs / 1000} s for the listen address: ${problem}`);
    await setTimeout(POLL_INTERVAL_MS);
  }
}

/** Checks that this node can listen now. @throws HoldfastError SETTING_UNUSABLE if it cannot */
export async function requireAddress(links: readonly LinkSettings[]): Promise<void> {
  const problem = await problemWith(links);
  if (problem !== undefined) throw unusableLinks(links, problem);
}

function unusableLinks(links: readonly LinkSettings[], problem: string): HoldfastError {
  const value = links.map(({ listen }) => listen).join(', ');
  return new HoldfastError('SETTING_UNUSABLE', { setting: 'links', value, problem });
}

/** Returns why the links are unusable. One usable link suffices if the others only lack their address. */
async function problemWith(links: readonly LinkSettings[]): Promise<string | undefined> {
  const refusals = await Promise.all(links.map(({ listen }) => tryListen(listen)));
  const problems = refusals.filter((each) => each !== undefined);
  const worse = problems.find(({ code }) => code !== 'EADDRNOTAVAIL');
  if (worse || problems.length < links.length) return worse?.message;
  return `${problems[0]?.message}; if the host has a new address, change "links" in ${DEFAULT_CONFIGURATION_PATH}`;
}

/** Tests an address by binding it, since one such as 127.0.0.2 can be local without being on an interface. */
function tryListen(listen: string): Promise<NodeJS.ErrnoException | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', resolve);
    server.listen({ host: hostOfAddress(listen), port: portOfAddress(listen) }, () =>
      server.close(() => resolve(undefined)),
    );
  });
}
