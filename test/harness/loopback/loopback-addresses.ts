/** Loopback addresses and ports derive from the PID, because test files and checkouts run concurrently. */
const OWN = process.pid;

/** The worker slot. Unlike the PID modulo a number, it differs between concurrent files of one suite. */
const SLOT = Number(process.env.VITEST_POOL_ID ?? 0) % 4;

/** The first of 20 ports reserved for this test file, below Linux's ephemeral port range. */
export const OWN_PORT = 18_000 + ((OWN % 175) * 4 + SLOT) * 20;

let given = 0;

/** Returns the next `HOST:PORT` for a daemon of this test file. */
export function ownAddress(): string {
  given += 1;
  // Development clusters take their addresses from 127.0.0.0/16, so avoid that range.
  return `127.${1 + (OWN % 250)}.${Math.floor(OWN / 250) % 250}.${given}:17460`;
}
