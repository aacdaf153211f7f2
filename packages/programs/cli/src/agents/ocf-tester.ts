import type { AgentMetadata } from '@holdfast/formats';
import { HoldfastError, OCF, ocfCodeText } from '@holdfast/model';
import { type AgentCall, type AgentProgram, reasonOf } from './agent-program.ts';

/** The result of checking an agent against one OCF rule. */
export interface RuleResult {
  readonly rule: string;
  /** The violation; undefined if the agent passed. */
  readonly problem?: string | undefined;
}

const REQUIRED_ACTIONS = ['start', 'stop', 'monitor', 'meta-data'];
const DEFAULT_TIMEOUT_MS = 20_000;
/** Interval that marks a monitor as recurring. An agent may do more work in a probe, whose interval is 0. */
const INTERVAL_MS = 10_000;

/**
 * Tests an agent against the OCF resource agent API by taking its resource through a full lifecycle on this host, in
 * the same order as ocf-tester. Leaves the resource stopped.
 */
export class OcfTester {
  readonly #agent: AgentProgram;
  readonly #onResult: (result: RuleResult) => void;
  #metadata: AgentMetadata | undefined;
  #interrupted = false;

  constructor(agent: AgentProgram, onResult: (result: RuleResult) => void) {
    this.#agent = agent;
    this.#onResult = onResult;
  }

  /** Aborts the test after the current action. A final stop of the resource is attempted even then. */
  interrupt(): void {
    this.#interrupted = true;
  }

