import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isExecutable } from './agent-locator.ts';
import { unitProperty } from './systemd-failure.ts';
import { unitName } from './systemd-unit.ts';

/** Shorter than the time for which another node waits for the response. */
const TIMEOUT_MS = 2000;
/** Excludes patterns and templates without an instance, for which systemctl does not print exactly one result. */
const UNIT_NAME = /^[\w:.\\-]+(?:@[\w:.\\@-]+)?\.[a-z]+$/;

/** Returns the path of systemctl if the host was booted with systemd, using the test of sd_booted(3). */
export function runningSystemctl(): string | undefined {
  if (!existsSync('/run/systemd/system')) return undefined;
  return ['/usr/bin/systemctl', '/bin/systemctl'].find(isExecutable);
}

/**
 * Returns those of the units that systemd knows, which includes generated and transient units, aliases and template
 * instances. Returns undefined if systemd does not respond.
 */
export async function knownUnits(
  systemctl: string,
  units: readonly string[],
): Promise<Set<string> | undefined> {
  const names = [...new Set(units)].filter((each) => UNIT_NAME.test(each));
  if (names.length === 0) return new Set();
  const args = ['show', '--property=LoadState', '--no-pager', '--', ...names];
  const shown = await outputOf(systemctl, args);
  const states = shown.split('\n').flatMap((line) => unitProperty(line, 'LoadState') || []);
  if (states.length !== names.length) return undefined;
  return new Set(names.filter((_, at) => states[at] !== 'not-found'));
}

/** Returns the unit that a `systemd:` or `service:` agent stands for. */
export function unitOf(agent: string): string | undefined {
  const name = /^(?:systemd|service):(.+)$/.exec(agent)?.[1];
  return name && unitName(name);
}

/** Returns those of the agents whose units systemd starts at boot, or undefined if systemd does not respond. */
export async function enabledAgents(
  agents: readonly string[],
  systemctl = runningSystemctl(),
): Promise<string[] | undefined> {
  const asked = agents.filter((each) => UNIT_NAME.test(unitOf(each) ?? ''));
  if (systemctl === undefined || asked.length === 0) return [];
  // Every unit has a `LoadState`, so each gets a paragraph even if it has no file.
  const args = [
    'show',
    '--property=LoadState,UnitFileState',
    '--no-pager',
    '--',
    ...asked.flatMap((each) => unitOf(each) ?? []),
  ];
  const paragraphs = (await outputOf(systemctl, args)).split('\n\n').filter((each) => each.trim() !== '');
  if (paragraphs.length !== asked.length) return undefined;
  return asked.filter((_, at) => unitProperty(paragraphs[at] ?? '', 'UnitFileState') === 'enabled');
}

function outputOf(systemctl: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const limits = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
    execFile(systemctl, args, limits, (error, stdout) => resolve(error ? '' : stdout));
  });
}
