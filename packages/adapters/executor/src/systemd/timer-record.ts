import { join } from 'node:path';
import { TIMER_RECORDS_SET, timerRecordName } from '@holdfast/model';
import { quoteForShell } from '@holdfast/text';
import { Interruption } from './systemctl-session.ts';
import type { UnitOperation } from './unit-operation.ts';

/** systemd keeps the last run of a timer with `Persistent=true` as the modification time of a file here. */
const STAMPS = '/var/lib/systemd/timers';
/** The exit code of crm_attribute for an option that is not set. */
const NOT_FOUND = 105;
/** A stop must not wait long for a leader, and must never fail for lack of one. */
const COMMAND_MS = 5000;

/** When a timer last ran, in epoch seconds. */
export interface LastRun {
  readonly at: number;
  /** After this time, the runs that have become due are no longer made up. */
  readonly expiresAt: number;
}

/** The last run of a timer, as the cluster has recorded it and as this host's systemd has. */
export class TimerRecord {
  readonly #operation: UnitOperation;
  readonly #option: string;
  readonly #stamp: string;

  constructor(operation: UnitOperation, commandDirectory: string) {
    const { name } = operation;
    const program = quoteForShell(join(commandDirectory, 'crm_attribute'));
    this.#operation = operation;
    this.#option = `${program} --type crm_config --set-name ${TIMER_RECORDS_SET} --name ${timerRecordName(name)}`;
    this.#stamp = quoteForShell(join(STAMPS, `stamp-${name}`));
  }

  /** Returns the shell command that copies this host's time to the cluster. It succeeds if the host has none. */
  saveCommand(expiresAt?: number): string {
    const value = expiresAt === undefined ? '$at' : `$at ${expiresAt}`;
    return `{ ! at=$(stat -c %Y ${this.#stamp} 2>/dev/null) || ${this.#option} --update "${value}"; }`;
  }

  async save(expiresAt?: number): Promise<boolean> {
    return (await this.#run(this.saveCommand(expiresAt))).code === 0;
  }

  /** Waits for the answer of the daemon, because a record that was not read would make up too much or too little. */
  async read(): Promise<LastRun | undefined> {
    const { code, stdout } = await this.#insist(`${this.#option} --query --quiet`, [0, NOT_FOUND]);
    const [, at, expiresAt = 'Infinity'] = /^(\d+)(?: (\d+))?$/.exec(stdout.trim()) ?? [];
    return code === 0 && at !== undefined ? { at: Number(at), expiresAt: Number(expiresAt) } : undefined;
  }

  async delete(): Promise<void> {
    await this.#insist(`${this.#option} --delete`, [0]);
  }

  /** Sets this host's time, from which systemd computes the next run when the timer starts. */
  async restore({ at }: LastRun): Promise<void> {
    await this.#insist(`mkdir -p ${STAMPS} && touch -d @${at} ${this.#stamp}`, [0]);
  }

  async #insist(command: string, codes: readonly number[]) {
    const { name, session, context } = this.#operation;
    for (;;) {
      const report = await this.#run(command);
      if (codes.includes(report.code ?? -1)) return report;
      if (report.cancelled || context.remainingMs() === 0)
        throw new Interruption({ ...report, timedOut: !report.cancelled });
      await session.pause(`the last run of ${name} cannot be taken over: ${report.stderr.trim()}`);
    }
  }

  #run(command: string) {
    const { context } = this.#operation;
    const timeoutMs = Math.min(COMMAND_MS, Math.ceil(context.remainingMs() / 2));
    return context.check({ file: '/bin/sh', args: ['-c', command], env: {}, timeoutMs });
  }
}
