// The background process of ocf:holdfast:tracker. It publishes the node's score and runs the notify scripts.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { FAILING_CHECKS_PREFIX } from '@holdfast/protocol';
import { readIfPresent, writeRunFile } from '../../shared/processes/run-files.ts';
import { NotifyQueue } from './notify-queue.ts';
import { ScriptResults } from './script-results.ts';
import type { TrackerSettings } from './tracker.ts';
import { type Health, readHealth } from './tracks.ts';

type State = 'MASTER' | 'BACKUP' | 'FAULT' | 'STOP';

const POLL_MS = 250;
/** The score is published again after this time, in case someone has changed or deleted the attribute. */
const REFRESH_MS = 30_000;
const PUBLISH_TIMEOUT_MS = 10_000;

let settings = JSON.parse(process.env.HOLDFAST_KEEPER_SETTINGS ?? '') as TrackerSettings;
const results = new ScriptResults(settings.runFolder);
const read = (tracks = settings.tracks) => readHealth(tracks, settings.priority, (name) => results.of(name));
const log = (message: string) => console.log(`${new Date().toISOString()} ${message}`);
const notifications = new NotifyQueue(log);

let health = read();
let state: State | undefined;
/** When this node last became a better candidate, which starts the preemption delay. */
let improvedAtMs = performance.now();
let isDampened = false;
let published: { readonly score: string; readonly failing: string; readonly atMs: number } | undefined;

/** Enters a state and queues its scripts. The score does not wait for them, so a slow one delays no failover. */
function enter(next: State, priority = health.priority): void {
  const { scripts, kind, name, notifyTimeoutMs: timeoutMs } = settings;
  state = next;
  log(`${next} with priority ${priority}${health.faults.map((each) => `, ${each} has failed`).join('')}`);
  const own = `notify_${next.toLowerCase()}`;
  const args = [kind, name, next, String(kind === 'GROUP' ? 0 : priority)];
  if (scripts[own]) notifications.add({ name: own, script: scripts[own], args: [], timeoutMs });
  if (scripts.notify) notifications.add({ name: 'notify', script: scripts.notify, args, timeoutMs });
}

/** Follows the resources. A node is the master from the start of the last one until the stop of the last one. */
function nextState(): State {
  const held = settings.heldFiles.filter((path) => existsSync(path)).length;
  if (held > 0 && (state === 'MASTER' || held === settings.heldFiles.length)) return 'MASTER';
  return health.faults.length > 0 ? 'FAULT' : 'BACKUP';
}

/** Returns the amount to add to the node's location score, which is its configured priority. */
function score(): string {
  if (health.faults.length > 0) return '-INFINITY';
  const isWaiting = settings.noPreempt || performance.now() - improvedAtMs < settings.preemptDelayMs;
  // With a total of 0, the node takes over only if no other node can hold the address.
  const isYielding = isWaiting && !settings.heldFiles.some((path) => existsSync(path));
  return String((isYielding ? 0 : health.priority) - settings.priority);
}

async function publish(): Promise<void> {
  const { attribute, dampenMs } = settings;
  const value = score();
  const failing = health.failing.join(', ');
  const isFresh = published !== undefined && performance.now() - published.atMs < REFRESH_MS;
  if (isFresh && published?.score === value && published.failing === failing) return;
  if (attribute !== undefined) {
    const change = failing === '' ? '--delete' : `--update=${failing}`;
    try {
      const delay =
        dampenMs > 0 || isDampened ? [`--update-both=${value}`, `--delay=${dampenMs}ms`] : undefined;
      await updateAttribute([attribute, ...(delay ?? [`--update=${value}`])]);
      isDampened = dampenMs > 0;
      if (failing !== '' || published?.failing)
        await updateAttribute([`${FAILING_CHECKS_PREFIX}${attribute}`, change, '--private']);
    } catch (error) {
      log((error as Error).message.trim());
      return sleep(1000);
    }
  }
  if (published === undefined) writeRunFile(settings.readyFile, settings.version);
  published = { score: value, failing, atMs: performance.now() };
}

function updateAttribute(args: readonly string[]): Promise<unknown> {
  return promisify(execFile)('attrd_updater', ['--name', ...args], { timeout: PUBLISH_TIMEOUT_MS });
}

function accept(next: Health): void {
  if (next.priority > health.priority || next.faults.length < health.faults.length)
    improvedAtMs = performance.now();
  health = next;
}

/** Applies the settings of a reload. The state stays, so no script runs unless the change has an effect. */
function followReload(): void {
  const text = readIfPresent(settings.reloadFile);
  const next = text === undefined ? settings : (JSON.parse(text) as TrackerSettings);
  if (next.version === settings.version) return;
  const scriptsOf = ({ tracks }: TrackerSettings) =>
    tracks.flatMap(({ kind, name }) => (kind === 'script' ? name : []));
  for (const name of scriptsOf(next)) if (!scriptsOf(settings).includes(name)) results.awaitFirst(name);
  settings = next;
  log('reloaded');
  writeRunFile(settings.readyFile, settings.version);
}

// The process exits by itself once the loop has ended and the stop scripts have exited.
process.on('SIGTERM', () => state === 'STOP' || enter('STOP'));

// keepalived enters its first state before any script has run, unless a script can cause a fault.
const others = settings.tracks.filter(({ kind }) => kind !== 'script');
const awaitsScripts = settings.tracks.some(({ kind, weight }) => kind === 'script' && weight === 0);
const first = nextState();
enter(first, awaitsScripts || first === 'MASTER' ? health.priority : read(others).priority);

for (let previous = health; state !== 'STOP'; await sleep(POLL_MS)) {
  followReload();
  const current = read();
  // A reading counts when it is repeated, because a tracked file is empty for a moment while it is rewritten.
  if (JSON.stringify(current) === JSON.stringify(previous)) accept(current);
  previous = current;
  const next = nextState();
  if (next !== state) enter(next);
  await publish();
}
