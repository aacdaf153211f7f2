import { staleRedisRecords, unitOf } from '@holdfast/executor';
import {
  type Configuration,
  isTimerRecord,
  namedAgents,
  TIMER_RECORDS_SET,
  timerRecordName,
} from '@holdfast/model';
import { runProgram } from '@holdfast/pacemaker-tools';
import type { DaemonView } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';

export interface RecordCleanerOptions {
  readonly seen: DaemonView;
  readonly isLeader: () => boolean;
  readonly onError: (error: unknown) => void;
}

/**
 * Deletes the records of deleted timers and Redis resources. A new resource of the same name would otherwise make up an
 * old run, or skip the checks of its data.
 */
export class RecordCleaner implements Observer {
  readonly #options: RecordCleanerOptions;
  /** A deletion that fails is repeated at the next change of the configuration, or by the next leader. */
  #examined: Configuration | undefined;
  #isDeleting = false;

  constructor(options: RecordCleanerOptions) {
    this.#options = options;
  }

  onActivity(): void {
    const { seen, isLeader, onError } = this.#options;
    const { configuration } = seen.configuration();
    if (this.#isDeleting || configuration === this.#examined || !isLeader()) return;
    const before = this.#examined;
    this.#examined = configuration;
    const [place] = [...staleTimerRecords(configuration), ...staleRedisRecords(configuration, before)];
    if (place === undefined) return;
    this.#isDeleting = true;
    const args = [...place, '--delete'];
    void runProgram({ program: 'crm_attribute', args, environment: {} }, seen)
      .catch(onError)
      .finally(() => {
        this.#isDeleting = false;
        this.onActivity();
      });
  }
}

function staleTimerRecords(configuration: Configuration): string[][] {
  const records = configuration.options.find(({ id }) => id === TIMER_RECORDS_SET)?.pairs ?? [];
  if (records.length === 0) return [];
  const used = new Set(
    [...namedAgents(configuration).keys()].map((each) => timerRecordName(unitOf(each) ?? '')),
  );
  return records.flatMap(({ name = '' }) =>
    isTimerRecord(name) && !used.has(name)
      ? [['--type', 'crm_config', '--set-name', TIMER_RECORDS_SET, '--name', name]]
      : [],
  );
}
