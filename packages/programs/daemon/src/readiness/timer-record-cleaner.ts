import { unitOf } from '@holdfast/executor';
import {
  type Configuration,
  isTimerRecord,
  namedAgents,
  TIMER_RECORDS_SET,
  timerRecordName,
} from '@holdfast/model';
import { type Cluster, runProgram } from '@holdfast/pacemaker-tools';
import type { Observer } from '../lifecycle/observer.ts';

export interface TimerRecordCleanerOptions {
  readonly seen: Cluster;
  readonly isLeader: () => boolean;
  readonly onError: (error: unknown) => void;
}

/** Deletes the record of a timer that is no longer a resource, so that it makes up nothing if it is added again. */
export class TimerRecordCleaner implements Observer {
  readonly #options: TimerRecordCleanerOptions;
  /** A deletion that fails is repeated at the next change of the configuration, or by the next leader. */
  #examined: Configuration | undefined;
  #isDeleting = false;

  constructor(options: TimerRecordCleanerOptions) {
    this.#options = options;
  }

  onActivity(): void {
    const { seen, isLeader, onError } = this.#options;
    const { configuration } = seen.configuration();
    const set = configuration.options.find(({ id }) => id === TIMER_RECORDS_SET);
    if (!set?.pairs.length || this.#isDeleting || configuration === this.#examined || !isLeader()) return;
    this.#examined = configuration;
    const used = new Set(
      [...namedAgents(configuration).keys()].map((each) => timerRecordName(unitOf(each) ?? '')),
    );
    const name = set.pairs.find(({ name = '' }) => isTimerRecord(name) && !used.has(name))?.name;
    if (name === undefined) return;
    this.#isDeleting = true;
    const args = ['--type', 'crm_config', '--set-name', TIMER_RECORDS_SET, '--name', name, '--delete'];
    void runProgram({ program: 'crm_attribute', args, environment: {} }, seen)
      .catch(onError)
      .finally(() => {
        this.#isDeleting = false;
      });
  }
}
