import { createRequire } from 'node:module';

/** An operating system user, local or from a directory service. */
export interface SystemUser {
  readonly name: string;
  /** The groups that list the user as a member. The primary group is included only if it lists the user too. */
  readonly groups: readonly string[];
}

interface AsyncFunction {
  async(...values: readonly unknown[]): void;
}
interface Koffi {
  struct(name: string, fields: Readonly<Record<string, string>>): unknown;
  load(path: null): { func(declaration: string): AsyncFunction };
}

/** A placeholder gid for getgrouplist(), which always returns the group that it is given. */
const NO_GROUP = 0xffff_ffff;
const MAX_GROUPS = 1024;
const BUFFER_BYTES = 65_536;
/** How long a lookup is cached, and so the longest delay until a group change takes effect. */
const CACHE_MS = 10_000;

/** Looks up users and groups through the C library, off the event loop as directory services can be slow. */
export class SystemUsers {
  readonly #cache = new Map<
    number,
    { readonly user: Promise<SystemUser | null>; readonly untilMs: number }
  >();
  #library: Readonly<Record<'getpwuid_r' | 'getgrgid_r' | 'getgrouplist', AsyncFunction>> | undefined;

  /** Returns the user with this uid, or null if there is none or the lookup fails. */
  find(uid: number): Promise<SystemUser | null> {
    const nowMs = performance.now();
    const known = this.#cache.get(uid);
    if (known && known.untilMs > nowMs) return known.user;
    const user = this.#lookUp(uid).catch(() => null);
    this.#cache.set(uid, { user, untilMs: nowMs + CACHE_MS });
    return user;
  }

  async #lookUp(uid: number): Promise<SystemUser | null> {
    this.#library ??= loadLibrary();
    const { getpwuid_r, getgrgid_r, getgrouplist } = this.#library;
    const entry: { name?: string } = {};
    await call(getpwuid_r, uid, entry, Buffer.alloc(BUFFER_BYTES), BUFFER_BYTES, [null]);
    if (entry.name === undefined || entry.name === null) return null;
    const ids = new Uint32Array(MAX_GROUPS);
    const count = [MAX_GROUPS];
    await call(getgrouplist, entry.name, NO_GROUP, ids, count);
    const groups: string[] = [];
    for (const id of ids.slice(0, Math.min(count[0] ?? 0, MAX_GROUPS))) {
      const group: { name?: string } = {};
      if (id !== NO_GROUP)
        await call(getgrgid_r, id, group, Buffer.alloc(BUFFER_BYTES), BUFFER_BYTES, [null]);
      if (typeof group.name === 'string') groups.push(group.name);
    }
    return { name: entry.name, groups };
  }
}

function loadLibrary() {
  const koffi = createRequire(import.meta.url)('koffi') as Koffi;
  const ids = { uid: 'uint32_t', gid: 'uint32_t' };
  koffi.struct('holdfast_passwd', {
    name: 'char *',
    password: 'char *',
    ...ids,
    comment: 'char *',
    home: 'char *',
    shell: 'char *',
  });
  koffi.struct('holdfast_group', { name: 'char *', password: 'char *', gid: 'uint32_t', members: 'void *' });
  const library = koffi.load(null);
  const found = 'uint8_t *, size_t, _Out_ void **';
  return {
    getpwuid_r: library.func(`int getpwuid_r(uint32_t, _Out_ holdfast_passwd *, ${found})`),
    getgrgid_r: library.func(`int getgrgid_r(uint32_t, _Out_ holdfast_group *, ${found})`),
    getgrouplist: library.func('int getgrouplist(const char *, uint32_t, _Out_ uint32_t *, _Inout_ int *)'),
  };
}

function call(wanted: AsyncFunction, ...values: readonly unknown[]): Promise<unknown> {
  return new Promise((resolve, reject) => {
    wanted.async(...values, (error: unknown, result: unknown) => (error ? reject(error) : resolve(result)));
  });
}
