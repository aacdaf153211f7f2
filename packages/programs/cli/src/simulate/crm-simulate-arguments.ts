import type { SimulationRequest } from '@holdfast/admin';
import { CommandFailure, EXIT, HelpRequested, type OptionRule, readOptions } from '@holdfast/pacemaker-tools';
import { parseOperationSpec } from '@holdfast/what-if';
import { CRM_SIMULATE_OPTIONS, crmSimulateHelp, HELP_OPTIONS } from './crm-simulate-options.ts';

/** An unknown output format, which Pacemaker reports without the program name. */
export class OutputFormatFailure extends CommandFailure {}

/** A parsed `crm_simulate` invocation: help, version, profiling of a directory, or a simulation. */
export type CrmSimulateCall =
  | { readonly kind: 'help'; readonly text: string }
  | { readonly kind: 'version' }
  | { readonly kind: 'profile'; readonly path: string; readonly repeat: number }
  | {
      readonly kind: 'simulate';
      readonly request: SimulationRequest;
      readonly form: 'text' | 'xml' | 'none';
      readonly outputPath?: string;
      /** Whether to store the result in the input file. */
      readonly inPlace: boolean;
      /** Whether to print warnings about the input. */
      readonly verbose: boolean;
    };

/** Parses the arguments of Pacemaker's `crm_simulate`. @throws CommandFailure */
export function parseCrmSimulate(argv: readonly string[]): CrmSimulateCall {
  const values = collect(argv);
  const last = (name: string): string | undefined => values.get(name)?.at(-1);
  for (const [name, groups] of HELP_OPTIONS)
    if (values.has(name)) return { kind: 'help', text: crmSimulateHelp(groups) };
  if (values.has('version')) return { kind: 'version' };
  const form = last('output-as') ?? 'text';
  if (form !== 'text' && form !== 'xml' && form !== 'none')
    throw new OutputFormatFailure(
      EXIT.noSuchObject,
      `Error creating output format ${form}: Unknown output format`,
    );
  const repeat = integerOption('N', last('repeat'), 1);
  const profile = last('profile');
  if (profile !== undefined) return { kind: 'profile', path: profile, repeat };
  const outputPath = last('output-to');
  return {
    kind: 'simulate',
    request: requestOf(values),
    form,
    ...(outputPath === undefined || outputPath === '-' ? {} : { outputPath }),
    inPlace: values.has('in-place'),
    verbose: values.has('verbose'),
  };
}

type Values = ReadonlyMap<string, readonly string[]>;

function requestOf(values: Values): SimulationRequest {
  const last = (name: string): string | undefined => values.get(name)?.at(-1);
  const all = (name: string): readonly string[] => values.get(name) ?? [];
  const simulate = values.has('simulate') || values.has('in-place');
  // Requesting scores or a graph file implies `--run`.
  const causes = ['run', 'save-graph', 'save-dotfile', 'show-scores', 'show-utilization'];
  const wantsGraph = causes.some((name) => values.has(name));
  return {
    input: inputOf(values),
    run: simulate || wantsGraph,
    simulate,
    quiet: values.has('quiet'),
    scores: values.has('show-scores'),
    utilization: values.has('show-utilization'),
    attributes: values.has('show-attrs'),
    failCounts: values.has('show-failcounts'),
    ...(values.has('text-fancy') ? { fancy: true } : {}),
    allActions: values.has('all-actions'),
    now: last('set-datetime'),
    events: eventsOf(values),
    // A malformed operation spec can never match an action, so it is ignored.
    failures: all('op-fail').filter((text) => parseOperationSpec(text) !== undefined),
    save: {
      dot: last('save-dotfile'),
      graph: last('save-graph'),
      input: last('save-input'),
      output: last('save-output'),
    },
  };
}

function eventsOf(values: Values): SimulationRequest['events'] {
  const all = (name: string): readonly string[] => values.get(name) ?? [];
  const quorum = values.get('quorum')?.at(-1);
  const watchdog = values.get('watchdog')?.at(-1);
  return {
    quorum,
    watchdog,
    nodesUp: all('node-up'),
    nodesDown: all('node-down'),
    nodesFail: all('node-fail'),
    ticketsGranted: all('ticket-grant'),
    ticketsRevoked: all('ticket-revoke'),
    ticketsStandby: all('ticket-standby'),
    ticketsActivated: all('ticket-activate'),
    operations: all('op-inject'),
  };
}

/** Selects the input: the last `--xml-file`, else standard input for `--xml-pipe`, else the live cluster. */
function inputOf(values: Values): SimulationRequest['input'] {
  const path = values.get('xml-file')?.at(-1);
  if (path !== undefined) return { kind: 'file', path };
  return values.has('xml-pipe') ? { kind: 'file', path: '-' } : { kind: 'live' };
}

function integerOption(short: string, text: string | undefined, fallback: number): number {
  if (text === undefined) return fallback;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new CommandFailure(EXIT.usage, `Cannot parse integer value “${text}” for -${short}`);
}

/** Maps each long option name to its values, with '' for an option that takes none. Ignores other arguments. */
function collect(argv: readonly string[]): Map<string, string[]> {
  const rules = CRM_SIMULATE_OPTIONS.map(
    ({ long, short, value }): OptionRule => ({
      names: short ? [long, short] : [long],
      value: value ? 'text' : 'none',
    }),
  );
  for (const name of HELP_OPTIONS.keys())
    rules.push({ names: name === 'help' ? [name, 'h'] : [name], value: 'none' });
  const values = new Map<string, string[]>();
  try {
    readOptions(argv, rules, (name, value) => values.set(name, [...(values.get(name) ?? []), value]));
  } catch (error) {
    if (!(error instanceof HelpRequested)) throw error;
    values.set('help', ['']);
  }
  return values;
}
