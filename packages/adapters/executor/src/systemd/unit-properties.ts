/** systemctl prints each value of these properties on one line, whatever the unit's file contains. */
const PROPERTIES = [
  'Names',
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
  'SourcePath',
  'ConditionResult',
  'ConditionTimestampMonotonic',
  'Result',
  'ExecMainCode',
  'ExecMainStatus',
  'InvocationID',
  'ConsistsOf',
  'PartOf',
  'BusName',
  'Wants',
  'Requires',
  'BindsTo',
  'Triggers',
  'WantedBy',
  'RequiredBy',
  'BoundBy',
  'UpheldBy',
  'TriggeredBy',
  'Accept',
  'RefuseManualStop',
  'Persistent',
  'TimersCalendar',
  'ActiveEnterTimestampMonotonic',
  'User',
  'Group',
  'SupplementaryGroups',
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
  'TimeoutUSec',
  'SendSIGKILL',
] as const;

/** systemctl prints the arguments of commands unescaped, so they can look like any other part of its output. */
const COMMANDS = ['ExecStartPre', 'ExecStart'] as const;
const COMMAND_START = /^(ExecStart(?:Pre)?)=(\{ path=.*)$/s;

type Property = (typeof PROPERTIES | typeof COMMANDS)[number];

/** Runs systemctl without side effects, and returns its standard output; empty if it fails or is too slow. */
export type SystemctlQuery = (args: readonly string[]) => Promise<string>;

/**
 * A unit as systemd has shown it. org.freedesktop.systemd1(5) describes the properties; one that it lacks is empty.
 * `name` is its `Id`, even if it was asked for by an alias.
 */
export type UnitProperties = { readonly name: string } & Readonly<Record<Property, string>>;

/**
 * Returns the properties of units in the order of their names, or undefined if systemd does not respond.
 * @param needsCommands whether to read the commands of a service, which takes another query
 */
export async function readProperties(
  query: SystemctlQuery,
  names: readonly string[],
  needsCommands: (unit: UnitProperties) => boolean = () => false,
): Promise<UnitProperties[] | undefined> {
  const paragraphs = paragraphsOf(await query(showArguments(['Id', ...PROPERTIES], names)));
  const units = names.map((name, at) => parseUnit(name, paragraphs[at] ?? ''));
  if (paragraphs.length !== names.length || units.some(({ ActiveState }) => ActiveState === ''))
    return undefined;
  const services = units.filter((each) => each.name.endsWith('.service') && needsCommands(each));
  const texts = await readCommands(
    query,
    services.map(({ name }) => name),
  );
  const textOf = new Map(services.map((each, at) => [each, texts?.[at]]));
  return texts && units.map((each) => ({ ...each, ...parseCommands(textOf.get(each) ?? '') }));
}

function showArguments(properties: readonly string[], names: readonly string[]): string[] {
  return ['show', `--property=${properties.join(',')}`, '--no-pager', '--', ...names];
}

function paragraphsOf(output: string): string[] {
  return output.split('\n\n').filter((each) => each.trim() !== '');
}

/** Returns what systemctl prints about the commands of each service. */
async function readCommands(query: SystemctlQuery, names: readonly string[]): Promise<string[] | undefined> {
  if (names.length === 0) return [];
  // With `Id`, a service without commands has a paragraph too. An empty line in a command can thus only add paragraphs.
  const output = await query(showArguments(['Id', ...COMMANDS], names));
  if (output === '') return undefined;
  const paragraphs = names.length === 1 ? [output] : paragraphsOf(output);
  if (paragraphs.length === names.length) return paragraphs;
  const half = names.length >> 1;
  const first = await readCommands(query, names.slice(0, half));
  const second = first && (await readCommands(query, names.slice(half)));
  return second && [...first, ...second];
}

function parseUnit(name: string, paragraph: string): UnitProperties {
  const shown = new Map<string, string>();
  for (const line of paragraph.split('\n')) {
    const at = line.indexOf('=');
    const [key, value] = [line.slice(0, at), line.slice(at + 1)];
    // A property such as EnvironmentFiles has one line for each of its values.
    shown.set(key, shown.has(key) ? `${shown.get(key)}\n${value}` : value);
  }
  const values = Object.fromEntries(PROPERTIES.map((key) => [key, shown.get(key) ?? '']));
  return { name: shown.get('Id') ?? name, ...(values as Record<Property, string>), ...parseCommands('') };
}

/** Returns one line for each command. A line break in an argument becomes a space. */
function parseCommands(text: string): Pick<UnitProperties, (typeof COMMANDS)[number]> {
  const commands: { readonly key: string; line: string }[] = [];
  for (const line of text.trimEnd().split('\n')) {
    const [, key, value = ''] = COMMAND_START.exec(line) ?? [];
    const last = commands.at(-1);
    if (key !== undefined) commands.push({ key, line: value });
    else if (last) last.line += ` ${line}`;
  }
  const linesOf = (name: string) =>
    commands.flatMap(({ key, line }) => (key === name ? line : [])).join('\n');
  return { ExecStartPre: linesOf('ExecStartPre'), ExecStart: linesOf('ExecStart') };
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

export function activeForMs({ ActiveEnterTimestampMonotonic }: UnitProperties): number {
  return Number(process.hrtime.bigint() / 1_000_000n) - Number(ActiveEnterTimestampMonotonic) / 1000;
}

const SPAN_UNITS_MS: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
};

/** Returns how long systemd waits before it kills the processes of a unit. Days and more count as no limit. */
export function stopTimeoutMsOf({ TimeoutStopUSec, TimeoutUSec }: UnitProperties): number {
  const span = TimeoutStopUSec || TimeoutUSec;
  // Other units have no processes.
  if (span === '') return 0;
  const parts = span.split(' ').map((each) => {
    const [, count, unit = ''] = /^([\d.]+)([a-z]+)$/.exec(each) ?? [];
    return Number(count) * (SPAN_UNITS_MS[unit] ?? Number.NaN);
  });
  return parts.reduce((sum, each) => sum + each) || Number.POSITIVE_INFINITY;
}
