import { formatCib, formatXml, parseCib, readXml } from '@holdfast/formats';
import { withoutRecords } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import {
  type CommandAnswer,
  type CommandCall,
  CommandFailure,
  type ConfigurationCopies,
  EXIT,
  say,
} from '../command-call.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { cibDocument, findElement } from './cib-document.ts';
import { editCib } from './cib-edit.ts';
import { emptyCib } from './cibadmin.ts';

/** The options of this program. */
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

/**
 * Implements `crm_shadow`, which manages shadow CIBs. It never starts a shell, and instead prints the command that
 * selects the shadow CIB, as Pacemaker does with `--batch`.
 */
export async function crmShadow(call: CommandCall, cluster: Cluster): Promise<CommandAnswer> {
  const given = readOptions(call.args, RULES);
  const { copies } = call;
  if (!copies) throw new CommandFailure(EXIT.software, 'the daemon reads no files');
  const command = lastOf(given, [...QUERIES, ...COMMANDS]);
  if (command === undefined) throw new CommandFailure(EXIT.usage, 'Must specify a query or command option');
  if (command === 'which' || command === 'display' || command === 'diff' || command === 'file') {
    const active = call.environment.CIB_shadow;
    if (!active) throw new CommandFailure(EXIT.noSuchObject, 'No active shadow configuration defined');
    if (command === 'which') return say(`${active}\n`);
    if (command === 'file') return say(`${copies.path(active)}\n`);
    const copy = readCopy(copies, active);
    return command === 'display'
      ? say(copy)
      : difference(comparable(await wholeText(cluster)), comparable(copy));
  }
  const name = given.get(command) ?? '';
  if ((command === 'commit' || command === 'delete') && !given.has('force')) {
    const problem =
      'The supplied command is considered dangerous.  To prevent accidental destruction of the cluster, ';
    throw new CommandFailure(EXIT.usage, `${problem}the --force flag is required in order to proceed.`);
  }
  switch (command) {
    case 'delete':
      copies.remove(name);
      return say(UNSET);
    case 'commit':
      await editCib(cluster, {
        command: 'replace',
        given: new Map(),
        text: configurationIn(readCopy(copies, name)),
      });
      return say(UNSET);
    case 'switch':
      readCopy(copies, name);
      return say(chosen('To switch to the named shadow instance, paste', name));
    default: {
      if (command === 'reset') readCopy(copies, name);
      write(copies, name, await textFor(command, given, cluster), given.has('force') || command === 'reset');
      const schema = given.get('validate-with') ?? 'pacemaker-3.9';
      const made = command === 'create-empty' ? `Created new ${schema} configuration\n` : '';
      return say(made + chosen('A new shadow instance was created.  To begin using it paste', name));
    }
  }
}

/** Reads a shadow CIB. @throws CommandFailure if it does not exist */
function readCopy(copies: ConfigurationCopies, name: string): string {
  try {
    return copies.read(name);
  } catch (error) {
    const told = `Could not access shadow instance '${name}': ${(error as Error).message}`;
    throw new CommandFailure(EXIT.noSuchObject, told);
  }
}

function write(copies: ConfigurationCopies, name: string, text: string, isReplaced: boolean): void {
  try {
    copies.write(name, text, isReplaced);
  } catch (error) {
    const { message } = error as Error;
    throw new CommandFailure(EXIT.cannotCreate, isReplaced ? message : `${message}: --force replaces it`);
  }
}

function chosen(beginning: string, name: string): string {
  return `Setting up shadow instance
${beginning} the following into your shell:
  CIB_shadow=${name} ; export CIB_shadow
`;
}

async function textFor(command: string, given: GivenOptions, cluster: Cluster): Promise<string> {
  return command === 'create-empty' ? emptyCib(given.get('validate-with')) : wholeText(cluster);
}

async function wholeText(cluster: Cluster): Promise<string> {
  return formatXml(await cibDocument(cluster));
}

/** Extracts the configuration section from a CIB. */
function configurationIn(text: string): string {
  const element = findElement(readXml(text), ({ name }) => name === 'configuration');
  if (element) return formatXml(element);
  throw new CommandFailure(EXIT.data, 'The copy has no configuration');
}

/** Returns the configuration section of a CIB without its runtime records. */
function comparable(text: string): string {
  const document = parseCib(text);
  return configurationIn(formatCib({ ...document, configuration: withoutRecords(document.configuration) }));
}

/** Prints the lines that differ between the live and the shadow CIB. Exits with 1 if there are any. */
function difference(present: string, copy: string): CommandAnswer {
  const [before, after] = [present.split('\n'), copy.split('\n')];
  const removed = before.filter((line) => !after.includes(line)).map((line) => `- ${line}\n`);
  const added = after.filter((line) => !before.includes(line)).map((line) => `+ ${line}\n`);
  const stdout = [...removed, ...added].join('');
  return { code: stdout === '' ? EXIT.ok : EXIT.error, stdout, stderr: '' };
}
