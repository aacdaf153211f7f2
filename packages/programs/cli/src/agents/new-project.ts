import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { pythonAgent } from './python-template.ts';
import { shellAgent } from './shell-template.ts';

/** Initial tool versions of a new project. Updating them is up to the agent's author. */
const TOOLS = { '@types/node': '^26.0.0', esbuild: '^0.28.2', typescript: '^7.1.2' };

export const LANGUAGES = ['typescript', 'shell', 'python'] as const;

export interface NewProject {
  /** The directory to create. It may already exist if it is empty. */
  readonly folder: string;
  readonly name: string;
  readonly language: (typeof LANGUAGES)[number];
  readonly promotable: boolean;
  /** Directory of the SDK package in this installation. */
  readonly sdk: string;
}

/**
 * Creates a project with a working agent and its test.
 * @throws HoldfastError USAGE if the directory is not empty, or this installation has no SDK
 */
export function makeProject(project: NewProject): void {
  const { folder, name, promotable, language } = project;
  if (existsSync(folder) && readdirSync(folder).length > 0)
    throw new HoldfastError('USAGE', { problem: `directory ${folder} is not empty` });
  mkdirSync(folder, { recursive: true });
  const writeProgram = (file: string, text: string) =>
    writeFileSync(join(folder, file), text, { mode: 0o755 });
  if (language === 'typescript') writeSdkProject(project);
  else writeProgram(name, (language === 'shell' ? shellAgent : pythonAgent)(name, promotable));
  writeProgram('test.sh', testScript(language === 'typescript' ? `dist/${name}` : `./${name}`));
}

function testScript(agent: string): string {
  return `#!/bin/sh
# Starts and stops the real resource on this host, and checks the agent against the OCF rules.
set -eu
cd "$(dirname "$0")"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
holdfast agent test ${agent} path="$scratch/state"
`;
}

/** The SDK is included as a tarball, so that it matches this Holdfast version and need not be in a registry. */
function writeSdkProject({ folder, name, promotable, sdk }: NewProject): void {
  const manifest = {
    name,
    version: '1.0.0',
    private: true,
    type: 'module',
    scripts: { check: 'tsc', build: 'tsc && holdfast agent build', test: 'npm run build && ./test.sh' },
    dependencies: { '@holdfast/agent-sdk': `file:${packSdk(sdk, folder)}` },
    devDependencies: TOOLS,
  };
  const files = {
    'package.json': json(manifest),
    'tsconfig.json': json({ compilerOptions: COMPILER, include: ['*.ts'] }),
    '.gitignore': 'node_modules/\ndist/\n',
    'agent.ts': agentText(name, promotable),
  };
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
}

const COMPILER = {
  target: 'es2025',
  module: 'nodenext',
  types: ['node'],
  strict: true,
  noUncheckedIndexedAccess: true,
  noEmit: true,
};

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/** Packs the SDK into the project directory and returns the name of the tarball. */
function packSdk(sdk: string, directory: string): string {
  if (!existsSync(join(sdk, 'package.json')))
    throw new HoldfastError('USAGE', { problem: `this installation of Holdfast has no SDK in ${sdk}` });
  // In a source checkout, packing builds the SDK. An installation has no build tools, so skip the scripts.
  const isBuilt = !existsSync(join(sdk, 'src'));
  const flags = [
    '--pack-destination',
    directory,
    '--loglevel=error',
    ...(isBuilt ? ['--ignore-scripts'] : []),
  ];
  try {
    execFileSync('npm', ['pack', sdk, ...flags], { stdio: ['ignore', 'ignore', 'inherit'] });
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw new HoldfastError('USAGE', {
      problem: isMissing ? 'npm is not installed' : 'npm could not pack the SDK',
    });
  }
  return readdirSync(directory).find((name) => name.endsWith('.tgz'))!;
}

const SDK = "'@holdfast/agent-sdk'";
const SET_SCORE = `
      // Only an instance with a promotion score can be promoted.
      await context.run('crm_master', ['-l', 'reboot', '-v', '10']);`;
const DELETE_SCORE = `
      await context.run('crm_master', ['-l', 'reboot', '-D']);`;

function agentText(name: string, promotable: boolean): string {
  const promotion = `
    async promote({ parameters }) {
      writeFileSync(parameters.path, 'promoted');
    },

    async demote({ parameters }) {
      writeFileSync(parameters.path, 'started');
    },
`;
  const running = promotable
    ? `return readFileSync(parameters.path, 'utf8') === 'promoted' ? 'promoted' : 'running';`
    : `return 'running';`;
  const files = [...(promotable ? ['readFileSync'] : []), 'rmSync', 'writeFileSync'];
  return `import { ${files.join(', ')} } from 'node:fs';
import { defineAgent, parameter, pathExists, runAgent } from ${SDK};

// This example manages a file that exists while the resource is running. Replace it with your service.
await runAgent(
  defineAgent({
    name: '${name}',
    version: '1.0',
    shortText: 'A file',
    longText: 'Manages a file that exists while the resource is running.',
    parameters: {
      path: parameter.string({ text: 'Path of the file', required: true, uniqueGroup: 'path' }),
    },

    // Reports the current state. Must not change anything, and must throw if the state is unknown.
    async monitor({ parameters }) {
      if (!pathExists(parameters.path)) return 'stopped';
      ${running}
    },

    // Called only while the resource is stopped.
    async start(context) {
      writeFileSync(context.parameters.path, 'started');${promotable ? SET_SCORE : ''}
    },

    async stop(context) {${promotable ? DELETE_SCORE : ''}
      rmSync(context.parameters.path);
    },
${promotable ? promotion : ''}  }),
);
`;
}
