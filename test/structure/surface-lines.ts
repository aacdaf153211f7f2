import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as agentSdk from '@holdfast/agent-sdk';
import * as client from '@holdfast/client';
import { CATALOGUE, CLUSTER_OPTIONS, EXIT } from '@holdfast/model';
import { CONTROL_PATHS } from '@holdfast/protocol';
import { SETTINGS } from '../../packages/programs/daemon/src/configuration/local-configuration.ts';
import { loadCommands } from './generated-docs.ts';
import { ROOT } from './source-files.ts';

const LIBRARIES = {
  '@holdfast/agent-sdk': agentSdk,
  '@holdfast/client': client,
};
const AGENTS = join(ROOT, 'resource-agents');

/**
 * Lists the public surface of this version, one item per line: commands with their arguments and flags, control API
 * routes, library exports, settings, options, agents with their parameters, and errors.
 */
export async function surfaceLines(): Promise<string[]> {
  const lines = [
    ...(await commandLines()),
    ...Object.entries(LIBRARIES).flatMap(([name, library]) => libraryLines(name, library)),
    ...Object.values(CONTROL_PATHS).map((route) => `route ${route}`),
    ...SETTINGS.map((name) => `setting ${name}`),
    ...[...CLUSTER_OPTIONS.keys()].map((name) => `option ${name}`),
    ...(await agentLines()),
    ...Object.entries(CATALOGUE).map(([code, { exitCode }]) => `error ${code} exit ${exitCode}`),
    ...Object.entries(EXIT).map(([name, value]) => `exit ${name} ${value}`),
  ];
  return [...new Set(lines)].sort();
}

async function commandLines(): Promise<string[]> {
  return [...(await loadCommands())].flatMap(([name, command]) => {
    const id = name.replaceAll(' ', ':');
    const { args = {}, baseFlags, flags, enableJsonFlag } = command;
    const all = Object.entries({ ...baseFlags, ...flags });
    return [
      `command ${id}`,
      ...Object.keys(args).map((arg) => `command ${id} argument ${arg}`),
      ...all.map(([flag, { char }]) => `command ${id} flag --${flag}${char ? ` -${char}` : ''}`),
      ...all.flatMap(([, { aliases = [] }]) => aliases.map((flag) => `command ${id} flag --${flag}`)),
      ...(enableJsonFlag ? [`command ${id} flag --json`] : []),
    ];
  });
}

function libraryLines(name: string, library: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(library).flatMap(([key, value]) => {
    const methods =
      typeof value === 'function' && value.prototype ? Object.getOwnPropertyNames(value.prototype) : [];
    const parts = key === 'parameter' ? Object.keys(value as object) : methods;
    const open = parts.filter((part) => part !== 'constructor' && !part.startsWith('_'));
    return [`${name} ${key}`, ...open.map((part) => `${name} ${key}.${part}`)];
  });
}

async function agentLines(): Promise<string[]> {
  const directories = ['ocf', 'fence'].flatMap((kind) =>
    readdirSync(join(AGENTS, kind)).map((name) => join(AGENTS, kind, name, `${name}.ts`)),
  );
  const modules = (await Promise.all(directories.map((path) => import(path)))) as Record<string, unknown>[];
  return modules.flatMap((module) => Object.values(module)).flatMap(parametersOf);
}

function parametersOf(value: unknown): string[] {
  if (typeof value !== 'object' || value === null || !('parameters' in value && 'name' in value)) return [];
  const xml =
    'off' in value
      ? agentSdk.fenceMetadataXml(value as agentSdk.FenceAgent)
      : agentSdk.metadataXml(value as agentSdk.Agent);
  return [...xml.matchAll(/<parameter name="([^"]+)"/g)].map(
    ([, each]) => `agent ${value.name} parameter ${each}`,
  );
}
