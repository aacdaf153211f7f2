import { setTimeout as sleep } from 'node:timers/promises';
import type { AlertRun, AlertRunner } from '@holdfast/ports';
import { isReplaceable } from '../host/is-replaceable.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';

/** Delays from SIGTERM to SIGKILL, and from SIGKILL until the run is abandoned. */
const LIMITS = { graceMs: 1000, killWaitMs: 3000 };
const MAX_OUTPUT_BYTES = 16 * 1024;
/** Maximum length of agent output included in an error message. */
const MAX_REASON_CHARS = 300;
const STOPPED = 'the daemon was stopped';

/** Wrapper that sets CRM_alert_timestamp using `date`. As in Pacemaker, an empty result leaves it unset. */
const WITH_TIMESTAMP = `stamp=$(date -d "@$CRM_alert_timestamp_epoch.$CRM_alert_timestamp_usec" "+$1" 2> /dev/null)
[ -z "$stamp" ] || export CRM_alert_timestamp="$stamp"
shift
exec "$0" "$@"`;

/** Runs alert agents through the spawner, like all other programs. */
export class HostAlertRunner implements AlertRunner {
  readonly #spawner: SpawnerClient;
  readonly #running = new Set<number>();
  #isStopped = false;

  constructor(options: { readonly spawner: SpawnerClient }) {
    this.#spawner = options.spawner;
  }

  start(): void {
    this.#isStopped = false;
    this.#spawner.start();
  }

  async run(run: AlertRun): Promise<string | undefined> {
    if (!run.isSecure || process.geteuid?.() !== 0) return this.#spawn(run);
    const refusal = await refusalOf(run);
    return refusal ?? (this.#isStopped ? STOPPED : this.#spawn(run));
  }

  #spawn(run: AlertRun): Promise<string | undefined> {
    const { environment, input, timeoutMs, maxOutputBytes = MAX_OUTPUT_BYTES } = run;
    return new Promise((resolve) => {
      const limits = { timeoutMs, ...LIMITS, maxOutputBytes };
      const program = {
        ...commandOf(run),
        env: environment,
        ...limits,
        ...(input === undefined ? {} : { input }),
      };
      const id = this.#spawner.run(program, (report) => {
        this.#running.delete(id);
        run.onOutput?.(report.stdout);
        resolve(problemOf(report, run));
      });
      this.#running.add(id);
    });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const id of this.#running) this.#spawner.cancel(id);
    await this.#spawner.stop();
  }
}

/** Returns why root must not run the program. Its file system may hang, so the timeout applies here too. */
function refusalOf({ file, timeoutMs }: AlertRun): Promise<string | undefined> {
  const unsafe = `${file} would run as root, but another user can replace it; correct that, or set meta secure=false`;
  const examined = isReplaceable(file).then(
    (isUnsafe) => (isUnsafe ? unsafe : undefined),
    (error: NodeJS.ErrnoException) => `cannot execute the program: ${error.code}`,
  );
  return Promise.race([examined, sleep(timeoutMs, `timed out after ${timeoutMs / 1000} s`, { ref: false })]);
}

function commandOf({ file, args = [], timestampFormat }: AlertRun): {
  file: string;
  args: readonly string[];
} {
  if (timestampFormat === undefined) return { file, args };
  return { file: '/bin/sh', args: ['-c', WITH_TIMESTAMP, file, timestampFormat, ...args] };
}

function problemOf(report: SpawnReport, { timeoutMs, printsErrors }: AlertRun): string | undefined {
  const { code, signal, error, timedOut, cancelled, stderr, stdout } = report;
  if (code === 0 && !timedOut && !cancelled) return undefined;
  if (timedOut) return `timed out after ${timeoutMs / 1000} s`;
  if (cancelled) return STOPPED;
  if (error !== undefined) return `cannot execute the program: ${report.exitReason ?? error}`;
  const outputTail = (stderr.trim() || stdout.trim()).replace(/\s+/g, ' ').slice(-MAX_REASON_CHARS);
  const how = code === undefined ? `killed by ${signal}` : `exit code ${code}`;
  if (outputTail === '') return how;
  return printsErrors && code === 1 ? outputTail : `${outputTail} (${how})`;
}