  /**
   * @throws HoldfastError AGENT_RUNS if the resource is already running here; USAGE for unknown parameters, or if the
   * test was interrupted
   */
  async check(): Promise<void> {
    if (!this.#checkFile() || !(await this.#checkMetadata())) return;
    this.#checkNames();
    await this.#expect('an unknown action returns "not implemented"', 'no-such-action', [OCF.unimplemented]);
    await this.#checkRequired();
    if (this.#offers('validate-all'))
      await this.#expect('validate-all accepts the parameters', 'validate-all', [OCF.ok]);
    const before = await this.#call('monitor');
    if (before.code === OCF.ok || before.code === OCF.promoted)
      throw new HoldfastError('AGENT_RUNS', { agent: this.#agent.file });
    try {
      await this.#checkLifecycle();
    } finally {
      await this.#call('stop');
    }
  }

  #checkFile(): boolean {
    const problem = this.#agent.fileProblem();
    this.#report('the agent is an executable file', problem);
    return problem === undefined;
  }

  async #checkMetadata(): Promise<boolean> {
    const read = await this.#agent.metadata();
    this.#report('meta-data returns valid metadata without parameters', read.ok ? undefined : read.problem);
    if (!read.ok) return false;
    const { metadata } = read;
    this.#metadata = metadata;
    const names = metadata.actions.map(({ name }) => name);
    const lacking = REQUIRED_ACTIONS.filter((name) => !names.includes(name));
    this.#report(
      'the metadata lists all required actions',
      lacking.length > 0 ? `${lacking} missing` : undefined,
    );
    const untimed = metadata.actions.filter(({ timeoutMs }) => timeoutMs === undefined);
    this.#report(
      'the metadata recommends a timeout for each action',
      untimed.length > 0 ? `no timeout for ${untimed.map(({ name }) => name)}` : undefined,
    );
    const undocumented = metadata.parameters.filter(({ shortText, longText }) => !shortText && !longText);
    this.#report(
      'the metadata describes each parameter',
      undocumented.length > 0 ? `no description for ${undocumented.map(({ name }) => name)}` : undefined,
    );
    return true;
  }

  /** Rejects unknown parameter names, because a typo would otherwise look like a missing parameter. */
  #checkNames(): void {
    const known = this.#metadata?.parameters.map(({ name }) => name) ?? [];
    const unknown = Object.keys(this.#agent.parameters).filter((name) => !known.includes(name));
    if (unknown.length === 0) return;
    const has = known.length === 0 ? 'the agent has no parameters' : `available: ${known.join(', ')}`;
    throw new HoldfastError('USAGE', {
      problem: `unknown parameter ${unknown.join(', ')} (${has})`,
    });
  }

  async #checkRequired(): Promise<void> {
    if (!this.#metadata?.parameters.some(({ required }) => required)) return;
    const allowed = [OCF.notConfigured, OCF.invalidParameter];
    const rule = 'start without the required parameters returns "not configured"';
    const call = await this.#agent.call('start', { parameters: {}, timeoutMs: this.#timeoutOf('start') });
    this.#report(rule, unexpectedExit(call, allowed));
  }

  async #checkLifecycle(): Promise<void> {
    const { ok, notRunning, promoted, unimplemented } = OCF;
    const stopped = 'monitor reports a stopped resource as not running';
    await this.#expect('stop succeeds when already stopped', 'stop', [ok]);
    await this.#expect(stopped, 'monitor', [notRunning]);
    await this.#expect(`recurring ${stopped}`, 'monitor', [notRunning], INTERVAL_MS);
    if (!(await this.#expect('start succeeds', 'start', [ok]))) return;
    await this.#expect('monitor reports running after start', 'monitor', [ok], INTERVAL_MS);
    await this.#expect('start succeeds when already running', 'start', [ok]);
    await this.#expect('monitor reports running after the second start', 'monitor', [ok]);
    if (this.#offers('notify')) await this.#expect('notify succeeds', 'notify', [ok]);
    if (this.#offers('reload-agent')) await this.#expect('reload-agent succeeds', 'reload-agent', [ok]);
    if (this.#offers('promote')) {
      await this.#expect('promote succeeds', 'promote', [ok]);
      await this.#expect('monitor reports promoted after promote', 'monitor', [promoted]);
      await this.#expect('promote succeeds when already promoted', 'promote', [ok]);
      await this.#expect('demote succeeds', 'demote', [ok]);
      await this.#expect('monitor reports unpromoted after demote', 'monitor', [ok]);
      await this.#expect('demote succeeds when already unpromoted', 'demote', [ok]);
    } else await this.#expect('promote returns "not implemented"', 'promote', [unimplemented]);
    await this.#expect('stop succeeds', 'stop', [ok]);
    await this.#expect('monitor reports not running after stop', 'monitor', [notRunning]);
    await this.#expect('start succeeds after stop', 'start', [ok]);
    await this.#expect('the final stop succeeds', 'stop', [ok]);
  }

  #offers(action: string): boolean {
    return this.#metadata?.actions.some(({ name }) => name === action) === true;
  }

  #timeoutOf(action: string): number {
    return this.#metadata?.actions.find(({ name }) => name === action)?.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  }

  #call(action: string, intervalMs = 0): Promise<AgentCall> {
    return this.#agent.call(action, { intervalMs, timeoutMs: this.#timeoutOf(action) });
  }

  async #expect(rule: string, action: string, allowed: readonly number[], intervalMs = 0): Promise<boolean> {
    if (this.#interrupted) throw new HoldfastError('USAGE', { problem: 'the test was interrupted' });
    const problem = unexpectedExit(await this.#call(action, intervalMs), allowed);
    this.#report(rule, problem && `${action} ${problem}`);
    return problem === undefined;
  }

  #report(rule: string, problem: string | undefined): void {
    this.#onResult({ rule, problem });
  }
}

/** Describes an unexpected result of an action. Returns undefined if the exit code is allowed. */
function unexpectedExit(call: AgentCall, allowed: readonly number[]): string | undefined {
  const { code, error, timedOut, tookMs } = call;
  if (code !== undefined && allowed.includes(code)) return undefined;
  const wanted = allowed.map((each) => `${each} (${ocfCodeText(each)})`).join(' or ');
  const reason = reasonOf(call);
  const detail = reason === undefined ? '' : `: ${reason}`;
  if (error !== undefined) return `could not be executed: ${error}`;
  if (timedOut) return `timed out after ${tookMs} ms${detail}`;
  if (code === undefined) return `was killed by a signal${detail}`;
  return `exited with ${code} (${ocfCodeText(code) ?? 'not an OCF exit code'}), expected ${wanted}${detail}`;
}
