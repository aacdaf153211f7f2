// The background process of ocf:holdfast:track-script. It runs the script and writes each change of its result.
import { setTimeout as sleep } from 'node:timers/promises';
import { type ScriptResult, writeRunFile } from '../../shared/processes/run-files.ts';
import { RESIGN_SIGNAL, spawnScript } from '../../shared/scripts/script.ts';
import { startCheck } from '../../shared/scripts/start-check.ts';
import type { TrackScriptSettings } from './track-script.ts';

/** Time between SIGTERM and SIGKILL for a run that has timed out. */
const KILL_DELAY_MS = 2000;

const RESIGNED = 'tried to stop keepalived';

const settings = JSON.parse(process.env.HOLDFAST_KEEPER_SETTINGS ?? '') as TrackScriptSettings;

/** Runs the script once. @returns why it failed, or undefined if it succeeded */
async function runOnce(): Promise<string | undefined> {
  const child = await startCheck(() => spawnScript(settings.script));
  if (typeof child === 'string') return child;
  return new Promise((resolve) => {
    const signalGroup = (signal: NodeJS.Signals) => {
      try {
        process.kill(-child.pid!, signal);
      } catch {
        // The process group has already exited.
      }
    };
    const timedOut = `timed out after ${settings.timeoutMs} ms`;
    let hasTimedOut = false;
    let timer = setTimeout(() => {
      hasTimedOut = true;
      signalGroup('SIGTERM');
      timer = setTimeout(() => {
        signalGroup('SIGKILL');
        // A process that waits for a dead file server survives SIGKILL, and must still count as failed.
        resolve(timedOut);
      }, KILL_DELAY_MS);
    }, settings.timeoutMs);
    child.once('exit', (code, signal) => {
      clearTimeout(timer);
      if (hasTimedOut) signalGroup('SIGKILL');
      if (signal === RESIGN_SIGNAL && settings.script.stopsKeepalived) return resolve(RESIGNED);
      resolve(hasTimedOut ? timedOut : code === 0 ? undefined : `exited with ${code ?? signal}`);
    });
  });
}

function publish(next: ScriptResult): void {
  for (const file of new Set([settings.resultFile, settings.readyFile])) writeRunFile(file, next);
}

let result = settings.firstResult;
/** Number of consecutive runs that contradict the result. */
let contrary = 0;
if (result !== undefined) publish(result);
for (;;) {
  const startMs = performance.now();
  const problem = await runOnce();
  const seen = problem === undefined ? 'up' : problem === RESIGNED ? 'resigned' : 'down';
  contrary = seen === result ? 0 : contrary + 1;
  // As in keepalived, the first run decides regardless of rise and fall.
  const needed = { up: settings.rise, down: settings.fall, resigned: 1 }[seen];
  if (result === undefined || contrary >= needed) {
    result = seen;
    contrary = 0;
    publish(result);
    console.log(`${new Date().toISOString()} ${result}${problem === undefined ? '' : `: ${problem}`}`);
  }
  // Runs never overlap: one that outlasts the interval skips the starts that it has missed.
  await sleep(settings.intervalMs - ((performance.now() - startMs) % settings.intervalMs));
}
