import {
  collectValues,
  type Example as Design,
  type ExampleValues,
  editConfiguration,
  exampleNames,
  fillExample,
  loadExample,
  machinesText,
  type Prompt,
  readInput,
  readMachines,
  refuseAddressConflict,
  requireBase,
  requireMembers,
  restrictStandardOutput,
  restrictToNodes,
  supportsNodeCount,
  TerminalPrompter,
} from '@holdfast/admin';
import { readConfiguration, readStatements } from '@holdfast/formats';
import { GUARANTEE, HIDDEN_VALUE, HoldfastError, resolveNodeName } from '@holdfast/model';
import { formatTable } from '@holdfast/text';
import { Args, Flags } from '@oclif/core';
import { confirm, isTerminal } from '../command/confirmation.ts';
import { type ChangeFlags, EditCommand } from '../command/edit-command.ts';

interface ExampleResult {
  readonly examples?: readonly { readonly name: string; readonly title: string; readonly machines: string }[];
  readonly machines?: readonly string[];
  /** The rendered statements, with passwords masked. */
  readonly configuration?: string;
}

interface ExampleFlags extends ChangeFlags {
  readonly nodes?: string | undefined;
  readonly set?: readonly string[] | undefined;
  readonly values?: string | undefined;
}

/** The placement forecast is omitted above this number of nodes, because the table would be too wide. */
const MAX_FORECAST_NODES = 5;

const STANDARD_INPUT = '-';

const UNFENCED = [
  '# Without fencing, the resources of a lost node fail over only after you confirm that the node is off:',
  '#   holdfast node confirm NODE --powered-off --reason "..."',
];
const CHOOSE_AVAILABILITY = [
  '# This pair will not fail over by itself unless the cluster has fencing. If the service may run twice, as a web',
  '# server may, generate it with --set guarantee=availability.',
];

export class Example extends EditCommand {
  static override summary = 'List the example configurations, or generate one for your nodes.';
  static override description =
    'On a terminal, the command prompts for the values that the example needs, such as IP addresses, devices and ' +
    'passwords. In scripts, pass them with --set, or with --values, which hides them from other users of this host. ' +
    'The configuration is written to standard output. With --load, it is loaded into the cluster after a preview of ' +
    'the effects.';
  static override examples = [
    '<%= config.bin %> example',
    '<%= config.bin %> example hot-standby --nodes n1,n2 > cluster.crm',
    '<%= config.bin %> example postgres --nodes n1,n2,n3 --set address=192.0.2.10 --set power=none --load',
  ];
  static override args = { name: Args.string({ description: 'Example name; omit it to list all examples' }) };
  static override flags = {
    nodes: Flags.string({
      aliases: ['for'],
      description: 'Node names in order, such as n1,n2 (default with --load: all nodes)',
      helpValue: 'NODE,NODE...',
    }),
    set: Flags.string({
      description: 'Set a value that the example needs, as NAME=VALUE; can be repeated',
      helpValue: 'NAME=VALUE',
      multiple: true,
      multipleNonGreedy: true,
    }),
    values: Flags.string({
      description: 'Read NAME=VALUE lines from this file, or "-" for standard input',
      helpValue: 'FILE',
    }),
    load: Flags.boolean({ description: 'Load the configuration into the cluster', default: false }),
  };

  override async run(): Promise<ExampleResult> {
    const { args, flags } = await this.parse(Example);
    if (args.name === undefined) return this.#list();
    const given = await givenValues(flags);
    const example = loadExample(args.name, [...given.keys()]);
    const isInteractive =
      process.stdin.isTTY === true && process.stderr.isTTY === true && flags.values !== STANDARD_INPUT;
    let prompter: TerminalPrompter | undefined;
    const ask: Prompt | undefined = isInteractive
      ? (question, isSecret) => {
          prompter ??= new TerminalPrompter();
          return prompter.ask(question, isSecret);
        }
      : undefined;
    const members = flags.load ? await this.#members(flags) : undefined;
    let machines: string[];
    let values: ExampleValues;
    try {
      const named =
        flags.nodes ?? (members && supportsNodeCount(example, members.length) ? members.join() : undefined);
      const question = `node names (${machinesText(example)}): `;
      machines = readMachines(example, named ?? (await ask?.(question)) ?? refuseMissingNodes(example));
      if (members)
        machines = readMachines(
          example,
          machines.map((each) => resolveNodeName(members, each) ?? each).join(),
        );
      // Skip this check for a CIB file, which may not list the cluster's nodes.
      if (members && !this.fileOf(flags)) requireMembers(machines, members);
      const log = (line: string): void => this.logToStderr(line);
      values = await collectValues(example, { machines, given, ask, log });
    } finally {
      prompter?.close();
    }
    const statements = fillExample(example, machines, values);
    // An addition follows the resources of its base.
    const constraint = example.base
      ? ''
      : restrictToNodes(example.name, readConfiguration(statements), machines, members);
    const text = `${statements}${constraint}`;
    const shown = `${fillExample(example, machines, withoutPasswords(example, values))}${constraint}`;
    if (flags.load) {
      for (const line of guaranteeAdvice(values)) this.logToStderr(line.slice('# '.length));
      await this.#load(flags, example, text);
    } else if (process.stdout.isTTY !== true) {
      if (shown !== text) restrictStandardOutput();
      await this.#write(example, text, machines, values);
    } else {
      await this.#write(example, shown, machines, values);
      if (shown !== text)
        this.logToStderr(
          'Passwords are hidden on a terminal. To include them, redirect the output: > cluster.crm',
        );
    }
    return { machines, configuration: shown };
  }

