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
  static override summary = 'Create a TypeScript project for a new resource agent.';
  static override description =
    'The project requires only Node.js and npm. It includes the SDK as an archive, so you can develop it on any ' +
    'host, without a cluster.';
  static override examples = [
    '<%= config.bin %> agent new counter',
    '<%= config.bin %> agent new counter --promotable',
  ];
  static override args = {
    folder: Args.string({
      description: 'Directory to create; its name becomes the name of the agent',
      required: true,
    }),
  };
  static override flags = {
    promotable: Flags.boolean({ description: 'Include the promote and demote actions', default: false }),
  };

  override async run(): Promise<{ folder: string; name: string }> {
    const { args, flags } = await this.parse(AgentNew);
    const folder = resolve(args.folder);
    const name = basename(folder);
    if (!NAME.test(name))
      throw new HoldfastError('USAGE', {
        problem: `invalid agent name "${name}": start with a letter, and use only letters, digits, - and _`,
      });
    makeProject({ folder, name, promotable: flags.promotable, sdk: sdkDirectory() });
    this.printLines(
      `Created a working agent in ${join(args.folder, 'agent.ts')}. Next steps:`,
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
