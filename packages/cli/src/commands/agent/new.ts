import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { makeProject } from '../../agents/new-project.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** Matches agent names that every resource manager and file system accepts. */
const NAME = /^[a-z][\w-]*$/i;

/** `holdfast agent new FOLDER`. */
export class AgentNew extends HoldfastCommand {
  static override summary = 'Make a project for a resource agent of your own, in TypeScript.';
  static override description =
    'The project needs Node and npm, and neither a cluster nor this machine: the SDK comes along as an archive.';
  static override examples = [
    '<%= config.bin %> agent new counter',
    '<%= config.bin %> agent new counter --promotable',
  ];
  static override args = {
    folder: Args.string({ description: 'folder to make; its name is that of the agent', required: true }),
  };
  static override flags = {
    promotable: Flags.boolean({ description: 'with promote and demote', default: false }),
  };

  override async run(): Promise<{ folder: string; name: string }> {
    const { args, flags } = await this.parse(AgentNew);
    const folder = resolve(args.folder);
    const name = basename(folder);
    if (!NAME.test(name))
      throw new HoldfastError('USAGE', {
        problem: `"${name}" is no name for an agent: letters, digits, - and _`,
      });
    makeProject({ folder, name, promotable: flags.promotable, sdk: sdkDirectory() });
    this.printLines(
      `${join(args.folder, 'agent.ts')} is an agent that works. Next:`,
      `  cd ${args.folder}`,
      '  npm install',
      '  npm run build',
      `  holdfast agent test dist/${name} path=/tmp/${name}`,
    );
    return { folder, name };
  }
}

/** Finds the SDK package by searching upwards from this file, which works in every installation. */
function sdkDirectory(): string {
  let directory = dirname(fileURLToPath(import.meta.url));
  while (dirname(directory) !== directory && !existsSync(join(directory, 'packages/agent-sdk')))
    directory = dirname(directory);
  return join(directory, 'packages/agent-sdk');
}
