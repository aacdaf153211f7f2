/* The PostgreSQL agent does long work in jobs, which a `db` command begins and follows through the action `setup`. */

export type JobName = 'backup' | 'restore' | 'upgrade-check' | 'upgrade' | 'analyze';

/** What the step `job` returns. A job has ended once it has a result or a problem. */
export interface JobState<Result = unknown> {
  /** Identifies the request. A command that finds another key knows that its job was replaced. */
  readonly key: string;
  /** When the state was written, in epoch milliseconds. */
  readonly atMs: number;
  /** What the job is doing, for people. */
  readonly progress?: string;
  /** How far it has got with that. */
  readonly detail?: string;
  /** The job goes on once the primary has been shut down. */
  readonly awaitsShutdown?: true;
  readonly result?: Result;
  readonly problem?: string;
}

/** A data directory that lies ready beside the present one. It takes its place once the replication record names it. */
export interface StagedData {
  /** The record's `shutdown` for this data. */
  readonly shutdown: string;
  /** Its position, as `dataPositionToText` writes it. */
  readonly position: string;
  readonly system: string;
  readonly timeline: number;
}

/** The result of the job `restore`. */
export interface RestoredData extends StagedData {
  /** The data that clients have last seen. Its `system` is empty if there never was a primary. */
  readonly replaces: { readonly system: string; readonly timeline: number };
  /** The time of the last commit that the recovery has replayed, if it has replayed one. */
  readonly lastCommit?: string;
  /** The number of transaction IDs that the present data has used beyond these. Absent if that is unknown. */
  readonly laterTransactions?: number;
  /** Whether the application's logins have their earlier passwords, because the present server did not answer. */
  readonly hasOldLogins?: boolean;
}

/** What the step `versions` finds on a node. */
export interface NodeVersions {
  /** The major version of the data, and the newest one that is installed. */
  readonly present: string | undefined;
  readonly newest: string | undefined;
  /** The full version of the programs for that data. */
  readonly installed: string | undefined;
  /** Whether the server runs a program that has been replaced. */
  readonly isReplaced: boolean;
}

/** What the step `check-upgrade` finds on a node. */
export interface UpgradeSurvey {
  /** The data directory of the new version. */
  readonly directory: string;
}

/** The result of the job `upgrade-check`. */
export interface UpgradeCheck {
  /** The libraries that the catalogs and the settings name. */
  readonly libraries: readonly string[];
  readonly bytes: number;
  /** The expected duration of one copy of the data, and of the conversion of its catalogs. */
  readonly copyMs: number;
  readonly conversionMs: number;
}

/** The result of the job `upgrade`. */
export interface UpgradedData extends StagedData {
  /** The shutdown of the former version's data from which it was made. */
  readonly sourceShutdown: string;
}

/** What the step `check-backups` finds. */
export interface BackupSurvey {
  /** The server's `archive_command`, whether or not archiving is on. */
  readonly command: string;
  /** Whether the repository is prepared for this database, for another one, or for none. */
  readonly stanza: 'own' | 'other' | 'none';
  /** The number of this database's backups. */
  readonly backups: number;
}

/** Splits an `archive_command` of pgBackRest into the program and the options that select the repository. */
export function pgbackrestIn(
  command: string,
): { readonly program: string; readonly options: string[] } | undefined {
  const program = /(?:^|\s)(\S*pgbackrest)\s/.exec(command)?.[1];
  const found = command.matchAll(
    /--(stanza|repo\d*-path|config(?:-path|-include-path)?)[= ]["']?([^\s"']+)/g,
  );
  return program === undefined
    ? undefined
    : { program, options: [...found].map(([, name, value]) => `--${name}=${value}`) };
}