  #list(): ExampleResult {
    const examples = exampleNames().map((name) => {
      const example = loadExample(name);
      return { name, title: example.title, machines: machinesText(example) };
    });
    this.printLines(...formatTable(examples.map(({ name, title }) => [name, title])));
    this.printLines('', 'To generate one for your nodes: holdfast example NAME --nodes n1,n2');
    return { examples };
  }

  async #write(
    { base }: Design,
    text: string,
    machines: readonly string[],
    values: ExampleValues,
  ): Promise<void> {
    this.printLines(text.trimEnd());
    if (base !== undefined) return this.printLines('', `# Load the example ${base} first.`);
    if (machines.length > MAX_FORECAST_NODES) return;
    const { forecastPlacement, formatPlacementForecast, hasFencing } = await import(
      '@holdfast/admin/example-forecast'
    );
    const configuration = readConfiguration(text);
    const lines = formatPlacementForecast(forecastPlacement(configuration, machines)).map(
      (line) => `#   ${line}`,
    );
    const needsOperator = !hasFencing(configuration) && values.get(GUARANTEE) !== 'availability';
    const advice = needsOperator ? [...UNFENCED, ...guaranteeAdvice(values)] : [];
    this.printLines('', '# Expected placement:', ...lines, ...advice);
  }

  async #load(flags: ExampleFlags, { name, base }: Design, text: string): Promise<void> {
    this.sourceText = text;
    const statements = readStatements(text, { source: name });
    const edit: Parameters<typeof editConfiguration>[1] = (draft) => {
      if (base !== undefined) requireBase(draft.configuration(), name, loadExample(base));
      refuseAddressConflict(draft, () => draft.update(statements, 'create'));
    };
    const needsConfirmation = isTerminal() && !flags.yes && !flags['dry-run'];
    if (!flags['dry-run']) {
      const { plan } = await editConfiguration(this.client(flags), edit, {
        dryRun: true,
        force: flags.force,
      });
      this.printPreview(plan);
    }
    if (needsConfirmation && !(await confirm('Load this configuration?')))
      this.printLines('nothing was loaded');
    else await this.change({ ...flags, yes: flags.yes || needsConfirmation }, edit, `loaded ${name}`);
  }

  /** Returns the nodes that can run resources, which excludes witnesses. */
  async #members(flags: ExampleFlags): Promise<string[]> {
    const { nodes } = await this.client(flags).status();
    return nodes.filter(({ witness }) => !witness).map(({ name }) => name);
  }
}

/** Merges `--values` and `--set`; `--set` takes precedence. @throws HoldfastError USAGE, FILE_UNREADABLE */
async function givenValues({ set = [], values }: ExampleFlags): Promise<Map<string, string>> {
  const text = values === undefined ? '' : await readInput(values);
  const lines = text.split('\n').filter((line) => !/^\s*(?:#|$)/.test(line));
  return new Map(
    [...lines.map((line) => line.trim()), ...set].map((pair) => {
      const at = pair.indexOf('=');
      // The error does not quote the input, because it may be a password.
      if (at < 1)
        throw new HoldfastError('USAGE', {
          problem: 'invalid entry in --set or --values: expected NAME=VALUE',
        });
      return [pair.slice(0, at).trim(), pair.slice(at + 1)];
    }),
  );
}

/** Names the choice that an example offers, if it has neither that nor fence devices. */
function guaranteeAdvice(values: ExampleValues): readonly string[] {
  const hasDevices = Array.isArray(values.get('power'));
  return values.get(GUARANTEE) === 'exclusivity' && !hasDevices ? CHOOSE_AVAILABILITY : [];
}

function withoutPasswords({ placeholders }: Design, values: ExampleValues): ExampleValues {
  const secrets = placeholders.filter(({ name, kind }) => kind.isSecret && values.has(name));
  return new Map([...values, ...secrets.map(({ name }) => [name, HIDDEN_VALUE] as const)]);
}

function refuseMissingNodes(example: Design): never {
  const problem = `missing node names: pass --nodes n1,n2 (${example.name} is for ${machinesText(example)})`;
  throw new HoldfastError('USAGE', { problem });
}
