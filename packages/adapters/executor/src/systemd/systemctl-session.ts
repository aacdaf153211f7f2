import { setTimeout as sleep } from 'node:timers/promises';
import type { ProcedureContext } from '../agents/invocation.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import { hasLoadedDropIn } from './drop-in.ts';
import { isDown, readProperties, type SystemctlQuery, type UnitProperties } from './unit-properties.ts';
import type { UnitTree } from './unit-verdict.ts';
import { isTimer, isWrapper, partNames } from './wrapper-unit.ts';

export const SYSTEMCTL_ENVIRONMENT = { SYSTEMD_COLORS: '0', SYSTEMD_PAGER: '', LC_ALL: 'C' } as const;

type Context = Pick<ProcedureContext, 'execute' | 'remainingMs'>;

/** The pause between two queries doubles from the first value to the second. */
const FIRST_PAUSE_MS = 25;
const MAX_PAUSE_MS = 250;
/** How systemctl reports that it has lost systemd, as in a re-execution. It exits with 1, as for a failed job. */
const NO_ANSWER = [
  /D-Bus connection|disconnected|Transport endpoint|Broken pipe/i,
  /Connection (?:reset|refused|timed out)/,
  /Failed to (?:connect to|wait for response|activate service)/,
];
/** The name of a unit may contain any word. */
const UNIT_NAME = /\S+\.(?:service|socket|mount|timer|path|target|slice|automount)\b/g;

/** Ends an operation that has timed out or was cancelled, or whose systemctl cannot be run. */
export class Interruption extends Error {
  readonly report: SpawnReport;

  constructor(report: SpawnReport) {
    super('the operation was interrupted');
    this.report = report;
  }
}

/**
 * The calls of systemctl that make up one operation. A request that systemd has not answered says nothing about the
 * unit, so it is repeated until the operation's timeout. Every method may throw an `Interruption`.
 */
export class SystemctlSession {
  /** What the operation was last waiting for, which explains a timeout. */
  obstacle: string | undefined;
  readonly #context: Context;
  #pauseMs = FIRST_PAUSE_MS;

  constructor(context: Context) {
    this.#context = context;
  }

  readonly query: SystemctlQuery = async (args) => (await this.request(args)).stdout;

  /** Runs a command such as `start`, and returns the report once systemd has answered it. */
  async request(command: readonly string[], ...units: string[]): Promise<SpawnReport> {
    for (;;) {
      const report = await this.#execute(units.length === 0 ? command : [...command, '--', ...units]);
      const complaint = report.stderr.replace(UNIT_NAME, '');
      const isLost = report.code === undefined || NO_ANSWER.some((each) => each.test(complaint));
      if (report.code === 0 || !isLost) return report;
      await this.#pauseAfterSilence(report.stderr);
    }
  }

  /** Returns the present state of a unit and its parts, including those of a part that is a wrapper. */
  async read(name: string, { hasCommands = false } = {}): Promise<UnitTree> {
    const [unit] = (await this.show([name], hasCommands)) as [UnitProperties];
    const parts: UnitProperties[] = [];
    const hasConnections = unit.Accept === 'yes' && isDown(unit);
    for (
      let unread = hasConnections ? await this.#connectionsOf(unit) : partNames(unit);
      unread.length > 0;
    ) {
      const shown = await this.show(unread, hasCommands);
      // What a timer starts may be a resource of its own.
      if (isTimer(unit)) return { unit, parts: shown.filter((each) => !hasLoadedDropIn(each)) };
      parts.push(...shown);
      const inner = new Set(shown.filter(isWrapper).flatMap(partNames));
      unread = [...inner].filter((each) => each !== unit.name && parts.every((part) => part.name !== each));
    }
    return { unit, parts };
  }

  async pause(obstacle: string, pauseMs = this.#pauseMs): Promise<void> {
    this.obstacle = obstacle;
    await sleep(Math.min(pauseMs, this.#context.remainingMs()));
    this.#pauseMs = Math.min(2 * this.#pauseMs, MAX_PAUSE_MS);
  }

  /** Returns the present state of units, without their parts. */
  async show(names: readonly string[], hasCommands = false): Promise<UnitProperties[]> {
    if (names.length === 0) return [];
    let stderr = '';
    const query = async (args: readonly string[]) => {
      const report = await this.#execute(args);
      stderr = report.stderr;
      return report.code === 0 ? report.stdout : '';
    };
    for (;;) {
      // The commands of a oneshot unit show whether it is a wrapper.
      const units = await readProperties(query, names, ({ Type }) => hasCommands || Type === 'oneshot');
      if (units) return units;
      await this.#pauseAfterSilence(stderr);
    }
  }

  /** Returns the services that a socket has started for single connections. `Triggers` forgets them at a reload. */
  async #connectionsOf({ name }: UnitProperties): Promise<string[]> {
    const pattern = name.replace(/(?:@.*)?\.socket$/, '@*.service');
    for (;;) {
      const report = await this.#execute(['list-units', '--plain', '--no-legend', '--full', '--', pattern]);
      if (report.code === 0) return report.stdout.match(/^\S+/gm) ?? [];
      await this.#pauseAfterSilence(report.stderr);
    }
  }

  #pauseAfterSilence(stderr: string): Promise<void> {
    const [complaint = ''] = stderr.trim().split('\n');
    return this.pause(`systemd does not answer${complaint === '' ? '' : ` (${complaint})`}`);
  }

  async #execute(args: readonly string[]): Promise<SpawnReport> {
    const report = await this.#context.execute(args, { isRepeatable: args[0] === 'show' });
    if (report.timedOut || report.cancelled || report.error !== undefined) throw new Interruption(report);
    return report;
  }
}
