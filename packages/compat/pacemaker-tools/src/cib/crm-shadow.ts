import { formatCib, formatXml, parseCib, readXml } from '@holdfast/formats';
import { CIB_SCHEMA, recordMarks, withoutRecords } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import {
  type CommandCall,
  CommandFailure,
  EXIT,
  type ShadowCibStore,
  succeed,
  type ToolResult,
} from '../command-call.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { cibDocument, findElement } from './cib-document.ts';
import { editCib } from './cib-edit.ts';
import { emptyCib } from './cibadmin.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['which', 'w'], value: 'none' },
  { names: ['display', 'p'], value: 'none' },
  { names: ['diff', 'd'], value: 'none' },
  { names: ['file', 'F'], value: 'none' },
  { names: ['create', 'c'], value: 'text' },
  { names: ['create-empty', 'e'], value: 'text' },
  { names: ['commit', 'C'], value: 'text' },
  { names: ['delete', 'D'], value: 'text' },
  { names: ['reset', 'r'], value: 'text' },
  { names: ['switch', 's'], value: 'text' },
  { names: ['force', 'f'], value: 'none' },
  { names: ['batch', 'b'], value: 'none' },
  { names: ['all', 'a'], value: 'none' },
  { names: ['validate-with', 'v'], value: 'text' },
  { names: ['verbose', 'V'], value: 'none' },
];
const QUERIES = ['which', 'display', 'diff', 'file'] as const;
const COMMANDS = ['create', 'create-empty', 'commit', 'delete', 'reset', 'switch'] as const;

const UNSET = `Please remember to unset the CIB_shadow variable by pasting the following into your shell:
  unset CIB_shadow
`;

/** Implements `crm_shadow`. It never starts a shell, but behaves as Pacemaker's does with `--batch`. */
export async function crmShadow(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const { shadows } = call;
  if (!shadows)
    throw new CommandFailure(EXIT.software, 'the daemon cannot read files on behalf of a command');
  const command = lastOf(given, [...QUERIES, ...COMMANDS]);
  if (command === undefined) throw new CommandFailure(EXIT.usage, 'Must specify a query or command option');
  if (command === 'which' || command === 'display' || command === 'diff' || command === 'file') {
    const active = call.environment.CIB_shadow;
    if (!active) throw new CommandFailure(EXIT.noSuchObject, 'No active shadow configuration defined');
    if (command === 'which') return succeed(`${active}\n`);
    if (command === 'file') return succeed(`${shadows.path(active)}\n`);
    const shadow = readShadow(shadows, active);
    return command === 'display'
      ? succeed(shadow)
      : difference(comparable(await liveCibText(cluster), cluster), comparable(shadow, cluster));
  }
  const name = given.get(command) ?? '';
  if ((command === 'commit' || command === 'delete') && !given.has('force')) {
    const problem =
      'The supplied command is considered dangerous.  To prevent accidental destruction of the cluster, ';
    throw new CommandFailure(EXIT.usage, `${problem}the --force flag is required in order to proceed.`);
  }
  switch (command) {
    case 'delete':
      shadows.remove(name);
      return succeed(UNSET);
    case 'commit': {
      const text = configurationIn(readShadow(shadows, name));
      return { ...(await editCib(cluster, { command: 'replace', given: new Map(), text })), stdout: UNSET };
    }
    case 'switch':
      readShadow(shadows, name);
      return succeed(activationHint('To switch to the named shadow instance, paste', name));
    default: {
      if (command === 'reset') readShadow(shadows, name);
      write(shadows, name, await textFor(command, given, cluster), given.has('force') || command === 'reset');
      const schema = given.get('validate-with') ?? CIB_SCHEMA;
      const made = command === 'create-empty' ? `Created new ${schema} configuration\n` : '';
      return succeed(
        made + activationHint('A new shadow instance was created.  To begin using it paste', name),
      );
    }
  }
}

/** Reads a shadow CIB. @throws CommandFailure if it does not exist */
function readShadow(shadows: ShadowCibStore, name: string): string {
  try {
    return shadows.read(name);
  } catch (error) {
    const message = `Could not access shadow instance '${name}': ${(error as Error).message}`;
    throw new CommandFailure(EXIT.noSuchObject, message);
  }
}

function write(shadows: ShadowCibStore, name: string, text: string, isReplaced: boolean): void {
  try {
    shadows.write(name, text, isReplaced);
  } catch (error) {
    const { message } = error as Error;
    throw new CommandFailure(
      EXIT.cannotCreate,
      isReplaced ? message : `${message}: use --force to replace it`,
    );
  }
}

function activationHint(beginning: string, name: string): string {
  return `Setting up shadow instance
${beginning} the following into your shell:
  CIB_shadow=${name} ; export CIB_shadow
`;
}

async function textFor(command: string, given: GivenOptions, cluster: Cluster): Promise<string> {
  return command === 'create-empty' ? emptyCib(given.get('validate-with')) : liveCibText(cluster);
}

async function liveCibText(cluster: Cluster): Promise<string> {
  return formatXml(await cibDocument(cluster));
}

function configurationIn(text: string): string {
  const element = findElement(readXml(text), ({ name }) => name === 'configuration');
  if (element) return formatXml(element);
  throw new CommandFailure(EXIT.data, 'The shadow CIB has no configuration section');
}

/** Returns the configuration section of a CIB without its runtime records. */
function comparable(text: string, cluster: Cluster): string {
  const document = parseCib(text);
  const configuration = withoutRecords(
    document.configuration,
    recordMarks(cluster.configuration().configuration),
  );
  return configurationIn(formatCib({ ...document, configuration }));
}

/** Prints the lines that differ between the live and the shadow CIB. Exits with 1 if there are any. */
function difference(present: string, shadow: string): ToolResult {
  const [before, after] = [present.split('\n'), shadow.split('\n')];
  const removed = before.filter((line) => !after.includes(line)).map((line) => `- ${line}\n`);
  const added = after.filter((line) => !before.includes(line)).map((line) => `+ ${line}\n`);
  const stdout = [...removed, ...added].join('');
  return { code: stdout === '' ? EXIT.ok : EXIT.error, stdout, stderr: '' };
}
