import { STATEMENT_KEYWORDS } from '@holdfast/formats';
import { type Command, Errors, Help } from '@oclif/core';
import { groupByTask } from './command-tasks.ts';
import { shellHelp } from './shell-help.ts';

/** oclif's help, with the commands grouped by task, and with the statements and the levels of the shell. */
export class HoldfastHelp extends Help {
  override async showHelp(argv: string[]): Promise<void> {
    const topic = shellTopic(argv);
    if (topic === undefined) return super.showHelp(argv);
    const help = shellHelp(topic, (id) => this.config.findCommand(id)?.summary ?? '');
    if (help) return 'id' in help ? super.showHelp([help.id]) : this.log(help.text);
    if (argv.includes('--help')) return super.showHelp(['crm']);
    throw new Errors.CLIError(`there is no help for "${topic.at(-1)}"`);
  }

  protected override async showRootHelp(): Promise<void> {
    this.log(`${this.formatRoot()}\n`);
    for (const [task, names] of groupByTask(this.sortedCommands.map(nameOf))) {
      const topics = Map.groupBy(names, (name) => name.replace(/ .*/, ' '));
      const rows = [...topics].map(
        ([topic, own]) => topic + own.map((name) => name.slice(topic.length)).join('|'),
      );
      // A line may break between two commands, but not inside one.
      const text = this.wrap(rows.map((row) => row.replace(' ', '_')).join(', '));
      this.log(`${task.toUpperCase()}\n${text.replaceAll('_', ' ').replace(/^ */gm, '  ')}\n`);
    }
    this.log(
      '"holdfast help COMMAND" describes a command, and "holdfast help node" all that begin with "node".',
    );
  }

  protected override formatCommands(commands: Command.Loadable[]): string {
    const summaries = new Map(commands.map((each) => [nameOf(each), each.summary]));
    return groupByTask([...summaries.keys()])
      .map(([task, names]) => {
        const rows = names.map((name) => [name, summaries.get(name)]);
        return this.section(task.toUpperCase(), this.renderList(rows, { indentation: 2, spacer: '\n' }));
      })
      .join('\n\n');
  }
}

function nameOf({ id }: Command.Loadable): string {
  return id.replaceAll(':', ' ');
}

/** Returns the level or statement that the arguments ask about, or undefined if they ask about a command. */
function shellTopic(argv: readonly string[]): string[] | undefined {
  const [first = '', ...rest] = argv
    .filter((each) => !each.startsWith('-'))
    .flatMap((each) => each.split(':'));
  if (first === 'crm') return rest.length === 0 && argv.includes('--help') ? undefined : rest;
  const keyword = first === 'configure' ? (rest[0] ?? '') : first;
  // These two statements have the names of topics.
  return STATEMENT_KEYWORDS.includes(keyword) && !['node', 'alert'].includes(first)
    ? ['configure', keyword]
    : undefined;
}
