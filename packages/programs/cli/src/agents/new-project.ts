import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';

/** Initial tool versions of a new project. Updating them is up to the agent's author. */
const TOOLS = { '@types/node': '^24.0.0', esbuild: '^0.28.2', typescript: '^7.0.2' };

export interface NewProject {
  /** The directory to create. It may already exist if it is empty. */
  readonly folder: string;
  readonly name: string;
  readonly promotable: boolean;
  /** Directory of the SDK package in this installation. */
  readonly sdk: string;
}

/**
 * Creates an agent project that needs only npm. The SDK is included as a tarball, so that it matches this Holdfast
 * version and need not be in a registry.
 * @throws HoldfastError USAGE if the directory is not empty, or this installation has no SDK
 */
export function makeProject({ folder, name, promotable, sdk }: NewProject): void {
  if (existsSync(folder) && readdirSync(folder).length > 0)
    throw new HoldfastError('USAGE', { problem: `directory ${folder} is not empty` });
  mkdirSync(folder, { recursive: true });
  const manifest = {
    name,
    version: '1.0.0',
    private: true,
    type: 'module',
    scripts: { check: 'tsc', build: 'tsc && holdfast agent build' },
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
  target: 'es2023',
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
  const files = ['existsSync', ...(promotable ? ['readFileSync'] : []), 'rmSync', 'writeFileSync'];
  return `import { ${files.join(', ')} } from 'node:fs';
import { defineAgent, parameter, runAgent } from ${SDK};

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

    // Reports the current state. Must not change anything.
    async monitor({ parameters }) {
      if (!existsSync(parameters.path)) return 'stopped';
      ${running}
    },

    // Called only while the resource is stopped.
    async start({ parameters }) {
      writeFileSync(parameters.path, 'started');
    },

    async stop({ parameters }) {
      rmSync(parameters.path);
    },
${promotable ? promotion : ''}  }),
);
`;
}
