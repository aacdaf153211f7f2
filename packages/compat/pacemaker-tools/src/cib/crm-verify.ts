import { formatCib, formatXml, isXml, readConfiguration, readXml } from '@holdfast/formats';
import {
  type Configuration,
  ConfigurationFacts,
  cibHeader,
  HoldfastError,
  LIMITS,
  primitivesOf,
  validateConfiguration,
} from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, inputOf, type ToolResult } from '../command-call.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { cibDocument, getsOwnCopy, localCibDocument } from './cib-document.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['live-check', 'L'], value: 'none' },
  { names: ['xml-file', 'x'], value: 'text' },
  { names: ['xml-pipe', 'p'], value: 'none' },
  { names: ['xml-text', 'X'], value: 'text' },
  { names: ['save-xml', 'S'], value: 'text' },
  { names: ['output-as'], value: 'text' },
  { names: ['verbose', 'V'], value: 'none' },
  { names: ['quiet', 'Q'], value: 'none' },
];

/**
 * Implements `crm_verify`. Prints nothing for a valid configuration, as scripts expect. Errors are always printed,
 * warnings only with `-V`.
 * @param cluster needed only for `--live-check`
 */
export async function crmVerify(call: CommandCall, cluster?: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const text = await sourceOf(call, given, cluster);
  const { errors, warnings } = findingsIn(text);
  const file = given.get('save-xml');
  const isVerbose = given.has('verbose');
  const messages = [
    ...errors.map((each) => `error: ${each}\n`),
    ...(isVerbose ? warnings.map((each) => `warning: ${each}\n`) : []),
    ...(errors.length > 0 ? ['crm_verify: Errors found during check: config not valid\n'] : []),
    ...(errors.length > 0 && !isVerbose ? ['-V may provide more details\n'] : []),
  ];
  const answer = {
    code: errors.length > 0 ? EXIT.configuration : EXIT.ok,
    stdout: '',
    stderr: messages.join(''),
  };
  if (file === undefined) return answer;
  return { ...answer, stdout: documentOf(text), report: { file, everySeconds: 0, pidFile: '' } };
}

async function sourceOf(
  call: CommandCall,
  given: GivenOptions,
  cluster: Cluster | undefined,
): Promise<string> {
  switch (lastOf(given, ['live-check', 'xml-file', 'xml-pipe', 'xml-text'])) {
    case 'live-check':
      if (cluster)
        return formatXml(await (getsOwnCopy(call, cluster) ? localCibDocument : cibDocument)(cluster));
      throw new CommandFailure(EXIT.notConnected, 'Could not connect to the cluster');
    case 'xml-text':
      return given.get('xml-text') ?? '';
    case 'xml-pipe':
      return inputOf(call, '-');
    case 'xml-file':
      return fileText(call, given.get('xml-file') ?? '');
    default:
      throw new CommandFailure(EXIT.error, 'No configuration source specified: -L, -x FILE, -p or -X TEXT');
  }
}

/** Reads the input file. If it is unreadable, exits with 1 instead of 66, as Pacemaker's `crm_verify` does. */
function fileText(call: CommandCall, path: string): string {
  try {
    return inputOf(call, path);
  } catch (error) {
    if (error instanceof CommandFailure) throw new CommandFailure(EXIT.error, error.message);
    throw error;
  }
}

interface Findings {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

/** Validates a configuration. @throws CommandFailure for XML whose root is not `cib` */
function findingsIn(text: string): Findings {
  const messages: string[] = [];
  const notes: string[] = [];
  try {
    if (isXml(text) && readXml(text).name !== 'cib')
      throw new CommandFailure(
        EXIT.protocol,
        'Only a complete CIB can be verified: the root element must be <cib>',
      );
    const configuration = readConfiguration(text, {
      onStructure: (problem) => {
        if (messages.length < LIMITS.reportedProblems) messages.push(problem);
      },
      onNote: (note) => notes.push(note),
    });
    const { errors, warnings } = validateConfiguration(configuration);
    return {
      errors: [...messages, ...errors.map(({ problem }) => problem), ...fencingErrors(configuration)],
      warnings: [...notes, ...warnings.map(({ problem }) => problem)],
    };
  } catch (error) {
    if (error instanceof HoldfastError) return { errors: [error.message], warnings: [] };
    throw error;
  }
}

/** Reports fencing that is enabled without a fence device. Deployment scripts rely on this check. */
function fencingErrors(configuration: Configuration): string[] {
  const { resources, templates } = configuration;
  const isFencing = new ConfigurationFacts(configuration).value('fencing-enabled');
  const classOf = (name: string | undefined) => templates.find(({ id }) => id === name)?.class;
  const isDevice = resources
    .flatMap(primitivesOf)
    .some((each) => (each.class ?? classOf(each.template)) === 'stonith');
  if (!isFencing || isDevice) return [];
  return ['fencing is enabled, but no fence device is configured: add one, or set stonith-enabled=false'];
}

/** Returns the input as CIB XML, converting it from crm syntax if necessary. */
function documentOf(text: string): string {
  if (isXml(text)) return formatXml(readXml(text));
  const header = cibHeader();
  return formatCib({ header, configuration: readConfiguration(text), status: { nodes: [], tickets: [] } });
}
