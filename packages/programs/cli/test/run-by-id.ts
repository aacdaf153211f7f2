import { join } from 'node:path';
import { type Outcome, type Runnable, runCommand } from './run-command.ts';

const COMMANDS = join(import.meta.dirname, '../src/commands');
/** Command topics that are also commands themselves. */
const TOPICS = ['configure', 'history'];

/** Runs the command with the given id from its source file. */
export async function runById(id: string, argv: readonly string[]): Promise<Outcome> {
  const path = TOPICS.includes(id) ? `${id}/index` : id.replaceAll(':', '/');
  const module = (await import(join(COMMANDS, `${path}.ts`))) as Record<string, Runnable>;
  const [command] = Object.values(module);
  if (command === undefined) throw new Error(`there is no command ${id}`);
  return runCommand(command, argv);
}
