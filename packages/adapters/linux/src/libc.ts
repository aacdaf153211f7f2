import { createRequire } from 'node:module';

/** A function of the C library. */
export interface CFunction {
  (...values: readonly unknown[]): number;
  /** Runs the function in a thread of the pool. */
  async(...values: readonly [...unknown[], (error: Error | null, result: number) => void]): void;
}

interface Koffi {
  load(path: null): { func(declaration: string): CFunction };
  struct(name: string, members: Readonly<Record<string, string>>): unknown;
  errno(): number;
}

let loaded: { readonly koffi: Koffi; readonly libc: ReturnType<Koffi['load']> } | undefined;

/** Loading takes about 50 ms, which a process that never calls the C library should not pay. */
function load(): NonNullable<typeof loaded> {
  if (loaded === undefined) {
    const koffi = createRequire(import.meta.url)('koffi') as Koffi;
    loaded = { koffi, libc: koffi.load(null) };
  }
  return loaded;
}

/** Returns the function with a declaration such as `int flock(int, int)`. Throws if it cannot be loaded. */
export function cFunction(declaration: string): CFunction {
  return load().libc.func(declaration);
}

/** Declares a structure that later declarations can name. */
export function declareStruct(name: string, members: Readonly<Record<string, string>>): void {
  load().koffi.struct(name, members);
}

/** Returns the error number that the last call has left. */
export function errno(): number {
  return load().koffi.errno();
}
