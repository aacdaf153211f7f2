/** The oldest and the newest release series on which a failover has run. A test compares them with the test record. */
export const TESTED_VERSIONS = {
  PostgreSQL: { oldest: '13', newest: '18' },
  MariaDB: { oldest: '10.11', newest: '11.8' },
  MySQL: { oldest: '8.0', newest: '9.7' },
  MongoDB: { oldest: '6.0', newest: '8.3' },
} as const;

export type ServerName = keyof typeof TESTED_VERSIONS;

/** Returns the release series of a version such as `11.8.9-MariaDB`, or undefined if it is no version. */
export function releaseSeries(server: ServerName, version: string): string | undefined {
  return (server === 'PostgreSQL' ? /^\d+/ : /^\d+\.\d+/).exec(version)?.[0];
}

/** Returns the note for `holdfast db check` if a version is outside the tested range. Such a server is still accepted. */
export function versionNotes(server: ServerName, version = ''): string[] {
  const { oldest, newest } = TESTED_VERSIONS[server];
  const series = releaseSeries(server, version);
  if (series === undefined || (rankOf(series) >= rankOf(oldest) && rankOf(series) <= rankOf(newest)))
    return [];
  return [`${server} ${series} is untested; the agent has been tested with ${oldest} to ${newest}`];
}

function rankOf(series: string): number {
  const [major = 0, minor = 0] = series.split('.').map(Number);
  return major * 1000 + minor;
}
