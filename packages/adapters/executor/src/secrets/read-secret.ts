import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { type ParameterReference, resourceIdOf } from '@holdfast/model';

/** Where this host keeps the secrets that are not named by a path. */
export interface SecretDirectories {
  /** The daemon's systemd credentials. @default $CREDENTIALS_DIRECTORY */
  readonly credentials?: string;
  /** The files of Pacemaker's `cibsecret`. @default /var/lib/pacemaker/lrm/secrets */
  readonly cibsecret?: string;
}

/** A secret, or a sentence that names its file and says why it cannot be used. */
export type SecretRead =
  | {
      readonly value: string;
      readonly file: string;
      /** A sentence that says that other users have access to the file; undefined if they have none. */
      readonly exposure: string | undefined;
    }
  | { readonly problem: string };

/** Half of what Linux allows for one environment variable. */
const MAX_BYTES = 64 * 1024;
/** Write permission for the group, and read or write permission for others. */
const EXPOSING_MODE = 0o026;
/** A read on a dead network filesystem never returns its thread, and the store needs the pool's other two threads. */
const MAX_PARALLEL = 2;

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  ENOTDIR: 'does not exist',
  EACCES: 'cannot be read: permission denied',
};

const inFlight = new Map<string, Promise<SecretRead>>();
const waiting: (() => void)[] = [];
let reading = 0;

/** Reads the secret of a parameter. Never rejects. `owner` is the resource or instance that has the parameter. */
export async function readSecret(
  use: ParameterReference,
  options: SecretDirectories & { readonly owner: string | undefined; readonly timeoutMs?: number },
): Promise<SecretRead> {
  const file = fileOf(use, options.owner, options);
  if (typeof file !== 'string') return file;
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<SecretRead>((resolve) => {
    if (options.timeoutMs !== undefined)
      timer = setTimeout(resolve, options.timeoutMs, { problem: `reading ${file} timed out` });
  });
  const read = await Promise.race([use.reference.kind === 'lrm' ? readSigned(file) : readShared(file), late]);
  clearTimeout(timer);
  // The agent would take the rest of such a value for further variables.
  const isSplit = use.variable !== undefined && 'value' in read && /\s/.test(read.value);
  return isSplit ? { problem: `${file} contains white space, which a value in environment cannot` } : read;
}

function fileOf(
  { reference, parameter }: ParameterReference,
  owner: string | undefined,
  {
    credentials = process.env.CREDENTIALS_DIRECTORY,
    cibsecret = '/var/lib/pacemaker/lrm/secrets',
  }: SecretDirectories,
): string | { readonly problem: string } {
  if (reference.kind === 'file') return reference.path;
  if (reference.kind === 'credential')
    return credentials
      ? join(credentials, reference.name)
      : { problem: `the daemon has no systemd credential ${reference.name}` };
  if (owner === undefined) return { problem: 'lrm:// needs a configured resource' };
  // All instances of a clone share the files of its primitive.
  return join(cibsecret, resourceIdOf(owner), parameter);
}

/** Reads a file of `cibsecret`, which keeps the MD5 checksum of the value in a second file. */
async function readSigned(file: string): Promise<SecretRead> {
  const secret = await readShared(file);
  if ('problem' in secret) return secret;
  const sign = await readShared(`${file}.sign`);
  if ('problem' in sign) return sign;
  try {
    const isIntact = createHash('md5').update(secret.value).digest('hex') === sign.value.trim().toLowerCase();
    return isIntact ? secret : { problem: `${file} does not match the checksum in ${file}.sign` };
  } catch {
    return { problem: `${file} cannot be verified, because MD5 is disabled on this host` };
  }
}

/** Reads a file, or joins the read that is in progress, so that one hanging file occupies only one thread. */
function readShared(file: string): Promise<SecretRead> {
  const read = inFlight.get(file) ?? readInTurn(file).finally(() => inFlight.delete(file));
  inFlight.set(file, read);
  return read;
}

async function readInTurn(file: string): Promise<SecretRead> {
  if (reading >= MAX_PARALLEL) await new Promise<void>((resolve) => waiting.push(resolve));
  else reading++;
  try {
    return await readFile(file);
  } catch (error) {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException;
    return { problem: `${file} ${REASONS[code] ?? `cannot be read: ${code}`}` };
  } finally {
    const next = waiting.shift();
    if (next) next();
    else reading--;
  }
}

async function readFile(file: string): Promise<SecretRead> {
  // Without O_NONBLOCK, opening a FIFO waits for a writer.
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  try {
    const stats = await handle.stat();
    if (!stats.isFile()) return { problem: `${file} is not a regular file` };
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(MAX_BYTES + 1), 0, MAX_BYTES + 1, 0);
    if (bytesRead > MAX_BYTES) return { problem: `${file} is larger than ${MAX_BYTES / 1024} KiB` };
    const bytes = buffer.subarray(0, bytesRead);
    if (bytes.includes(0) || !isUtf8(bytes)) return { problem: `${file} is not UTF-8 text` };
    const value = new TextDecoder().decode(bytes).replace(/\r?\n$/, '');
    if (value === '') return { problem: `${file} is empty` };
    const exposure = `other users have access to ${file} (mode ${(stats.mode & 0o777).toString(8)})`;
    return { value, file, exposure: stats.mode & EXPOSING_MODE ? exposure : undefined };
  } finally {
    await handle.close();
  }
}
