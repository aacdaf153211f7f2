const PROPERTIES = [
  'LoadState',
  'ActiveState',
  'SubState',
  'Job',
  'Type',
  'RemainAfterExit',
  'MainPID',
  'ControlGroup',
  'DropInPaths',
  'FragmentPath',
  'UnitFileState',
  'ExecStart',
  'ConditionResult',
  'ConditionTimestampMonotonic',
  'Result',
  'ExecMainCode',
  'ExecMainStatus',
  'InvocationID',
  'ConsistsOf',
  'PartOf',
  'Wants',
  'WantedBy',
  'Requires',
  'BindsTo',
  'TriggeredBy',
  'Triggers',
  'RequiredBy',
  'BoundBy',
  'Persistent',
  'TimersCalendar',
  'ActiveEnterTimestampMonotonic',
  'ExecStartPre',
  'User',
  'Group',
  'DynamicUser',
  'Environment',
  'EnvironmentFiles',
  'WorkingDirectory',
  'RootDirectory',
  'RootImage',
  'BindPaths',
  'BindReadOnlyPaths',
  'StateDirectory',
  'CacheDirectory',
  'LogsDirectory',
  'Where',
  'TimeoutStopUSec',
  'SendSIGKILL',
] as const;

type Property = (typeof PROPERTIES)[number];

/** A unit as systemd has shown it. org.freedesktop.systemd1(5) describes the properties; one that it lacks is empty. */
export type UnitProperties = { readonly name: string } & Readonly<Record<Property, string>>;

/** Returns the arguments with which systemctl prints the properties of units. */
export function showArguments(names: readonly string[]): string[] {
  return ['show', `--property=${PROPERTIES.join(',')}`, '--no-pager', '--', ...names];
}

/** Parses the output for `showArguments(names)`. Returns undefined unless it has the state of every unit. */
export function parseUnits(names: readonly string[], output: string): UnitProperties[] | undefined {
  const paragraphs = output.split('\n\n').filter((each) => each.trim() !== '');
  if (paragraphs.length !== names.length) return undefined;
  const units = names.map((name, at) => parseUnit(name, paragraphs[at] ?? ''));
  return units.every(({ ActiveState }) => ActiveState !== '') ? units : undefined;
}

function parseUnit(name: string, paragraph: string): UnitProperties {
  const shown = new Map<string, string>();
  for (const line of paragraph.split('\n')) {
    const at = line.indexOf('=');
    const [key, value] = [line.slice(0, at), line.slice(at + 1)];
    // A property such as ExecStart has one line for each of its values.
    shown.set(key, shown.has(key) ? `${shown.get(key)}\n${value}` : value);
  }
  const values = Object.fromEntries(PROPERTIES.map((key) => [key, shown.get(key) ?? '']));
  return { name, ...(values as Record<Property, string>) };
}

/** Splits a list of units. systemctl quotes a name that contains a backslash, as a shell would need it. */
export function unitsIn(list: string): string[] {
  const names = list.split(' ').filter((each) => each !== '');
  return names.map((each) => (each.startsWith('"') ? each.slice(1, -1).replaceAll('\\\\', '\\') : each));
}

/** Returns the units that a start of this one starts too. */
export function startedNames({ Wants, Requires, BindsTo }: UnitProperties): string[] {
  return [Wants, Requires, BindsTo].flatMap(unitsIn);
}

/** Whether systemd considers the unit stopped. Its processes may still be running. */
export function isDown({ ActiveState }: UnitProperties): boolean {
  return ActiveState === 'inactive' || ActiveState === 'failed';
}

/** Whether systemd is starting or stopping the unit, or is about to. */
export function hasJob({ Job }: UnitProperties): boolean {
  return Number(Job) > 0;
}

/** Whether the service has exited by itself, and systemd is cleaning up after it. That may take minutes. */
export function isEnding(unit: UnitProperties): boolean {
  return unit.ActiveState === 'deactivating' && !hasJob(unit);
}

const SPAN_UNITS_MS: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
};

/** Returns how long systemd waits before it kills a service. Days and more count as no limit. */
export function stopTimeoutMsOf({ TimeoutStopUSec }: UnitProperties): number {
  const parts = TimeoutStopUSec.split(' ').map((each) => {
    const [, count, unit = ''] = /^([\d.]+)([a-z]+)$/.exec(each) ?? [];
    return Number(count) * (SPAN_UNITS_MS[unit] ?? Number.NaN);
  });
  return parts.reduce((sum, each) => sum + each) || Number.POSITIVE_INFINITY;
}
