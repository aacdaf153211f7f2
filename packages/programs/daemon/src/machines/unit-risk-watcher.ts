import { type Configuration, describeUnitRisk, namedAgents, type UnitRisk } from '@holdfast/model';
import type { Cluster } from '@holdfast/pacemaker-tools';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';

/** Interval of the check, which runs systemctl up to three times. A warning appears and clears that much later. */
const POLL_MS = 15_000;
/** Delay after a change of the configuration, so that the starts that follow it come first. */
const CHANGE_DELAY_MS = 1000;
const UNIT_AGENT = /^(?:systemd|service):/;

export interface UnitRiskWatcherOptions {
  readonly seen: Pick<Cluster, 'self' | 'configuration'>;
  /** Returns the risks on this host, or undefined if they are unknown. */
  readonly risksOf: (agents: readonly string[], all: Configuration) => Promise<UnitRisk[] | undefined>;
  /** Receives this node's warnings whenever they change. */
  readonly onChange: (warnings: readonly StatusWarning[]) => void;
}

/** Keeps a warning for each way in which systemd could start a second instance of a resource on this host. */
export class UnitRiskWatcher implements Observer {
  readonly #options: UnitRiskWatcherOptions;
  #checked: Pick<Configuration, 'resources' | 'templates'> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Counts the checks that were scheduled, so that the result of a superseded one is dropped. */
  #round = 0;
  #isStopped = false;
  #published = '[]';

  constructor(options: UnitRiskWatcherOptions) {
    this.#options = options;
  }

  onActivity(): void {
    const { resources, templates } = this.#options.seen.configuration().configuration;
    if (this.#checked?.resources === resources && this.#checked.templates === templates) return;
    this.#checked = { resources, templates };
    this.#schedule(CHANGE_DELAY_MS);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#publish([]);
  }

  #schedule(afterMs: number): void {
    clearTimeout(this.#timer);
    this.#round += 1;
    if (!this.#isStopped) this.#timer = setTimeout(() => void this.#check(), afterMs).unref();
  }

  async #check(): Promise<void> {
    const round = this.#round;
    const { configuration } = this.#options.seen.configuration();
    // A clone is meant to run on several nodes.
    const resources = configuration.resources.filter(({ kind }) => kind !== 'clone');
    const agents = [...namedAgents({ ...configuration, resources }).keys()].filter((each) =>
      UNIT_AGENT.test(each),
    );
    const risks = agents.length === 0 ? [] : await this.#options.risksOf(agents, configuration);
    if (round !== this.#round || this.#isStopped) return;
    // Silence of systemd does not show that a risk has ended.
    if (risks !== undefined) this.#publish(risks);
    if (agents.length > 0) this.#schedule(POLL_MS);
  }

  #publish(risks: readonly UnitRisk[]): void {
    const encoded = JSON.stringify(risks);
    if (encoded === this.#published) return;
    this.#published = encoded;
    this.#options.onChange(risks.map((each) => warningOf(each, this.#options.seen.self)));
  }
}

function warningOf(risk: UnitRisk, node: string): StatusWarning {
  const { text, action } = describeUnitRisk(risk, [node]);
  const capitalized = (phrase: string) => phrase.charAt(0).toUpperCase() + phrase.slice(1);
  return statusWarning('UNIT_UNCONTROLLED', `${capitalized(text)}.`, {
    nodes: [node],
    key: `${node} ${risk.agent} ${risk.unit}`,
    advice: capitalized(action),
  });
}
