import { EXIT as COMMON_EXIT } from '@holdfast/model';

export { PACEMAKER_VERSION } from '@holdfast/model';

/** One invocation of a tool. */
export interface CommandCall {
  /** Name of the tool, such as `crm_attribute`. */
  readonly program: string;
  readonly args: readonly string[];
  /** The caller's environment variables that the tools use. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Reads one of the caller's files, or standard input for `-`. Absent in the daemon. @throws Error */
  readonly readInput?: (path: string) => string;
  /** The caller's shadow CIB files. Absent in the daemon. */
  readonly shadows?: ShadowCibStore;
}

/** Returns whether a resource agent or a handler of DRBD makes the call. */
export function isFromAgent({ environment }: CommandCall): boolean {
  return Boolean(environment.OCF_RESOURCE_INSTANCE || environment.DRBD_RESOURCE);
}

/** Storage for shadow CIBs, by name. Each method throws a descriptive Error on failure. */
export interface ShadowCibStore {
  path(name: string): string;
  read(name: string): string;
  /** @param isReplaced whether to overwrite an existing shadow CIB instead of failing */
  write(name: string, text: string, isReplaced: boolean): void;
  remove(name: string): void;
}

/** The exit code and output of a tool. Each output is empty or ends with a newline. */
export interface ToolResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Instructs the caller to write the output to a file. The caller repeats the call to obtain the content. */
  readonly report?: OutputFile;
  /** Set by the daemon if the call must be repeated in the CLI process, for example to read files. */
  readonly apart?: true;
  /** Whether the output may contain secrets, so that a file which receives it must be private. */
  readonly isPrivate?: true;
}

/** A file to which the caller writes a tool's output. */
export interface OutputFile {
  readonly file: string;
  /** Interval at which a background process rewrites the file. 0 writes it once. */
  readonly everySeconds: number;
  /** File for the PID of the background process, or empty for none. */
  readonly pidFile: string;
}

/** Exit codes of Pacemaker's tools (`CRM_EX_*`), on which agents depend. */
export const EXIT = {
  ...COMMON_EXIT,
  invalidParameter: 2,
  unimplemented: 3,
  notAllowed: 4,
  software: 70,
  cannotCreate: 73,
  noSuchHost: 68,
  protocol: 76,
  outdated: 103,
  expired: 110,
  notYetInEffect: 111,
} as const;

/** Aborts a tool with an exit code and a message for standard error. */
export class CommandFailure extends Error {
  readonly code: number;
  /** Printed on standard output despite the failure. */
  readonly stdout: string;

  constructor(code: number, message: string, stdout = '') {
    super(message);
    this.code = code;
    this.stdout = stdout;
  }
}

/** Reads the file that an option names, or standard input for `-`. */
export function inputOf({ readInput }: CommandCall, path: string): string {
  try {
    if (!readInput) throw new Error('the daemon cannot read files on behalf of a command');
    return readInput(path);
  } catch (error) {
    throw new CommandFailure(EXIT.noInput, `Could not read ${path}: ${(error as Error).message}`);
  }
}

/** Aborts a tool to print its usage. */
export class HelpRequested extends Error {}

/** Converts an error thrown by a tool to its result. */
export function errorResult(program: string, error: unknown): ToolResult {
  if (error instanceof HelpRequested)
    return succeed(`Usage:\n  ${program} [OPTION]...\n\nOptions:\n${error.message}`);
  const { code, stdout } = error instanceof CommandFailure ? error : { code: EXIT.error, stdout: '' };
  return { code, stdout, stderr: `${program}: ${(error as Error).message}\n` };
}

/** Returns a successful result with the given standard output. */
export function succeed(stdout: string): ToolResult {
  return { code: EXIT.ok, stdout, stderr: '' };
}
