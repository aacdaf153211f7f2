import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { LANGUAGES, makeProject } from '../../agents/new-project.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** Matches agent names that every resource manager and file system accepts. */
const NAME = /^[a-z][\w-]*$/i;

export class AgentNew extends HoldfastCommand {
  static override summary = 'Create a project with a working resource agent and its test.';
  static override description =
    'A TypeScript project requires only Node.js and npm. It includes the SDK as an archive, so you can develop it on any ' +
    'host, without a cluster. Shell and Python agents require the package resource-agents.';
  static override examples = [
    '<%= config.bin %> agent new counter',
    '<%= config.bin %> agent new counter --language shell --promotable',
  ];
  static override args = {
    folder: Args.string({
      description: 'Directory to create; its name becomes the name of the agent',
      required: true,
    }),
  };
  static override flags = {
    language: Flags.option({ description: 'Language of the agent', options: LANGUAGES })({
      default: 'typescript',
    }),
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
    const { language, promotable } = flags;
    makeProject({ folder, name, language, promotable, sdk: sdkDirectory() });
    const usesSdk = language === 'typescript';
    this.printLines(
      `Created a working agent in ${join(args.folder, usesSdk ? 'agent.ts' : name)}. Next steps:`,
      `  cd ${args.folder}`,
      ...(usesSdk ? ['  npm install', '  npm test'] : ['  ./test.sh']),
    );
    return { folder, name };
  }
}

/** The SDK's sources in a checkout, which `npm pack` builds, and its path in an installation. */
const SDK_PATHS = ['packages/libraries/agent-sdk', 'packages/agent-sdk'];

/** Finds the SDK package by searching upwards from this file. */
function sdkDirectory(): string {
  for (let directory = dirname(fileURLToPath(import.meta.url)); ; directory = dirname(directory)) {
    const candidates = SDK_PATHS.map((path) => join(directory, path));
    const found = candidates.find((path) => existsSync(path));
    if (found !== undefined) return found;
    if (dirname(directory) === directory) return candidates.at(-1) as string;
  }
}
