/**
 * Places on loopback by the number of this process: test files run beside each other, and so do suites of several
 * checkouts.
 */
const OWN = process.pid;

/** Differs between the files of one suite that run at once, which the remainders of their process ids need not. */
const SLOT = Number(process.env.VITEST_POOL_ID ?? 0) % 4;

/** From here on 20 ports are this test file's own; below those that Linux gives to whoever asks for any. */
export const OWN_PORT = 18_000 + ((OWN % 175) * 4 + SLOT) * 20;

let given = 0;

/** The next `HOST:PORT` for a daemon of this test file. */
export function ownAddress(): string {
  given += 1;
  // 127.0 is where development clusters look for theirs.
  return `127.${1 + (OWN % 250)}.${Math.floor(OWN / 250) % 250}.${given}:17460`;
}
