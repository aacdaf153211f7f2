/** Splits the parameter `settings` or `hba` of a database at line ends and at semicolons outside quotes. */
export function sharedEntriesIn(text: string): string[] {
  const entries = text.match(/(?:'[^'\n\r]*'|"[^"\n\r]*"|[^;\n\r])+/g) ?? [];
  return entries.map((each) => each.trim()).filter((each) => each !== '');
}

/** Parses `NAME=VALUE`, whose value may be in single quotes. Returns undefined for any other text. */
export function parseSharedSetting(entry: string): readonly [name: string, value: string] | undefined {
  const [, name, value = ''] = /^\s*([a-z_][\w.]*)\s*=\s*([^\n\r\0]*?)\s*$/i.exec(entry) ?? [];
  const quoted = /^'((?:[^']|'')*)'$/.exec(value)?.[1]?.replaceAll("''", "'");
  return name === undefined ? undefined : [name.toLowerCase(), quoted ?? value];
}

/** Reads the parameter `settings`, without its malformed entries. */
export function sharedSettingsIn(text: string): Map<string, string> {
  return new Map(
    sharedEntriesIn(text)
      .map(parseSharedSetting)
      .filter((each) => each !== undefined),
  );
}

/** Formats settings as the parameter `settings`. */
export function formatSharedSettings(settings: Iterable<readonly [name: string, value: string]>): string {
  const quote = (value: string) => (/^[\w.,/-]+$/.test(value) ? value : `'${value.replaceAll("'", "''")}'`);
  return [...settings].map(([name, value]) => `${name}=${quote(value)}`).join('; ');
}

/** What the step `survey` of a database agent's action `setup` has found on one node. */
export interface HostSurvey {
  readonly directory: string;
  /** The major version of the data, or else of the programs. */
  readonly series: string;
  readonly port: string;
  /** `unused`: a database in which nothing was ever created, such as that of Debian's package. */
  readonly data: 'empty' | 'unused' | 'database';
  /** Identifies a database and its replicas. */
  readonly system?: string;
  readonly isReplica: boolean;
  readonly isRunning: boolean;
  /** The configuration that lies outside the data directory, and so is not copied to a replica. */
  readonly own?: {
    readonly settings: readonly (readonly [name: string, value: string])[];
    readonly rules: readonly string[];
    /** The records of pg_ident.conf. */
    readonly userMaps?: readonly string[];
  };
}

/** A login of the application, as the steps `login` and `next-login` of that action return it. */
export interface ApplicationLogin {
  /** The name of the database, and of the role that owns it. */
  readonly database: string;
  readonly login: string;
  readonly port: string;
  /** Whether the step has given it the password. */
  readonly isNew: boolean;
}

/** A login as a superuser, as the step `admin-login` of that action returns it. */
export interface AdminLogin {
  /** The environment variables of libpq, with the password. */
  readonly environment: Readonly<Record<string, string>>;
}
