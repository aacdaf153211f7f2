import { join } from 'node:path';
import { VIRTUAL_IP } from '../rack/rack.ts';
import { CLIENT_ADDRESS, type Switch } from '../rack/switch.ts';
import { pause, until } from '../timing.ts';

export const PING_INTERVAL_MS = 10;

/** A client that pings the virtual IP. Times are epoch milliseconds. */
interface Pinger {
  readonly replies: readonly { readonly sentMs: number; readonly atMs: number }[];
  /** Waits for the first reply to a ping that was sent at `sentMs` or later, and returns its time. */
  firstReply(sentMs: number): Promise<number>;
}

/** Runs `event` while a client pings. It begins after one to two seconds, at a random point between two heartbeats. */
export async function whilePinging<T>(network: Switch, event: (pinger: Pinger) => Promise<T>): Promise<T> {
  const replies: Pinger['replies'][number][] = [];
  const probe = join(import.meta.dirname, 'address_probe.py');
  const args = ['-S', probe, 'public', CLIENT_ADDRESS, VIRTUAL_IP, String(PING_INTERVAL_MS)];
  const child = network.followClient('python3', args, (line) => {
    const [atMs, kind, sentMs] = line.split(' ');
    if (kind === 'ping') replies.push({ sentMs: Number(sentMs), atMs: Number(atMs) });
  });
  const firstReply = (sinceMs: number) =>
    until('a reply from the virtual IP', 30_000, () => replies.find(({ sentMs }) => sentMs >= sinceMs)?.atMs);
  try {
    await firstReply(0);
    await pause(1000 + Math.random() * 1000);
    return await event({ replies, firstReply });
  } finally {
    child.kill('SIGKILL');
  }
}
