/** The reference's version whose commands and alerts these follow; agents choose between forms by it. */
export const PACEMAKER_VERSION = '2.1.5';

/** One call of a command. */
export interface CommandCall {
  /** Its name, as in `crm_attribute`. */
  readonly program: string;
  readonly args: readonly string[];
  /** Variables of the caller's environment that the commands look at. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /**
   * Reads a file of the caller, or with `-` its standard input. Absent: the daemon answers, which reads neither.
   * @throws Error
   */
  readonly readInput?: (path: string) => string;
  /** Copies of the configuration that the caller has in files. Absent: the daemon answers. */
  readonly copies?: ConfigurationCopies;
}

/** Copies of the configuration, by their names. Each function throws an Error that says what is wrong. */
export interface ConfigurationCopies {
  path(name: string): string;
  read(name: string): string;
  /** @param isReplaced false: refuse where there is one of that name */
  write(name: string, text: string, isReplaced: boolean): void;
  remove(name: string): void;
}

/** Answer that the caller gets. Texts end with a line break or are empty. */
export interface CommandAnswer {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The caller writes a file instead of standard output, and calls again for what belongs there. */
  readonly report?: Report;
  /** The same call is to be answered by a process of its own: it needs what the daemon does not read. */
  readonly apart?: true;
}

/** A file with the state of the cluster. */
export interface Report {
  readonly file: string;
  /** 0: once, else again and again by a process that stays. */
  readonly everySeconds: number;
  /** Gets the number of that process; empty: nobody wants it. */
  readonly pidFile: string;
}

/** Exit codes of the reference's tools, which agents look at. */
export const EXIT = {
  ok: 0,
  error: 1,
  invalidParameter: 2,
  unimplemented: 3,
  notAllowed: 4,
  usage: 64,
  data: 65,
  noInput: 66,
  software: 70,
  cannotCreate: 73,
  noSuchHost: 68,
  protocol: 76,
  config: 78,
  disconnected: 102,
  outdated: 103,
  noSuchObject: 105,
  unsafe: 107,
  exists: 108,
  expired: 110,
  notYetInEffect: 111,
  timeout: 124,
} as const;

/** Ends a command with a message for standard error. */
export class CommandFailure extends Error {
  readonly code: number;
  /** Told on standard output all the same. */
  readonly stdout: string;

  constructor(code: number, message: string, stdout = '') {
    super(message);
    this.code = code;
    this.stdout = stdout;
  }
}

/** A file that an option names, or standard input (`-`). */
export function inputOf({ readInput }: CommandCall, path: string): string {
  try {
    if (!readInput) throw new Error('the daemon reads no files');
    return readInput(path);
  } catch (error) {
    throw new CommandFailure(EXIT.noInput, `Could not read ${path}: ${(error as Error).message}`);
  }
}

/** Ends a command with a text on how it is used. */
export class HelpAsked extends Error {}

/** The answer to a call that has ended with an error. */
export function failedAnswer(program: string, error: unknown): CommandAnswer {
  if (error instanceof HelpAsked)
    return say(`Usage:\n  ${program} [OPTION]...\n\nOptions:\n${error.message}`);
  const { code, stdout } = error instanceof CommandFailure ? error : { code: EXIT.error, stdout: '' };
  return { code, stdout, stderr: `${program}: ${(error as Error).message}\n` };
}

/** An answer on standard output. */
export function say(stdout: string): CommandAnswer {
  return { code: EXIT.ok, stdout, stderr: '' };
}
